// What the overview makes of queues, lag, dead letters and the backup, without a browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  backupFinding,
  type LagHistory,
  lagFinding,
  letterFinding,
  queueFinding,
  withLagSample,
} from "../src/overview/findings.ts";
import type { DescribeTieringResponse, GroupLag, QueueSummary } from "../src/protos.d.ts";

/** A negative sample stands for one with a missing leader. */
function trend(samples: number[], group = "billing") {
  let history: LagHistory = { samples: new Map(), incomplete: false };
  for (const lag of samples) {
    const sample = {
      group,
      lag: String(Math.max(0, lag)),
      unknownPartitions: Number(lag < 0),
      topics: [{ topic: "t" }],
    };
    history = withLagSample([sample as GroupLag], false, history);
  }
  return lagFinding(history).summary;
}

test("lag grows only if commits do not bring it back", () => {
  const rising = [1, 2, 3, 4, 5, 6, 7, 8, 9];
  assert.equal(trend(rising), "1 group with growing lag");
  assert.equal(trend([10, 40, 30, 60, 50, 80, 70, 100, 90]), "1 group with growing lag");
  assert.equal(trend(rising.slice(1)), "Measuring the trend");
  assert.equal(trend([0, 30, 10, 40, 20, 0, 30, 10, 40]), "Not growing");
  assert.equal(trend([0, 0, 0, 900, 800, 700, 600, 500, 400]), "Not growing");
  assert.equal(trend([...rising, ...Array(40).fill(9)]), "Not growing");
  assert.equal(trend([-1, -1, -1, 5, 5, 5, 5, 5, 5]), "Measuring the trend");
  assert.equal(trend(rising, "t.resolved"), "No groups");
});

test("a stalled queue comes before one with another problem", () => {
  const queue = (group: string, stalled: boolean, ...problems: string[]) =>
    ({ group, problems, unknownPartitions: 0, figures: { stalled, backlog: "7" } }) as QueueSummary;
  const found = queueFinding([queue("idle", false, "no worker"), queue("fine", false), queue("full", true)]);

  assert.deepEqual(
    [found.tone, found.summary, found.items?.map(({ name }) => name)],
    ["bad", "1 queue stalled, 1 queue with a problem", ["full", "idle"]],
  );
  assert.equal(queueFinding([queue("fine", false)]).tone, "good");
});

test("dead letters that were not read are never reported as none pending", () => {
  const read = (more: boolean, unchecked: number) =>
    letterFinding({ topics: [{ name: "t", letters: 0, more }], unchecked }).tone;

  assert.deepEqual([read(false, 0), read(true, 0), read(false, 1)], ["good", "plain", "plain"]);
});

test("the backup's age is by the broker's clock", () => {
  const at = (cutMillis: string) => {
    const { tone, summary } = backupFinding({
      backupEnabled: true,
      cutMillis,
      nowMillis: "7201000",
    } as DescribeTieringResponse);
    return `${tone}: ${summary}`;
  };

  assert.deepEqual(["7196000", "1000", "0"].map(at), [
    "good: The backup is 5 s old",
    "warn: The backup is 2 h old",
    "warn: The first backup is not complete",
  ]);
});
