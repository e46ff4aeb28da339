import { setTimeout } from "node:timers/promises";

/** Returns as soon as the check throws nothing: brokers and pages learn of a change one after the other. */
export async function soon<T>(check: () => Promise<T>, seconds = 60): Promise<T> {
  const end = Date.now() + 1000 * seconds;
  for (;;) {
    try {
      return await check();
    } catch (thrown) {
      if (Date.now() > end) throw thrown;
      await setTimeout(100);
    }
  }
}
