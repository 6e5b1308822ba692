import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { Message, Request, Response } from './protocol.ts';

/** Timeout (ms) for starting the process. */
const START_TIMEOUT = 60_000;
/** Time (ms) after which a request times out although the process hasn't used its CPU time. */
const MAX_STARVATION = 30_000;
/** Linux reports CPU time in units of 10 ms (USER_HZ). */
const TICK = 10;
/**
 * Executes its arguments with core dumps disabled: a full heap aborts the process, so tenants could fill the disk. The
 * priority isn't lowered, because a rule that waits for the CPU would look slow.
 */
const SCRIPT = 'ulimit -c 0 && exec "$@"';

/** The limit that the process exceeded, and the position of the rule that it was evaluating. */
export interface LimitExceeded {
  readonly exceeded: 'time' | 'memory';
  readonly position: number;
}

/** The response, or the exceeded limit, in which case the process has exited. */
export type Reply<R extends Request> = { readonly answer: Response<R> } | LimitExceeded;

/** A child process that evaluates rules, one request at a time. */
export class RuleProcess {
  /** Rejects when the process can't start. */
  readonly ready: Promise<void>;
  /** Whether the process has exited or was killed, possibly while idle. */
  hasExited = false;
  readonly #child: ChildProcess;
  /** Position of the rule that is evaluated. */
  #position = 0;
  #timedOut = false;
  /** The pending request. */
  #waiting: { resolve(reply: unknown): void; reject(error: Error): void } | undefined;

  /** Starts Node with arguments that make it call serveRules(), and a heap limit of `memory` MB. */
  constructor([node, ...args]: readonly [string, ...string[]], memory: number) {
    this.#child = spawn('/bin/sh', ['-c', SCRIPT, 'sh', node, `--max-old-space-size=${memory}`, ...args], {
      cwd: '/',
      env: {},
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      serialization: 'advanced',
    });
    this.#child.on('message', (message: Message) => {
      if ('position' in message) this.#position = message.position;
      else this.#waiting?.resolve(message);
    });
    this.#child.on('error', (error) => {
      this.kill();
      this.#waiting?.reject(error);
    });
    // 'close' is emitted after the last message.
    this.#child.on('close', (code, signal) => this.#close(signal ?? `code ${code}`));
    // The child must not keep the operator alive.
    this.#child.unref();
    this.#child.channel?.unref();
    this.ready = this.#start();
  }

  /** Sends a request with a limit of `limit` ms of CPU time. Rejects if the process exits without exceeding a limit. */
  async request<R extends Request>(request: R, limit: number): Promise<Reply<R>> {
    this.#position = 0;
    const reply = this.#reply<R>();
    const before = this.#cpuTime();
    // A busy operator is slow to send a large object. That time doesn't count against the rule.
    await this.#within(START_TIMEOUT, Promise.race([reply, this.#send(request)]));
    const deadline = performance.now() + MAX_STARVATION;
    // On a busy node, or under a CPU limit, the process may not have run for most of the time.
    const remaining = (): number => Math.min(limit - (this.#cpuTime() - before), deadline - performance.now());
    return this.#within(limit, reply, remaining);
  }

  kill(): void {
    this.hasExited = true;
    this.#child.kill('SIGKILL');
  }

  async #start(): Promise<void> {
    const reply = await this.#within(START_TIMEOUT, this.#reply());
    if ('exceeded' in reply) throw new Error('the rule worker process did not start');
  }

  /** Resolves when the whole request has been sent. */
  #send(request: Request): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#child.send(request, (error) => (error === null ? resolve() : reject(error)));
    });
  }

  #reply<R extends Request>(): Promise<Reply<R>> {
    return new Promise((resolve, reject) => {
      this.#waiting = { resolve, reject };
    });
  }

  /** Kills the process if the promise doesn't settle within `limit` ms, and then the ms that `remaining` returns. */
  #within<T>(limit: number, promise: Promise<T>, remaining = (): number => 0): Promise<T> {
    const expire = (): void => {
      const ms = remaining();
      if (ms > 0) timer = setTimeout(expire, Math.max(ms, TICK)).unref();
      else {
        this.#timedOut = true;
        this.kill();
      }
    };
    let timer = setTimeout(expire, limit).unref();
    return promise.finally(() => clearTimeout(timer));
  }

  /** Returns the CPU time (ms) of the process's main thread, or NaN without /proc, which leaves only the elapsed time. */
  #cpuTime(): number {
    const { pid } = this.#child;
    try {
      const stat = readFileSync(`/proc/${pid}/task/${pid}/stat`, 'utf8');
      // utime and stime are the 12th and 13th field after the command's name.
      const [user, system] = stat
        .slice(stat.lastIndexOf(') ') + 2)
        .split(' ')
        .slice(11);
      return (Number(user) + Number(system)) * TICK;
    } catch {
      return Number.NaN;
    }
  }

  #close(reason: string): void {
    this.hasExited = true;
    const position = this.#position;
    if (this.#timedOut) this.#waiting?.resolve({ exceeded: 'time', position });
    else if (reason === 'SIGABRT') this.#waiting?.resolve({ exceeded: 'memory', position });
    else this.#waiting?.reject(new Error(`the rule worker process exited (${reason})`));
  }
}
