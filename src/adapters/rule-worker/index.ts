import type { RuleAddress, RuleRun, RuleRunResult, RuleSetReport } from '../../core/health/index.ts';
import { asInteger, asString, field } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import type { RuleOfSet, RuleRunner } from '../../ports/rule-runner.ts';
import { FairShare } from './fair-share.ts';
import type { Request } from './protocol.ts';
import { type LimitExceeded, type Reply, RuleProcess } from './rule-process.ts';

export interface RuleLimits {
  /** CPU time (ms) for compiling all rules of a set. */
  readonly compile: number;
  /**
   * CPU time (ms) for one rule on one object, or for compiling one expression. Regular expressions can be slow despite a
   * low CEL cost.
   */
  readonly rule: number;
  /** Heap limit (MB) of the process. */
  readonly memory: number;
}

const LIMITS: RuleLimits = { compile: 5_000, rule: 1_000, memory: 256 };

/** Maximum number of cached reports. */
const MAX_REPORTS = 10_000;

/** Maximum rules per run. The child's progress messages must fit into the OS buffer while the operator is busy. */
const MAX_RULES = 100;

/** A caller waiting for the process. */
interface Waiter {
  readonly signal: AbortSignal;
  readonly begin: () => void;
}

/** Evaluates rules in a child process. If a rule times out, kills the process and starts a new one. */
export class RuleWorker implements RuleRunner {
  readonly #command: readonly [string, ...string[]];
  readonly #limits: RuleLimits;
  readonly #waiters = new FairShare<Waiter>();
  /** Cached by rule set ID, so that selecting an already checked set doesn't wait for the process. */
  readonly #reports = new Map<string, RuleSetReport>();
  #busy = false;
  #process: RuleProcess | undefined;

  /** @param command the Node executable and the arguments that make it call serveRules() */
  constructor(command: readonly [string, ...string[]], limits = LIMITS) {
    this.#command = command;
    this.#limits = limits;
  }

  async check(set: KubernetesObject, signal: AbortSignal): Promise<RuleSetReport> {
    const id = idOf(set);
    const known = this.#reports.get(id);
    if (known !== undefined) return known;
    const opened = await this.#open(set, signal);
    const report = 'exceeded' in opened ? notCompiled(set, opened, this.#limits) : opened;
    this.#reports.set(id, report);
    const [oldest] = this.#reports.keys();
    if (this.#reports.size > MAX_REPORTS && oldest !== undefined) this.#reports.delete(oldest);
    return report;
  }

  async run(namespace: string, run: RuleRun<RuleOfSet>, signal: AbortSignal): Promise<RuleRunResult> {
    const rules = run.rules.slice(0, MAX_RULES).map(({ set, rule }): RuleAddress => ({ set: idOf(set), rule }));
    let wasFull = false;
    for (;;) {
      const reply = await this.#request(namespace, { kind: 'run', run: { ...run, rules } }, this.#limits.rule, signal);
      if ('exceeded' in reply) {
        // Other rule sets may have filled the heap, so retry once in a new process.
        if (reply.exceeded === 'time' || wasFull) return notEvaluated(run.rules, reply, this.#limits);
        wasFull = true;
      } else if ('unopened' in reply.answer) {
        const [first] = run.rules;
        const opened = first === undefined ? undefined : await this.#open(first.set, signal);
        if (opened !== undefined && 'exceeded' in opened) {
          return notEvaluated(run.rules, { ...opened, position: 0 }, this.#limits);
        }
      } else return reply.answer;
    }
  }

  /** Kills the process. */
  close(): void {
    this.#process?.kill();
  }

  /** Compiles a rule set in the process. */
  async #open(set: KubernetesObject, signal: AbortSignal): Promise<RuleSetReport | LimitExceeded> {
    const request = { kind: 'open', id: idOf(set), set } as const;
    let hasFailed = false;
    for (let used = 0; used < this.#limits.compile; ) {
      const reply = await this.#request(namespaceOf(set), request, this.#limits.rule, signal);
      if ('answer' in reply) {
        if (!('unfinished' in reply.answer)) return reply.answer;
        used += reply.answer.unfinished;
      } else if (hasFailed) return reply;
      // Retry once: a stalled machine looks like a timeout, and other rule sets may have filled the heap.
      else hasFailed = true;
    }
    return { exceeded: 'time', position: 0 };
  }

  async #request<R extends Request>(
    namespace: string,
    request: R,
    limit: number,
    signal: AbortSignal,
  ): Promise<Reply<R>> {
    await this.#acquire(namespace, signal);
    const started = performance.now();
    try {
      if (this.#process === undefined || this.#process.hasExited) {
        this.#process = new RuleProcess(this.#command, this.#limits.memory);
      }
      await this.#process.ready;
      return await this.#process.request(request, limit);
    } finally {
      this.#waiters.charge(namespace, performance.now() - started);
      this.#release();
    }
  }

  /** Resolves when it is the namespace's turn to use the process. */
  async #acquire(namespace: string, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (!this.#busy) {
      this.#busy = true;
      return;
    }
    await new Promise<void>((resolve, reject) => {
      const abort = (): void => reject(signal.reason);
      signal.addEventListener('abort', abort, { once: true });
      const begin = (): void => {
        signal.removeEventListener('abort', abort);
        resolve();
      };
      this.#waiters.push(namespace, { signal, begin });
    });
  }

  #release(): void {
    let next = this.#waiters.shift();
    while (next?.signal.aborted === true) next = this.#waiters.shift();
    this.#busy = next !== undefined;
    next?.begin();
  }
}

/** Returns an ID for one generation of a rule set. */
function idOf(set: KubernetesObject): string {
  return `${asString(field(set['metadata'], 'uid'))}:${asInteger(field(set['metadata'], 'generation')) ?? 0}`;
}

function namespaceOf(set: KubernetesObject): string {
  return asString(field(set['metadata'], 'namespace'));
}

function notCompiled(
  set: KubernetesObject,
  { exceeded }: LimitExceeded,
  { compile, rule, memory }: RuleLimits,
): RuleSetReport {
  const what =
    exceeded === 'memory'
      ? `takes more than ${memory} MB of memory to compile; split it, or shorten its expressions`
      : `takes more than ${compile / 1000} s to compile, or one of its expressions more than ${rule / 1000} s; ` +
        'shorten its expressions, above all regular expressions';
  const name = asString(field(set['metadata'], 'name'));
  return {
    status: 'False',
    reason: 'RuleInvalid',
    message: `the rule set ${what}`,
    fault: `rule set ${name} ${what}`,
    reads: new Map(),
    errors: [],
  };
}

function notEvaluated(
  rules: readonly RuleOfSet[],
  { exceeded, position }: LimitExceeded,
  { rule: limit, memory }: RuleLimits,
): RuleRunResult {
  const rule = rules[position];
  const name = `${asString(field(rule?.set['metadata'], 'name'))}#${rule?.rule}`;
  const what = exceeded === 'memory' ? `needed more than ${memory} MB of memory` : `took longer than ${limit / 1000} s`;
  const message = `rule ${name}: ${what} on this object; simplify its expressions`;
  const outcome = { outcome: 'error', reason: 'CostLimitExceeded', message, field: 'healthy' } as const;
  return { outcomes: new Map([[position, outcome]]), missing: [], ms: limit };
}
