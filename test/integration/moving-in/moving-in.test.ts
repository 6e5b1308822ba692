import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll } from 'vitest';
import { nodeClock } from '../../../src/apps/node-clock.ts';
import { startSandbox } from '../../../src/sandbox/start-sandbox.ts';
import { installOwnCrds } from '../../../src/testing/contracts/own-kinds.contract.ts';
import { connect } from '../contract-target.ts';
import { startOperator } from '../running-operator.ts';
import { describeMovingIn } from './moving-in.contract.ts';
import type { Site } from './user.ts';

let site: Site;

beforeAll(async () => {
  const folder = mkdtempSync(join(tmpdir(), 'convoy-moving-in-'));
  const sandbox = await startSandbox({ clock: nodeClock, token: 'token-of-the-test' });
  const kubeconfig = join(folder, 'kubeconfig');
  writeFileSync(kubeconfig, sandbox.kubeconfig);
  site = { admin: await connect({ kubeconfig }), kubeconfig: sandbox.kubeconfig };
  await installOwnCrds(site.admin);
  const operator = await startOperator(site.admin, 'default', { cacheDir: join(folder, 'cache') });
  return async () => {
    await operator.stop();
    await site.admin.close();
    await sandbox.close();
    rmSync(folder, { recursive: true, force: true });
  };
}, 60_000);

describeMovingIn(() => site, 'argocd');
