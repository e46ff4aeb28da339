import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { Renewal } from "../src/core/renewal.ts";
import type { SignInTokens } from "../src/protos.d.ts";

const tokens = (number: number) => ({ idToken: `id${number}`, refreshToken: `r${number}`, lifetimeMillis: "30000" });

function session(first = tokens(1)) {
  const requests: { token: string; resolve(next: SignInTokens | null): void; reject(error: Error): void }[] = [];
  let millis = 0;
  const renewal = new Renewal(
    first,
    (token) => new Promise((resolve, reject) => requests.push({ token, resolve, reject })),
    () => millis,
  );
  const at = (seconds: number) => {
    millis = 1000 * seconds;
    return renewal.current();
  };
  return { requests, at };
}

test("a refresh token is used once, and only calls without a valid token wait for it", async () => {
  const { requests, at } = session();
  assert.deepEqual([await at(14), requests.length], ["id1", 0]);
  assert.deepEqual([await at(15), await at(20)], ["id1", "id1"]);
  const waiting = at(29);
  requests[0]?.resolve(tokens(2));

  assert.deepEqual([await waiting, await at(30)], ["id2", "id2"]);
  assert.equal(requests.map(({ token }) => token).join(), "r1,r2");
});

test("a session outlasts an outage of the provider, with paced retries", async () => {
  const { requests, at } = session();
  const waiting = at(3600);
  requests[0]?.reject(new Error("down"));
  await assert.rejects(waiting, /down/);
  await assert.rejects(at(3601), /down/);
  const later = at(3603);
  requests[1]?.resolve(tokens(2));

  assert.equal(await later, "id2");
});

test("renewals end after 12 hours", async () => {
  const { requests, at } = session();
  const token = at(12 * 3600);

  assert.equal(requests.length, 0);
  assert.equal(await token, null);
});

test("a token that cannot be renewed is used until it expires", async () => {
  const refused = session();
  await refused.at(15);
  refused.requests[0]?.resolve(null);
  await setImmediate();

  for (const { at } of [refused, session({ ...tokens(1), refreshToken: "" })])
    assert.deepEqual([await at(26), await at(30)], ["id1", null]);
  assert.equal(refused.requests.length, 1);
});
