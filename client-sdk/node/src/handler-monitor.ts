// The global `performance` is a getter, which costs time for each record.
import { performance } from 'node:perf_hooks';
import { requireInt32, requireType, typeOf } from './checks.ts';
import { ThalwegError, warn } from './errors.ts';
import type { MemberStall } from './generated/thalweg/v1/MemberStall.ts';
import type { RecordMetadata } from './records.ts';

export interface HandlerOptions {
  /** A handler that runs longer counts as failed with TIMED_OUT, and its signal is aborted. No limit by default. */
  handlerTimeoutMillis?: number;
  /** A handler that runs longer is reported. 30 000 by default. */
  stallWarningMillis?: number;
  /** Called once for each such handler, in place of a process warning. */
  onStall?: (record: RecordMetadata, millis: number) => void;
}

interface Run {
  readonly record: RecordMetadata;
  readonly startMillis: number;
  readonly abort: AbortController;
  /** Its place among the running handlers. */
  index: number;
  isStalled: boolean;
}

const STALL_WARNING_MILLIS = 30_000;

/** Reports the handlers of one member or worker that run for long, and ends the wait for those that time out. */
export class HandlerMonitor {
  /** In no order. Adding to a `Set` and deleting from it would cost as much as a timer. */
  readonly #runs: Run[] = [];
  /** For the oldest handler that is not yet reported. */
  #timer: NodeJS.Timeout | undefined;
  private readonly options: HandlerOptions & { group: string };
  private readonly onFailure: (error: unknown) => void;

  constructor(options: HandlerOptions & { group: string }, onFailure: (error: unknown) => void) {
    this.options = options;
    this.onFailure = onFailure;
  }

  static check({ handlerTimeoutMillis, stallWarningMillis, onStall }: HandlerOptions, handler: unknown): void {
    requireInt32({ handlerTimeoutMillis, stallWarningMillis }, 1);
    requireType('function', { onStall });
    if (typeof handler !== 'function') throw new TypeError(`the handler must be a function, not ${typeOf(handler)}`);
  }

  /** Calls the handler at once. After a timeout it aborts `abort` and rejects, although the handler may still run. */
  async run(record: RecordMetadata, abort: AbortController, handler: () => unknown): Promise<void> {
    const run = this.begin(record, abort);
    try {
      await this.call(run, handler);
    } finally {
      this.end(run);
    }
  }

  /** With `call` and `end`, the steps of `run`, for a caller that saves a promise for each record. */
  begin(record: RecordMetadata, abort: AbortController): Run {
    const run = { record, startMillis: performance.now(), abort, index: this.#runs.length, isStalled: false };
    this.#runs.push(run);
    this.#timer ??= this.#checkIn(this.#stallMillis);
    return run;
  }

  call(run: Run, handler: () => unknown): unknown {
    const { handlerTimeoutMillis } = this.options;
    return handlerTimeoutMillis ? this.#limit(run, handlerTimeoutMillis, handler) : handler();
  }

  end(run: Run): void {
    const last = this.#runs.pop() ?? run;
    if (last !== run) this.#runs[(last.index = run.index)] = last;
  }

  async #limit({ record, abort }: Run, millis: number, handler: () => unknown): Promise<void> {
    let timeout: NodeJS.Timeout | undefined;
    try {
      await new Promise((resolve, reject) => {
        timeout = setTimeout(() => {
          const message = `the handler of ${place(record)} exceeded handlerTimeoutMillis (${millis})`;
          const error = new ThalwegError('TIMED_OUT', message);
          // A warning that is due precedes the timeout.
          this.#reportStalls();
          reject(error);
          abort.abort(error);
        }, millis).unref();
        Promise.resolve(handler()).then(resolve, reject);
      });
    } finally {
      clearTimeout(timeout);
    }
  }

  get #stallMillis(): number {
    return this.options.stallWarningMillis ?? STALL_WARNING_MILLIS;
  }

  #checkIn(millis: number): NodeJS.Timeout {
    return setTimeout(() => this.#reportStalls(), Math.ceil(millis)).unref();
  }

  #reportStalls(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const run of this.#oldestFirst().filter(({ isStalled }) => !isStalled)) {
      // A timer can fire up to a millisecond early.
      const leftMillis = run.startMillis + this.#stallMillis - performance.now();
      if (leftMillis >= 1) return void (this.#timer = this.#checkIn(leftMillis));
      this.#report(run);
    }
  }

  /** For a heartbeat. An aborted handler no longer holds up a partition. */
  get stall(): MemberStall | undefined {
    const run = this.#oldestFirst().find(({ isStalled, abort }) => isStalled && !abort.signal.aborted);
    return run && { cause: 'MEMBER_STALL_CAUSE_HANDLER_RUNNING', millis: elapsed(run), detail: place(run.record) };
  }

  #oldestFirst(): Run[] {
    return this.#runs.toSorted((a, b) => a.startMillis - b.startMillis);
  }

  #report(run: Run): void {
    run.isStalled = true;
    const { group, onStall } = this.options;
    const { topic, partition, offset } = run.record;
    const message = `group ${group}: the handler of ${place(run.record)} has run for ${elapsed(run)} ms`;
    try {
      if (onStall) onStall({ topic, partition, offset }, elapsed(run));
      else warn('HANDLER_STALLED', `${message}; handlerTimeoutMillis sets a limit`);
    } catch (error) {
      this.onFailure(error);
    }
  }
}

function place({ topic, partition, offset }: RecordMetadata): string {
  return `${topic}-${partition} at offset ${offset}`;
}

function elapsed({ startMillis }: Run): number {
  return Math.round(performance.now() - startMillis);
}
