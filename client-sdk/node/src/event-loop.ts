// The global `performance` is a getter, which costs time for each record.
import { performance } from 'node:perf_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';

const SLICE_MILLIS = 5;

/**
 * Lets timers and sockets run between records; awaiting a resolved promise does not. All loops of a client share one
 * slice, so that many partitions block the event loop no longer than one. Before each record, a loop runs
 * `while (slice.isOver) await slice.next()`. The loops resume in the order in which they began to wait.
 */
export class TimeSlice {
  #startMillis = 0;
  #next: Promise<void> | undefined;

  get isOver(): boolean {
    return performance.now() - this.#startMillis > SLICE_MILLIS;
  }

  next(): Promise<void> {
    return (this.#next ??= nextTurn().then(() => {
      this.#next = undefined;
      this.#startMillis = performance.now();
    }));
  }
}

/** `work` must not reject. */
export function waitAtMost(work: Promise<unknown>, millis: number): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, millis).unref();
    void work.then(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}

/** Settles as `work` does, or resolves as soon as the signal is aborted. */
export function waitUnless(signal: AbortSignal, work: unknown): Promise<void> {
  return new Promise((resolve, reject) => {
    const end = () => resolve();
    if (signal.aborted) end();
    signal.addEventListener('abort', end);
    void Promise.resolve(work)
      .then(end, reject)
      .finally(() => signal.removeEventListener('abort', end));
  });
}
