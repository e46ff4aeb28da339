import { test } from "node:test";

/** A test that guards neither data nor access. `.ci/run deep` leaves it to `.ci/release`, so no `test` may depend on it. */
export function flow(name: string, body: () => Promise<void>) {
  test(name, { skip: process.env.TEST_FLOWS === "false" }, body);
}
