import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import { describe, expect, it } from 'vitest';
import { version } from '../../src/apps/version.ts';
import { displayName } from '../../src/core/object/display-name.ts';
import { asList, asMap, asString, fieldAt, type JsonMap, refOf } from '../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { readMetadata } from '../../src/core/object/metadata.ts';
import { tenantCommands } from '../../src/core/release/permission-hints.ts';
import { skipReason } from '../../src/sandbox/kubectl.fixture.ts';
import { run } from '../cli/memory-io.ts';
import { EVERYTHING, helm, helmTemplate, runHelm } from './helm-template.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const KEEP = 'helm.sh/resource-policy';
const RECOVERY = { enabled: true, namespaces: ['shop', 'bank'] };
const RECOVERY_FLAGS = '--recovery-namespace=shop --recovery-namespace=bank';

if (helm === undefined) console.log(`the Helm chart: skipped, ${skipReason('helm')}`);

/** Returns the objects by name, without what only one of the two tools needs: Namespaces and Helm's annotation. */
function comparable(objects: readonly KubernetesObject[]): JsonMap {
  const entries = objects
    .filter(({ kind }) => kind !== 'Namespace')
    .map((object) => {
      const { [KEEP]: _, ...annotations } = readMetadata(object).annotations;
      return [displayName(refOf(object)), { ...object, metadata: { ...asMap(object['metadata']), annotations } }];
    });
  return Object.fromEntries(entries);
}

const named = (objects: readonly KubernetesObject[], kind: string) => objects.find((object) => object['kind'] === kind);
const notes = async (values: JsonMap): Promise<string> =>
  (await runHelm(['install', '--dry-run=client', 'convoy'], values)).split('NOTES:')[1] ?? '';

