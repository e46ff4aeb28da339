// Keeps what a page shows fresh, and asks nothing while the page is hidden.
import { useEffect, useState } from "preact/hooks";
import { Failure } from "./api.ts";

/** Neither while it loads; both when the newest answer failed and the data are older. */
export interface Polled<T> {
  data?: T;
  failure?: Failure;
}

const REFRESH = "thalweg-refresh";

/** Has everything on the page asked for again now. */
export const refresh = () => dispatchEvent(new Event(REFRESH));

/** Ends after that time, at a refresh or at the signal; but for the signal, only while the page is visible. */
export function pause(millis: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const listening = new AbortController();
    const wake = () => {
      if (document.hidden && !signal.aborted) return;
      clearTimeout(timer);
      listening.abort();
      resolve();
    };
    const timer = Number.isFinite(millis) ? setTimeout(wake, millis) : undefined;
    signal.addEventListener("abort", wake, { signal: listening.signal });
    addEventListener(REFRESH, wake, { signal: listening.signal });
    document.addEventListener("visibilitychange", wake, { signal: listening.signal });
  });
}

/** Asks again so long after each answer. The question is that of the first rendering: give the component a key. */
export function usePoll<T>(ask: (signal: AbortSignal, last?: T) => Promise<T>, millis = 3000): Polled<T> {
  const [state, setState] = useState<Polled<T>>({});
  useEffect(() => {
    const running = new AbortController();
    void poll(ask, millis, running.signal, setState);
    return () => running.abort();
  }, []);
  return state;
}

async function poll<T>(
  ask: (signal: AbortSignal, last?: T) => Promise<T>,
  millis: number,
  signal: AbortSignal,
  show: (state: Polled<T>) => void,
) {
  let data: T | undefined;
  while (!signal.aborted) {
    let wait = millis;
    try {
      data = await ask(signal, data);
      show({ data });
    } catch (thrown) {
      if (signal.aborted) return;
      const failure = Failure.of(thrown);
      const refused = failure.reason === "FORBIDDEN";
      if (refused || failure.reason.endsWith("NOT_FOUND")) data = undefined;
      // Each refusal is a line in the audit log.
      wait = refused ? Number.POSITIVE_INFINITY : 2000;
      show({ data, failure });
    }
    await pause(wait, signal);
  }
}
