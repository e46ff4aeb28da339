// Where the list of records gets them from: a search that ends, or the end of the log as it grows.
import { call, Failure, type Request } from "../core/api";
import { plural } from "../core/format";
import { pause } from "../core/poll";
import type { Query } from "../core/route";
import type { FoundRecord } from "../protos";
import { describeTopic, type Topic } from "../topics/topic";
import { encoded } from "./bytes";
import { range, type Scan, Search } from "./search";

export interface Found {
  records: FoundRecord[];
  scanned: number;
  progress: number;
  more: boolean;
  notes: string[];
}

/** Runs until it has so many records, or until the signal. Called again, it goes on where it was. */
export type Source = (wanted: number, signal: AbortSignal, show: (found: Found) => void) => Promise<void>;

export const NOTHING: Found = { records: [], scanned: 0, progress: 0, more: true, notes: [] };
const LIVE_RECORDS = 100;

/** Waits its turn while other searches keep the broker busy. */
export async function scan(topic: Topic, request: Request<"ConsoleService/ScanRecords">, signal: AbortSignal) {
  for (;;) {
    try {
      return await call(
        "ConsoleService/ScanRecords",
        { topic: topic.name, topicId: topic.topicId, ...request },
        signal,
      );
    } catch (thrown) {
      if (Failure.of(thrown).reason !== "BUSY") throw thrown;
      await pause(1000, signal);
    }
  }
}

const scanning =
  (topic: Topic, query: Query): Scan =>
  (step, signal) =>
    scan(
      topic,
      {
        ...step,
        text: query.text,
        key: query.key && encoded(query.key),
        sinceMillis: query.since,
        untilMillis: query.until,
      },
      signal,
    );

async function logsOf(name: string, query: Query, signal: AbortSignal) {
  let { partitions } = await describeTopic(name, signal);
  // A leader that is new, or busy, tells its positions a moment later.
  for (let tries = 0; tries < 3 && partitions.some(({ leader, log }) => leader && !log); tries++) {
    await pause(200 * 4 ** tries, signal);
    ({ partitions } = await describeTopic(name, signal));
  }
  const chosen = partitions.filter(({ partition }) => !query.partition || partition === Number(query.partition));
  if (chosen.length === 0)
    throw new Failure(
      "PARTITION_OUT_OF_RANGE",
      `there is no partition ${query.partition}`,
      `choose one below ${partitions.length}`,
    );
  const logs = chosen.flatMap(({ partition, log }) => (log ? [{ partition, ...log }] : []));
  const silent = chosen.length - logs.length;
  return {
    logs,
    notes: silent
      ? [`skipped ${plural(silent, "partition")} whose leader does not respond; see the overview, then search again`]
      : [],
  };
}

/** Searches what was committed when it began. */
export function searching(topic: Topic, query: Query): Source {
  const newestFirst = query.order !== "Oldest";
  const lowest = query.offset && !newestFirst ? Number(query.offset) : 0;
  const highest = query.offset && newestFirst ? Number(query.offset) : Number.POSITIVE_INFINITY;
  let begun: { search: Search; notes: string[] } | undefined;
  return async (wanted, signal, show) => {
    if (!begun) {
      const { logs, notes } = await logsOf(topic.name, query, signal);
      const ranges = logs.map(({ partition, start, end }) =>
        range(partition, Math.max(start, lowest), Math.min(end, highest + 1)),
      );
      begun = { search: new Search(ranges, newestFirst, scanning(topic, query)), notes };
    }
    const { search, notes } = begun;
    do {
      show({
        records: search.first(wanted),
        scanned: search.scanned,
        progress: search.progress(),
        more: search.goesBeyond(wanted),
        notes: [...notes, ...search.notes()],
      });
    } while (await search.step(wanted, signal));
  };
}

/** Each second, the newest records since the last look. */
export function following(topic: Topic, { text, key, partition }: Query): Source {
  const seen = new Map<number, number>();
  let found = NOTHING;
  let skipped: string[] = [];
  const look = async (signal: AbortSignal) => {
    const { logs, notes } = await logsOf(topic.name, { partition }, signal);
    const first = found === NOTHING;
    const ranges = logs.map((log) =>
      range(log.partition, seen.get(log.partition) ?? (first ? log.end : log.start), log.end),
    );
    const search = new Search(ranges, true, scanning(topic, { text, key }));
    while (await search.step(LIVE_RECORDS, signal));
    for (const log of logs) seen.set(log.partition, Math.max(log.end, seen.get(log.partition) ?? 0));
    if (search.notes().length) skipped = search.notes();
    const records = [...search.first(LIVE_RECORDS), ...found.records].slice(0, LIVE_RECORDS);
    found = {
      records,
      scanned: found.scanned + search.scanned,
      progress: 1,
      more: true,
      notes: [...notes, ...skipped],
    };
  };
  return async (_wanted, signal, show) => {
    while (!signal.aborted) {
      await look(signal);
      show(found);
      await pause(1000, signal);
    }
  };
}
