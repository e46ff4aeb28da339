// Where the list of records gets them from: a search that ends, or the end of the log as it grows.
import { Failure } from "../core/api.ts";
import { plural } from "../core/format.ts";
import { pause } from "../core/poll.ts";
import type { Query } from "../core/route.ts";
import type { FoundRecord } from "../protos.d.ts";
import { describeTopic, type Topic } from "../topics/topic.ts";
import { type Decoding, type Reading, whyOf } from "./decoding.ts";
import { completed } from "./export.ts";
import { keysFor } from "./formats.ts";
import { fieldMatch, isDecoded, type Match, textMatch } from "./match.ts";
import { registryNotes, usesRegistry } from "./registry.ts";
import { scan } from "./scan.ts";
import { range, type Scan, Search } from "./search.ts";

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
const BULK_RECORDS = 2000;

function keysOf({ key }: Query, { format }: Reading): string[] {
  if (!key) return [];
  const keys = keysFor(key, format);
  if (keys.length) return keys;
  throw new Failure("USAGE", `the key is not in the format ${format?.name}`, `write ${format?.syntax}`);
}

function matchesOf({ text, field }: Query, decoding: Decoding, decodes: boolean): Match[] {
  try {
    return [
      ...(field ? [fieldMatch(field, decoding.value)] : []),
      ...(text && decodes ? [textMatch(text, decoding)] : []),
    ];
  } catch (thrown) {
    throw new Failure(
      "USAGE",
      whyOf(thrown),
      "write conditions such as `city=Lisbon`, `city~lis` for a part, or `total>=100 and state!=paid`",
    );
  }
}

/** The broker evaluates what it can see in the stored bytes. For the rest, it sends the records to the browser. */
async function scanning(topic: Topic, query: Query, decoding: Decoding): Promise<Scan> {
  const decodes = isDecoded(decoding) || (!!query.text && (await usesRegistry(topic.name)));
  const conditions = {
    text: decodes ? "" : query.text,
    keys: keysOf(query, decoding.key),
    sinceMillis: query.since,
    untilMillis: query.until,
  };
  const matches = matchesOf(query, decoding, decodes);
  if (matches.length === 0) return (step, signal) => scan(topic, { ...step, ...conditions }, signal);
  return async (step, signal) => {
    const limit = Math.max(step.limit, Math.ceil(BULK_RECORDS / step.ranges.length));
    const response = await scan(topic, { ...step, ...conditions, limit, bulk: true }, signal);
    for (const scanned of response.ranges) {
      const found = [];
      for (const record of scanned.records) {
        const whole = await completed(topic, record, signal);
        if (matches.every((match) => match(whole))) found.push(record);
      }
      scanned.records = found;
    }
    return response;
  };
}

const BRIEF_MILLIS = 1000;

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
  // Transactions of a running application end within moments, and are not worth a note.
  const blocked = chosen.filter(
    ({ blocking }) => blocking && Date.now() - Number(blocking.startTimeMillis) > BRIEF_MILLIS,
  ).length;
  const notes = [];
  if (silent)
    notes.push(
      `skipped ${plural(silent, "partition")} whose leader does not respond; see the overview, then search again`,
    );
  if (blocked)
    notes.push(
      `an open transaction hides the newest records of ${plural(blocked, "partition")}; see the partitions tab`,
    );
  return { logs, notes };
}

/** Searches what was committed when it began. */
export function searching(topic: Topic, query: Query, decoding: Decoding): Source {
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
      begun = { search: new Search(ranges, newestFirst, await scanning(topic, query, decoding)), notes };
    }
    const { search, notes } = begun;
    do {
      show({
        records: search.first(wanted),
        scanned: search.scanned,
        progress: search.progress(),
        more: search.goesBeyond(wanted),
        notes: [...notes, ...search.notes(), ...registryNotes(topic.name)],
      });
    } while (await search.step(wanted, signal));
  };
}

/** Each second, the newest records since the last look. */
export function following(topic: Topic, { text, key, field, partition }: Query, decoding: Decoding): Source {
  const seen = new Map<number, number>();
  let found = NOTHING;
  let skipped: string[] = [];
  const look = async (signal: AbortSignal) => {
    const { logs, notes } = await logsOf(topic.name, { partition }, signal);
    const first = found === NOTHING;
    const ranges = logs.map((log) =>
      range(log.partition, seen.get(log.partition) ?? (first ? log.end : log.start), log.end),
    );
    const search = new Search(ranges, true, await scanning(topic, { text, key, field }, decoding));
    while (await search.step(LIVE_RECORDS, signal));
    for (const log of logs) seen.set(log.partition, Math.max(log.end, seen.get(log.partition) ?? 0));
    if (search.notes().length) skipped = search.notes();
    const records = [...search.first(LIVE_RECORDS), ...found.records].slice(0, LIVE_RECORDS);
    found = {
      records,
      scanned: found.scanned + search.scanned,
      progress: 1,
      more: true,
      notes: [...notes, ...skipped, ...registryNotes(topic.name)],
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
