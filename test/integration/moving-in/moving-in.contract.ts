import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { applyObjects } from '../../../src/apps/demo/apply-objects.ts';
import { nodeClock } from '../../../src/apps/node-clock.ts';
import { API_VERSION } from '../../../src/core/api/index.ts';
import { asList, asMap, field, fieldAt } from '../../../src/core/object/fields.ts';
import { readMetadata } from '../../../src/core/object/metadata.ts';
import { TAKE_OVER } from '../../../src/core/release/names.ts';
import { runSandbox } from '../running-sandbox.ts';
import {
  ARGO,
  applicationSpec,
  cascades,
  type FormerTool,
  HELM,
  HELM_RELEASE,
  KUSTOMIZATION,
  TOOL_CRDS,
  toolObject,
  writeHelmRelease,
} from './former-tools.ts';
import { guide, type Site, TOOLS, type User, userOf } from './user.ts';

const POLL = { timeout: 60_000, interval: 50 };
const HAND_OVER = 'import hand-over web -n shop';

/** Returns the identity and content of everything that the tool has installed, and of the ReplicaSets. */
async function installed(user: User) {
  const lists = await Promise.all(
    ['deployments', 'statefulsets', 'replicasets', 'services', 'secrets', 'configmaps'].map(user.list),
  );
  return lists
    .flat()
    .map((one) => ({ name: readMetadata(one).name, uid: readMetadata(one).uid, spec: one['spec'], data: one['data'] }))
    .filter(({ name }) => /^(web(?!-values)|install|migrate)/.test(name));
}

async function variables(user: User): Promise<readonly unknown[]> {
  const [container] = asList(fieldAt((await user.list('deployments'))[0], 'spec', 'template', 'spec', 'containers'));
  return asList(field(container, 'env')).map((one) => field(one, 'name'));
}

const origins = async (user: User, { resource }: FormerTool) => (resource === undefined ? [] : user.list(resource));
const settings = async (user: User, tool: FormerTool) =>
  (await origins(user, tool)).map((one) => [one['spec'], readMetadata(one).annotations, readMetadata(one).finalizers]);

async function install(site: Site, name: string, tool: FormerTool): Promise<User> {
  const user = await userOf(site, `from-${name}`);
  await tool.setUp(user);
  await tool.sync(user);
  await vi.waitFor(async () => expect(await user.list('replicasets')).toHaveLength(1), POLL);
  return user;
}

/**
 * Waits until the garbage collector has seen all Applications, by letting it collect a newer one. It discovers a new
 * CRD up to 30 seconds late, and deletes the dependents that it didn't know during a `--cascade=orphan`.
 */
async function untilCollectorHasCaughtUp(user: User): Promise<void> {
  const { length } = await user.list('applications');
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'gone', uid: randomUUID() }];
  await user.apply([toolObject(user, 'Application', {}, { name: 'garbage', ownerReferences })]);
  await vi.waitFor(async () => expect(await user.list('applications')).toHaveLength(length), POLL);
}

async function moveInAndBack(user: User, tool: FormerTool): Promise<void> {
  const steps = guide(tool.guide, 'sh');
  const [before, original] = [await installed(user), await settings(user, tool)];
  await user.sh(steps[0]);
  await user.sh(`convoy ${HAND_OVER}`);
  expect(await installed(user)).toEqual(before);
  expect((await origins(user, tool)).filter(cascades)).toEqual([]);
  const metadata = JSON.stringify((await user.list('deployments'))[0]?.['metadata']);
  expect(metadata).not.toMatch(/argocd[.-]|fluxcd|meta\.helm|"helm"|last-applied/);

  user.removeVariable('FIRST');
  await user.sh('convoy release sync web -n shop --wait');
  await user.sh('kubectl rollout status deployment/web -n shop');
  expect(await variables(user)).toEqual(['POD', 'SECOND']);
  const upgraded = await installed(user);
  expect(upgraded).toEqual(expect.arrayContaining(before.filter(({ name, data }) => name === 'install' || data)));

  await user.sh(steps.at(-1));
  await vi.waitFor(async () => expect(await user.list('releases')).toEqual([]), POLL);
  expect(await settings(user, tool)).toEqual(original);
  expect(await installed(user)).toEqual(upgraded);
  expect(JSON.stringify((await user.list('deployments'))[0]?.['metadata'])).not.toMatch(/convoy(?!-sandbox)/);
  await tool.sync(user);
  expect(await installed(user)).toEqual(expect.arrayContaining(upgraded.filter(({ name }) => name !== 'migrate')));
  user.removeVariable('SECOND');
  await tool.sync(user);
  expect(await variables(user)).toEqual(['POD']);
}

