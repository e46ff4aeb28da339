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
}

const STALL_WARNING_MILLIS = 30_000;

/** Reports the handlers of one member or worker that run for long, and ends the wait for those that time out. */
export class HandlerMonitor {
  /** Oldest first. */
  readonly #stalled = new Set<Run>();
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
    const { handlerTimeoutMillis, stallWarningMillis } = this.options;
    const run = { record, startMillis: performance.now(), abort };
    const warning = setTimeout(() => this.#report(run), stallWarningMillis ?? STALL_WARNING_MILLIS).unref();
    let timeout: NodeJS.Timeout | undefined;
    try {
      await new Promise((resolve, reject) => {
        if (handlerTimeoutMillis) {
          timeout = setTimeout(() => {
            const message = `the handler of ${place(record)} exceeded handlerTimeoutMillis (${handlerTimeoutMillis})`;
            const error = new ThalwegError('TIMED_OUT', message);
            reject(error);
            abort.abort(error);
          }, handlerTimeoutMillis).unref();
        }
        Promise.resolve(handler()).then(resolve, reject);
      });
    } finally {
      clearTimeout(warning);
      clearTimeout(timeout);
      this.#stalled.delete(run);
    }
  }

  /** For a heartbeat. An aborted handler no longer holds up a partition. */
  get stall(): MemberStall | undefined {
    const run = [...this.#stalled].find(({ abort }) => !abort.signal.aborted);
    return run && { cause: 'MEMBER_STALL_CAUSE_HANDLER_RUNNING', millis: elapsed(run), detail: place(run.record) };
  }

  #report(run: Run): void {
    this.#stalled.add(run);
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