describe.skipIf(helm === undefined)('the Helm chart', () => {
  it.each<[string, JsonMap]>([
    ['', {}],
    [
      '--replicas=1 --no-aggregated-api --no-network-policy --no-admission-policy',
      {
        replicas: 1,
        aggregatedApi: { enabled: false },
        networkPolicy: { enabled: false },
        admissionPolicy: { enabled: false },
      },
    ],
    [
      '--namespace=123 --replicas=5 --rule-sets=none -- --log-level debug',
      { replicas: 5, ruleSets: 'none', extraArgs: ['--log-level', 'debug'] },
    ],
    [
      '--default-service-account=ci --service-accounts=admin,ci --release-namespaces=shop,007 --read=widgets.example.com --read=*.acme.io',
      {
        defaultServiceAccount: 'ci',
        rbac: { impersonate: ['admin', 'ci'], namespaces: ['shop', '007'], read: ['widgets.example.com', '*.acme.io'] },
      },
    ],
    [
      '--service-accounts=* --image=registry.example.com:443/convoy:2',
      { rbac: { impersonate: ['*'] }, image: { repository: 'registry.example.com:443/convoy', tag: '2' } },
    ],
    [
      `--controllers=release,observer,recovery --cluster-admin ${RECOVERY_FLAGS}`,
      { rbac: { clusterAdmin: true }, recovery: RECOVERY },
    ],
    [
      `--controllers=recovery --recovery-store=redis --recovery-probe-via=apiserver ${RECOVERY_FLAGS}`,
      { releases: { enabled: false }, recovery: { ...RECOVERY, store: 'redis', probeVia: 'apiserver' } },
    ],
    ['--controllers=release,observer,services --k0rdent-provider=convoy', { k0rdent: { enabled: true } }],
    [
      '--controllers=services --services-mode=observe',
      { releases: { enabled: false }, k0rdent: { enabled: true, mode: 'observe' } },
    ],
    [
      '--controllers=services --services-plan --k0rdent-namespace=kcm',
      {
        releases: { enabled: false },
        k0rdent: { enabled: true, plan: true, namespace: 'kcm', provider: { create: false } },
      },
    ],
  ])('renders the same objects as `convoy install %s`', async (line, values) => {
    const flags = line.split(' ').filter((flag) => flag !== '');
    const { out, err } = await run(['install', `--image=localhost:5000/convoy:${version()}`, ...flags]);
    expect(err).toBe('');
    const rendered = await helmTemplate(values, ...flags.filter((flag) => flag.startsWith('--namespace')));
    expect(comparable(rendered)).toEqual(comparable(loadAll(out).map(asMap)));
  });

  it.each([{}, EVERYTHING])('passes `helm lint --strict` with %j', async (values) => {
    expect(await runHelm(['lint', '--strict', '--kube-version=1.35'], values)).toContain('0 chart(s) failed');
  });

  it.each<[JsonMap, string]>([
    [{ replicaCount: 2 }, 'replicaCount'],
    [{ replicas: 0 }, '/replicas'],
    [{ replicas: '2' }, '/replicas'],
    [{ image: { repository: 'registry.example.com/convoy:1' } }, '/image/repository'],
    [{ image: { tag: 1.1 } }, '/image/tag'],
    [{ image: { digest: 'abc' } }, '/image/digest'],
    [{ imagePullSecrets: ['registry'] }, '/imagePullSecrets/0'],
    [{ resources: { memory: '1Gi' } }, '/resources'],
    [{ extraArgs: '--log-level=debug' }, '/extraArgs'],
    [{ podLabels: { audit: true } }, '/podLabels/audit'],
    [{ monitoring: { enabled: true } }, '/monitoring'],
    [{ networkPolicy: { enabled: 'false' } }, '/networkPolicy/enabled'],
    [{ networkPolicy: { enabled: null } }, '/networkPolicy'],
    [{ defaultServiceAccount: '' }, '/defaultServiceAccount'],
    [{ defaultServiceAccount: null }, 'defaultServiceAccount'],
    [{ rbac: { impersonate: [''] } }, '/rbac/impersonate/0'],
    [{ rbac: { namespaces: ['shop,bank'] } }, '/rbac/namespaces/0'],
    [{ rbac: { read: ['*'] } }, '/rbac/read/0'],
    [{ rbac: { read: ['*.*'] } }, '/rbac/read/0'],
    [{ rbac: { read: ['pods/exec'] } }, '/rbac/read/0'],
    [{ rbac: { clusterAdmin: true, namespaces: ['shop'] } }, 'mutually exclusive'],
    [{ releases: { enabled: false } }, 'no controller is enabled'],
    [{ recovery: { enabled: true } }, 'set recovery.namespaces'],
    [{ recovery: { enabled: true, namespaces: ['kube-system'] } }, 'never rolls back'],
    [{ recovery: RECOVERY, replicas: 2 }, 'SQLite supports only one replica'],
    [{ k0rdent: { enabled: true, namespace: 'convoy-system' } }, 'choose another --namespace'],
    [{ k0rdent: { enabled: true }, rbac: { namespaces: ['shop'] } }, 'remove rbac.namespaces'],
    [{ extraArgs: ['--cluster-admin'] }, 'the chart sets it'],
  ])('rejects %j', async (values, message) => {
    await expect(helmTemplate(values)).rejects.toThrow(message);
  });

  it('keeps the objects whose deletion would lose data, and leaves the CRDs out on request', async () => {
    const kept = (await helmTemplate(EVERYTHING)).filter((object) => readMetadata(object).annotations[KEEP] === 'keep');
    expect(new Set(kept.map(({ kind }) => kind))).toEqual(
      new Set(['CustomResourceDefinition', 'PersistentVolumeClaim', 'StateManagementProvider']),
    );
    expect(named(await helmTemplate({ crds: { install: false } }), 'CustomResourceDefinition')).toBeUndefined();
  });

  it('passes scheduling values to the pods, but not a label that would break the selector', async () => {
    const pod = {
      imagePullSecrets: [{ name: 'registry' }],
      nodeSelector: { pool: 'system' },
      tolerations: [{ operator: 'Exists' }],
      affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [] } },
      priorityClassName: 'high',
    };
    const digest = `sha256:${'0'.repeat(64)}`;
    const objects = await helmTemplate({
      ...pod,
      image: { digest },
      podLabels: { team: 'platform', 'app.kubernetes.io/name': 'other' },
      podSecurityContext: { runAsUser: null },
      extraEnv: [{ name: 'HTTPS_PROXY', value: 'http://proxy' }],
      networkPolicy: { from: { health: [{ podSelector: {} }] } },
    });
    const template = fieldAt(named(objects, 'Deployment'), 'spec', 'template');
    expect(template).toMatchObject({
      metadata: { labels: { team: 'platform', 'app.kubernetes.io/name': 'convoy' } },
      spec: { ...pod, containers: [{ image: expect.stringContaining(`@${digest}`), env: [{ name: 'HTTPS_PROXY' }] }] },
    });
    expect(fieldAt(template, 'spec', 'securityContext')).not.toHaveProperty('runAsUser');
    const ingress = asList(fieldAt(named(objects, 'NetworkPolicy'), 'spec', 'ingress'));
    expect(ingress.map((rule) => fieldAt(rule, 'from'))).toEqual([[{ podSelector: {} }], undefined]);
  });

  it('leaves out disabled alerts, and labels the others and all objects', async () => {
    const alerts = { enabled: true, disabled: ['ConvoyDown'], ruleLabels: { team: 'platform', severity: 'info' } };
    const objects = await helmTemplate({
      crds: { install: false },
      commonLabels: { owner: 'us' },
      monitoring: { alerts },
    });
    expect(objects.filter((object) => readMetadata(object).labels['owner'] !== 'us')).toEqual([]);
    const [group] = asList(fieldAt(named(objects, 'PrometheusRule'), 'spec', 'groups'));
    expect(asList(fieldAt(group, 'rules'))).toEqual(
      Array(6).fill(expect.objectContaining({ alert: expect.not.stringMatching('Down'), labels: alerts.ruleLabels })),
    );
  });

  it('links every alert to a runbook that exists', async () => {
    const objects = await helmTemplate({
      monitoring: { alerts: { enabled: true, runbookUrl: 'https://docs/runbooks/%s.md' } },
    });
    const [group] = asList(fieldAt(named(objects, 'PrometheusRule'), 'spec', 'groups'));
    const pages = asList(fieldAt(group, 'rules')).map((rule) =>
      asString(fieldAt(rule, 'annotations', 'runbook_url')).slice('https://'.length),
    );
    expect(pages).toHaveLength(7);
    const overview = readFileSync(join(ROOT, 'docs', 'monitoring.md'), 'utf8');
    expect(
      pages.filter((page) => !existsSync(join(ROOT, page)) || !overview.includes(page.slice('docs/'.length))),
    ).toEqual([]);
  });

  it('prints the commands that Ready suggests for a new namespace, and warns about cluster-admin', async () => {
    const usual = await notes({});
    for (const command of tenantCommands('default', 'deployer')) expect(usual).toContain(command);
    expect(usual).not.toContain('cluster-admin');
    expect(await notes({ rbac: { impersonate: ['*'] } })).toContain('effectively cluster-admin');
  });

  it('accepts the version and values of the k0rdent example', async () => {
    const objects = loadAll(readFileSync(join(ROOT, 'examples', 'k0rdent', 'convoy.yaml'), 'utf8')).map(asMap);
    expect(fieldAt(named(objects, 'ServiceTemplate'), 'spec', 'helm', 'chartSpec', 'version')).toBe(version());
    const [service] = asList(fieldAt(named(objects, 'MultiClusterService'), 'spec', 'serviceSpec', 'services'));
    const [values] = loadAll(asString(fieldAt(service, 'values')));
    expect(JSON.stringify(await helmTemplate(asMap(values)))).toContain('registry.example.com/convoy:');
  });
});