/** Follows the guides for moving in, for Argo CD or for all tools. */
export function describeMovingIn(site: () => Site, scope: 'argocd' | 'all'): void {
  const tools = Object.entries({ argocd: ARGO, kustomization: KUSTOMIZATION, helmrelease: HELM_RELEASE, helm: HELM });

  describe.skipIf(!existsSync(join(TOOLS, 'helm')))(
    'moving in (needs scripts/cluster-tools.sh)',
    { timeout: 120_000 },
    () => {
      beforeAll(() => applyObjects(site().admin, nodeClock, TOOL_CRDS, AbortSignal.timeout(60_000)), 60_000);

      it.each(tools.filter(([name]) => scope === 'all' || name === scope))(
        'from %s and back changes no object',
        async (name, tool) => {
          await moveInAndBack(await install(site(), name, tool), tool);
        },
      );

      it('refuses to hand back the objects of another cluster, and can be repeated', async () => {
        const user = await install(site(), 'elsewhere', ARGO);
        await user.sh(guide('argocd', 'sh')[0]);
        const other = await runSandbox();
        onTestFinished(other.close);
        const configs = [site().kubeconfig, other.sandbox.kubeconfig.replaceAll('convoy-sandbox', 'other')].map(
          (text) => asMap(load(text)),
        );
        const lists = ['clusters', 'users', 'contexts'].map((key) => [key, configs.flatMap((one) => one[key])]);
        user.write('kubeconfig', JSON.stringify({ ...configs[0], ...Object.fromEntries(lists) }));
        expect((await user.convoy('import hand-back web -n shop --target-context other')).err).toContain(
          'none of its objects',
        );
        expect(await user.sh('convoy import hand-back web -n shop')).toContain('2 objects handed back');
      });

      it('refuses to hand back to an Application that is being deleted', async () => {
        const user = await install(site(), 'deleted', ARGO);
        const setFinalizers = (...finalizers: string[]) =>
          user.sh(
            `kubectl patch application web -n argocd --type merge -p '${JSON.stringify({ metadata: { finalizers } })}'`,
          );
        await user.sh(guide('argocd', 'sh')[0]);
        await setFinalizers('resources-finalizer.argocd.argoproj.io');
        await user.sh('kubectl delete application web -n argocd --wait=false');
        const before = await settings(user, ARGO);
        expect((await user.convoy('import hand-back web -n shop')).err).toContain('would delete the objects');
        expect(await settings(user, ARGO)).toEqual(before);
        expect(await user.list('releases')).toMatchObject([{ spec: { suspend: false } }]);
        await setFinalizers();
        expect(await user.sh('convoy import hand-back web -n shop')).toContain('apply it again');
      });

      it('from an ApplicationSet waits until that is gone', async () => {
        const user = await install(site(), 'set', ARGO);
        const template = { metadata: { name: '{{ .app }}' }, spec: applicationSpec(user) };
        const set = toolObject(
          user,
          'ApplicationSet',
          { goTemplate: true, generators: [{ list: { elements: [{ app: 'web' }] } }], template },
          { name: 'envs' },
        );
        await user.apply([set]);
        const ownerReferences = (await user.list('applicationsets')).map((one) => ({
          apiVersion: set['apiVersion'],
          kind: set['kind'],
          name: 'envs',
          uid: readMetadata(one).uid,
        }));
        await user.apply([toolObject(user, 'Application', template.spec, { ownerReferences })]);
        const before = await installed(user);
        const lines = String(guide('argocd', 'sh')[2]).replace('web-dev web-prod', 'web').split('\n');
        await user.sh(['convoy install --tenant shop | kubectl apply -f -', ...lines.slice(0, 2)].join('\n'));
        await vi.waitFor(async () => expect(await user.list('releases')).toHaveLength(1), POLL);
        expect((await user.convoy(HAND_OVER)).err).toContain(
          'ApplicationSet envs would resume Application from-set/web; save it, remove any spec.strategy.deletionOrder',
        );
        await untilCollectorHasCaughtUp(user);
        await user.sh(lines.slice(2).join('\n'));
        expect(await installed(user)).toEqual(before);
        expect((await user.convoy('import hand-back web -n shop')).err).toContain('would recreate it');
      });

      it('waits for a Release of a later wave', async () => {
        const user = await userOf(site(), 'waves');
        const config = (name: string) => ({
          apiVersion: 'v1',
          kind: 'ConfigMap',
          metadata: { name, namespace: user.namespace },
        });
        const name = `$\{{ name }}`;
        const spec = {
          generators: [{ list: [{ name: 'first' }, { name: 'second' }] }],
          waves: [{ name: 'canary', selector: { matchLabels: { name: 'first' } }, soak: '3s' }],
          template: {
            metadata: { name, labels: { name }, annotations: { [TAKE_OVER]: 'Check' } },
            spec: { source: { inline: { objects: [config(name)] } }, healthAssessment: {} },
          },
        };
        await user.sh('convoy install --tenant shop | kubectl apply -f -');
        await user.apply([
          config('first'),
          config('second'),
          { ...config('all'), apiVersion: API_VERSION, kind: 'Fleet', spec },
        ]);
        await vi.waitFor(
          async () => expect(JSON.stringify(await user.list('fleets'))).toContain('waiting for wave'),
          POLL,
        );
        expect(await user.convoy('import hand-over second -n shop --timeout 1s')).toMatchObject({
          code: 4,
          err: expect.stringContaining('Fleet all has not created it yet: waiting for wave canary'),
        });
        expect((await user.convoy('import hand-over third -n shop')).err).toContain('not found');
        expect(await user.sh('convoy import hand-over first second -n shop')).toContain('second has taken over');
      });

      it('checks again after a fix, and starts only one attempt', async () => {
        const user = await install(site(), 'fixed', ARGO);
        const rename = (name: string) =>
          `kubectl patch deployment web -n shop --type json -p '[{"op": "replace", "path": "/spec/template/spec/containers/0/env/1/name", "value": "${name}"}]'`;
        await expect(user.sh(`${rename('OTHER')}\n${guide('argocd', 'sh')[0]}`)).rejects.toThrow(
          'release diff --source',
        );
        await user.sh(`${rename('FIRST')}\nconvoy ${HAND_OVER}`);
        expect((await user.list('releases'))[0]?.['status']).toMatchObject({
          lastAttempted: { attempt: 1, skipHooks: true },
          lastSyncRequest: expect.stringContaining('Manual'),
        });
      });

      if (scope !== 'all') return;

      it('prints objects that the API server accepts', async () => {
        const user = await userOf(site(), 'converted');
        const files = join(import.meta.dirname, '..', '..', 'cli', 'testdata', 'import');
        for (const tool of ['argocd', 'flux']) {
          const created = await user.sh(
            `sed '/^  namespace:/d' '${files}/${tool}.converted.yaml' | kubectl create -n shop --dry-run=server -f -`,
          );
          expect(created).toContain('/web created');
        }
      });

      it('leaves an Application running if a pod would restart, unless changes are allowed', async () => {
        const user = await install(site(), 'behind', ARGO);
        const before = [await installed(user), await settings(user, ARGO)];
        const [move, remove] = guide('argocd', 'sh');
        user.removeVariable('FIRST');
        await expect(user.sh(move)).rejects.toThrow(
          'would change in .spec.template.spec.containers[0].env (restarts its pods)',
        );
        expect([await installed(user), await settings(user, ARGO)]).toEqual(before);
        expect(await user.sh('convoy release diff web -n shop --exit-zero')).toContain('would be adopted');
        await user.sh(`convoy ${HAND_OVER} --allow-changes\n${remove}`);
        expect([await user.list('applications'), await variables(user)]).toEqual([[], ['POD', 'SECOND']]);
      });

      it("keeps a password that the chart doesn't look up, and goes back without Helm's records", async () => {
        const sync = (user: User) => user.sh('helm install web store -n shop --set keepPassword=false');
        const user = await install(site(), 'random', { ...HELM, sync });
        const before = await installed(user);
        const [move, remove, back] = guide('helm', 'sh');
        await expect(user.sh(move)).rejects.toThrow('release web: Secret from-random/web would change in .data; make');
        writeHelmRelease(user, {
          syncPolicy: { drift: { ignore: [{ kind: 'Secret', name: 'web', paths: ['/data'] }] } },
        });
        await user.sh(
          `kubectl apply -f web.yaml\nconvoy ${HAND_OVER}\n${remove}${back}helm upgrade web store -n shop --install --no-hooks`,
        );
        expect(await installed(user)).toEqual(before);
      });

      it('keeps the chart version that Flux has extended by the commit', async () => {
        const setUp = async (user: User) => {
          await HELM_RELEASE.setUp(user);
          await user.sh(
            `kubectl patch helmrelease web -n shop --type merge -p '{"spec":{"chart":{"spec":{"reconcileStrategy":"Revision"}}}}'`,
          );
          // Not committed: only the installed chart has the suffix.
          user.write('store/Chart.yaml', user.read('store/Chart.yaml').replace(/^version: .*/m, '$&+4f2c91aa03de'));
        };
        const user = await install(site(), 'suffix', { ...HELM_RELEASE, setUp });
        const before = await installed(user);
        expect(JSON.stringify(before)).toContain('_4f2c91aa03de');
        // The label also enters a checksum of this chart, which only the user can name.
        await expect(user.sh(guide('flux', 'sh')[0])).rejects.toThrow('would change in .spec.template');
        const value = { paths: ['/spec/template/metadata/annotations/checksum~1service'] };
        const patch = JSON.stringify([{ op: 'add', path: '/spec/syncPolicy/drift/ignore/-', value }]);
        await user.sh(`kubectl patch release web -n shop --type json -p '${patch}'\nconvoy ${HAND_OVER}`);
        expect(await installed(user)).toEqual(before);
      });

      it("checks with the Release's permissions", async () => {
        const user = await install(site(), 'forbidden', ARGO);
        const withoutTenant = guide('argocd', 'sh')[0]?.replace(/.*/, 'kubectl create serviceaccount deployer -n shop');
        await expect(user.sh(withoutTenant)).rejects.toThrow(/deployer.* get deployments/);
        expect((await origins(user, ARGO)).map(cascades)).toEqual([true]);
      });
    },
  );
}
