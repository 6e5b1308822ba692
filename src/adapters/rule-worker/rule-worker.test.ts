import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { RuleWorker } from './index.ts';
import { RuleProcess } from './rule-process.ts';

const signal = new AbortController().signal;
const COMMAND = [process.execPath, join(import.meta.dirname, '../../apps/cli.ts'), 'rule_process'] as const;
const TEN = '[0, 1, 2, 3, 4, 5, 6, 7, 8, 9]';
/** Minutes of work for a regular expression, at a cost far below the limit. */
const ENDLESS = `${TEN}.all(x, ${TEN}.all(y, ${TEN}.all(z, size(data.long.findAll("[a-z]")) > 0)))`;
/** Each takes a second to compile. */
const SLOW_TO_COMPILE = Array.from({ length: 100 }, (_, rule) =>
  Array.from({ length: 200 }, (__, n) => `"a".matches("(a{1,900})(b|c)*x${rule}y${n}")`).join(' || '),
);

let worker: RuleWorker;
afterEach(() => worker.close());

let sets = 0;
function ruleSet(namespace: string, ...expressions: readonly string[]): KubernetesObject {
  sets += 1;
  const rules = expressions.map((healthy, index) => ({
    name: `r${index}`,
    apiVersion: 'v1',
    resources: ['configmaps'],
    healthy,
  }));
  return {
    apiVersion: 'convoy.kumodo.io/v1alpha1',
    kind: 'HealthRuleSet',
    metadata: { name: 'rules', namespace, uid: `uid-${sets}`, generation: 1 },
    spec: { rules },
  };
}

const object = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'a', namespace: 'shop' },
  data: { ready: 'yes', count: '500000', long: 'a'.repeat(200_000) },
};

async function run(set: KubernetesObject, rules: readonly string[] = ['r0'], ending = signal) {
  const namespace = String((set['metadata'] as Record<string, unknown>)['namespace']);
  const addresses = rules.map((rule) => ({ set, rule }));
  return worker.run(namespace, { object, now: 0, rules: addresses, related: [] }, ending);
}

/** Calls `use` with the command of a fake process that reports ready and then runs `source`. */
async function withProgram(source: string, use: (command: readonly [string, string]) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'rule-worker-'));
  const program = join(folder, 'program.mjs');
  await writeFile(program, `process.send({ answer: 'ready' });\n${source}`);
  await use([process.execPath, program]).finally(() => rm(folder, { recursive: true }));
}

