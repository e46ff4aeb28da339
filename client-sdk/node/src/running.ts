/**
 * A group member or a queue worker. The promise settles when it has ended. The end of an `await using` block stops it
 * as its signal does, waits for its handlers, and throws if it fails in the meantime.
 */
export interface Running extends Promise<void>, AsyncDisposable {}

/** `run` must end after its controller is aborted. */
export function start(run: (stop: AbortController) => Promise<void>): Running {
  const stop = new AbortController();
  let hasEnded = false;
  const running = run(stop).finally(() => (hasEnded = true));
  const dispose = async () => {
    stop.abort();
    // An earlier failure has reached the application, by `await` or as an unhandled rejection.
    if (!hasEnded) await running;
  };
  return Object.assign(running, { [Symbol.asyncDispose]: dispose });
}
