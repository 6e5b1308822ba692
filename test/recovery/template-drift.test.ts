import { describe, expect, it } from 'vitest';
import type { JsonMap } from '../../src/core/object/fields.ts';
import { DEFAULT_POLICY } from '../../src/core/recovery/policy.ts';
import { templateDrift } from '../../src/core/recovery/template-drift.ts';
import { workloadOf } from '../../src/core/recovery/workload.ts';
import { REPOSITORY, webDeployment } from './web-deployment.ts';

const versioned = (version: string) => ({ version, image: `${REPOSITORY}:${version}` });
const env = (...names: string[]) => ({ env: names.map((name) => ({ name, value: name })) });
const mounts = (...paths: string[]) => ({ volumeMounts: paths.map((mountPath) => ({ name: 'data', mountPath })) });

describe('template drift', () => {
  it.each<[string, JsonMap, JsonMap, string[]]>([
    ['reordered variables', env('A', 'B'), env('B', 'A'), []],
    ['empty and null fields', {}, { resources: {}, args: [], command: null }, []],
    ['an added variable', env('A'), env('B', 'A'), ['env[B].name', 'env[B].value']],
    ['a removed list', { args: ['a'] }, {}, ['args[0]']],
    ['a removed limit', { resources: { limits: { cpu: '1' } } }, {}, ['resources.limits.cpu']],
    ['the first of two mounts of a volume', mounts('/a', '/b'), mounts('/c', '/b'), ['volumeMounts[data].mountPath']],
    ['the second of two mounts of a volume', mounts('/a', '/b'), mounts('/a', '/c'), ['volumeMounts[1].mountPath']],
  ])('with %s', (_, before, after, paths) => {
    const workload = {
      ...workloadOf(webDeployment('v2', { container: after })),
      replicaSets: [webDeployment('v1', { container: before })],
    };
    const plan = { container: 'web', from: versioned('v2'), to: versioned('v1') };
    expect(templateDrift(workload, plan, DEFAULT_POLICY)).toEqual(paths.map((path) => `spec.containers[web].${path}`));
  });
});