describe('a rule worker', () => {
  it('evaluates rules and reports the errors of a set', async () => {
    worker = new RuleWorker(COMMAND);
    const { outcomes } = await run(ruleSet('shop', 'data.ready == "yes"', 'data.ready == "no"'), ['r0', 'r1']);
    expect([...outcomes.values()].map(({ outcome }) => outcome)).toEqual(['pass', 'failing']);
    expect(await worker.check(ruleSet('shop', 'data.ready ==='), signal)).toMatchObject({ reason: 'RuleInvalid' });
  });

  it('kills a rule that times out, names it, and continues with the next', async () => {
    worker = new RuleWorker(COMMAND);
    const set = ruleSet('shop', 'true', ENDLESS, 'true');
    const { outcomes } = await run(set, ['r0', 'r1', 'r2']);
    expect([...outcomes]).toEqual([
      [
        1,
        expect.objectContaining({
          reason: 'CostLimitExceeded',
          message: 'rule rules#r1: took longer than 1 s on this object; simplify its expressions',
        }),
      ],
    ]);
    expect((await run(set, ['r0', 'r2'])).outcomes.size).toBe(2);
  });

  it('kills and reports a rule that exceeds the memory limit', async () => {
    worker = new RuleWorker(COMMAND, { compile: 60_000, rule: 60_000, memory: 64 });
    const set = ruleSet('shop', 'size(variables.v39) > 0');
    // Each holds 4 MB while the next is evaluated.
    const variables = Array.from({ length: 40 }, (_, index) => ({
      name: `v${index}`,
      expression: `${index === 0 ? 'true' : `size(variables.v${index - 1}) > 0`} ? lists.range(int(data.count)) : []`,
    }));
    const [rule] = (set['spec'] as { rules: object[] }).rules;
    const { outcomes } = await run({ ...set, spec: { rules: [{ ...rule, variables }] } });
    const message = 'rule rules#r0: needed more than 64 MB of memory on this object; simplify its expressions';
    expect([...outcomes]).toEqual([[0, expect.objectContaining({ reason: 'CostLimitExceeded', message })]]);
    expect((await run(ruleSet('shop', 'true'))).outcomes.size).toBe(1);
  });

  it('rejects every request if the process cannot start', async () => {
    worker = new RuleWorker(['/no-such-node']);
    const set = ruleSet('shop', 'true');
    const checks = await Promise.allSettled([worker.check(set, signal), worker.check(set, signal)]);
    expect(checks.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
    await expect(run(set)).rejects.toThrow('the rule worker process exited (code 127)');
  });

  it('does not report a crashed process as a slow rule', async () => {
    await withProgram(`process.on('message', () => process.exit(3));`, async (command) => {
      worker = new RuleWorker(command);
      await expect(run(ruleSet('shop', 'true'))).rejects.toThrow('the rule worker process exited (code 3)');
    });
  });

  it('replaces a process that was killed from outside', async () => {
    const answer = '{ outcomes: new Map(), missing: [], ms: process.pid }';
    await withProgram(`process.on('message', () => process.send({ answer: ${answer} }));`, async (command) => {
      worker = new RuleWorker(command);
      const { ms: first } = await run(ruleSet('shop', 'true'));
      process.kill(first, 'SIGKILL');
      // A run that started before the exit was noticed fails.
      const second = await vi.waitFor(async () => (await run(ruleSet('shop', 'true'))).ms, 10_000);
      expect(second).not.toBe(first);
    });
  });

  it('identifies the hanging rule even if the operator was busy', async () => {
    const positions = 'for (let position = 1; position < 100; position += 1) process.send({ position });';
    await withProgram(`process.on('message', () => { ${positions} for (;;); });`, async (command) => {
      const rules = new RuleProcess(command, 64);
      await rules.ready;
      const reply = rules.request({ kind: 'run', run: { object: {}, now: 0, rules: [], related: [] } }, 500);
      const end = performance.now() + 1_000;
      while (performance.now() < end);
      expect(await reply).toEqual({ exceeded: 'time', position: 99 });
    });
  });

  it.skipIf(process.platform !== 'linux')('does not count the time in which the process did not run', async () => {
    const stall = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600);';
    await withProgram(
      `process.on('message', () => { ${stall} process.send({ answer: 'done' }); });`,
      async (command) => {
        const rules = new RuleProcess(command, 64);
        await rules.ready;
        const reply = await rules.request({ kind: 'run', run: { object: {}, now: 0, rules: [], related: [] } }, 200);
        rules.kill();
        expect(reply).toEqual({ answer: 'done' });
      },
    );
  });

  it('does not leave a process behind when the operator is killed', async () => {
    const [node, ...args] = COMMAND;
    const child = spawn(node, args, { stdio: ['ignore', 'ignore', 'ignore', 'ipc'] });
    await once(child, 'message');
    const ended = once(child, 'exit');
    // The OS closes the IPC channel when a process exits.
    child.disconnect();
    expect(await ended).toEqual([0, null]);
  });

  it('rejects a set that takes too long to compile', async () => {
    worker = new RuleWorker(COMMAND, { compile: 1_000, rule: 1_000, memory: 256 });
    const report = await worker.check(ruleSet('shop', ...SLOW_TO_COMPILE), signal);
    expect(report).toMatchObject({ status: 'False', reason: 'RuleInvalid' });
    expect(report.message).toContain('takes more than 1 s to compile');
  });

  it('serves a namespace with quick rules before one that has used much time', async () => {
    worker = new RuleWorker(COMMAND);
    const [slow, quick] = [ruleSet('mallory', ENDLESS), ruleSet('shop', 'true')];
    await Promise.all([worker.check(slow, signal), worker.check(quick, signal)]);
    const ended: string[] = [];
    const stop = new AbortController();
    const runs = [1, 2, 3].map(() => run(slow, ['r0'], stop.signal).then(() => ended.push('mallory')));
    await run(quick).then(() => ended.push('shop'));
    expect(ended).toEqual(['mallory', 'shop']);
    stop.abort();
    await Promise.allSettled(runs);
  });

  it('rejects waiting callers whose signal aborts', async () => {
    worker = new RuleWorker(COMMAND);
    const stop = new AbortController();
    const first = run(ruleSet('shop', ENDLESS));
    const second = worker.check(ruleSet('shop', 'true'), stop.signal);
    stop.abort(new Error('stopped'));
    await expect(second).rejects.toThrow('stopped');
    await first;
  });
});
