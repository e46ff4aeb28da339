// What the page works out by itself, without a browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { trafficBetween } from "../src/overview/traffic.ts";
import type { BrokerStatistics, FoundRecord } from "../src/protos.d.ts";
import { encoded, jsonTokens, readable, sizeOf } from "../src/records/bytes.ts";
import { range, type Scan, Search } from "../src/records/search.ts";

/** Logs of append times. A step gets to two ranges and three records at most, as when its time is over. */
const scanOf =
  (logs: number[][]): Scan =>
  async ({ ranges, limit, newestFirst }) => ({
    ranges: ranges.slice(0, 2).map(({ partition, ...rest }) => {
      const [from, to] = [Number(rest.from), Number(rest.to)];
      const scanned = Math.min(3, limit, to - from);
      const records = Array.from(
        { length: scanned },
        (_, index) =>
          ({ appendMillis: String(logs[partition]?.[newestFirst ? to - 1 - index : from + index]) }) as FoundRecord,
      );
      return {
        rest: newestFirst ? range(partition, from, to - scanned) : range(partition, from + scanned, to),
        records,
        scanned,
        reachedMillis: records.at(-1)?.appendMillis,
        skipped: [],
      };
    }),
  });

for (const newestFirst of [true, false]) {
  test(`a search gives the ${newestFirst ? "newest" : "oldest"} records of uneven partitions, and reads few others`, async () => {
    const logs = [1, 7, 0, 50, 3].map((pace) => Array.from({ length: 200 }, (_, index) => 500 - pace + pace * index));
    const all = logs.flat().sort((a, b) => (newestFirst ? b - a : a - b));
    const search = new Search(
      logs.map((log, partition) => range(partition, 0, log.length)),
      newestFirst,
      scanOf(logs),
    );

    for (const wanted of [20, 300, 1001]) {
      while (await search.step(wanted, new AbortController().signal));
      assert.deepEqual(
        search.first(wanted).map((record) => Number(record.appendMillis)),
        all.slice(0, wanted),
      );
      assert.equal(search.goesBeyond(wanted), wanted < all.length);
      assert.ok(search.scanned < 3 * wanted, `scanned ${search.scanned} records to find ${wanted}`);
    }
  });
}

test("rates leave out a broker that has restarted, and latency is that of the interval", () => {
  const broker = (brokerId: number, startedAtMillis: string, uptimeMillis: string, quick: number, all: number) =>
    ({
      brokerId,
      startedAtMillis,
      uptimeMillis,
      recordsIn: `${all}`,
      produceCount: `${all}`,
      produceLatency: [
        { upperBoundMicros: "1000", count: `${quick}` },
        { upperBoundMicros: "11000", count: `${all}` },
      ],
    }) as BrokerStatistics;

  const traffic = trafficBetween(
    [broker(1, "5", "1000", 900, 900), broker(2, "5", "1000", 70, 70)],
    [broker(1, "5", "3000", 990, 1000), broker(2, "9", "1500", 1, 1)],
  );

  assert.deepEqual([traffic.recordsIn, traffic.p99], [50, 10]);
});

test("JSON is indented, and its values stay as they were written", () => {
  const shown = jsonTokens('{"a":[1.10,"x\\",{"],"b":{}}')
    ?.map(({ text }) => text)
    .join("");

  assert.equal(shown, '{\n  "a": [\n    1.10,\n    "x\\",{"\n  ],\n  "b": {}\n}');
  assert.equal(jsonTokens('{"a":'), null);
});

test("text that was cut inside a character is text, and a small number is not", () => {
  assert.equal(readable(Uint8Array.of(0x61, 0xc3), true), "a");
  assert.equal(readable(Uint8Array.of(0x61, 0xc3)), null);
  assert.equal(readable(Uint8Array.of(0, 0, 0, 42)), null);
});

test("a cut or invalid text does not affect the next one", () => {
  for (const cut of [true, false]) {
    readable(Uint8Array.of(0x61, 0xc3), cut);
    assert.equal(readable(Uint8Array.of(0x62)), "b");
  }
});

test("the size of Base64 follows from its length and padding", () => {
  assert.deepEqual(["", "a", "ab", "abc", "abcd"].map(encoded).map(sizeOf), [0, 1, 2, 3, 4]);
});
