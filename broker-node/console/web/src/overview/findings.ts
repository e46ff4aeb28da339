// What the readings of queues, dead letters, groups and the backup mean. Pure.
import { count, duration, plural } from "../core/format.ts";
import type { DescribeTieringResponse, GroupLag, QueueSummary } from "../protos.d.ts";

export interface Finding {
  tone: "good" | "warn" | "bad" | "plain";
  summary: string;
  /** The queues, topics or groups that the summary is about, the worst first. */
  items?: { name: string; detail: string }[];
  note?: string;
}

/** The limit of the brokers' own warning. */
const MAX_BACKUP_AGE_MILLIS = 60_000;
/** Each third of these samples spans a consumer's default commit interval. */
const MIN_LAG_SAMPLES = 9;
const MAX_LAG_SAMPLES = 39;
export const LAG_SAMPLE_MILLIS = 3000;

export function queueFinding(queues: QueueSummary[]): Finding {
  const stalled = queues.filter(({ figures }) => figures?.stalled);
  const troubled = queues.filter(({ figures, problems }) => !figures?.stalled && problems.length > 0);
  const unknown = queues.filter(({ unknownPartitions }) => unknownPartitions).length;
  const items = [...stalled, ...troubled].map(({ group, figures }) => ({
    name: group,
    detail: `${count(figures?.backlog ?? 0)} unfinished`,
  }));
  const counts = [
    stalled.length && `${plural(stalled.length, "queue")} stalled`,
    troubled.length && `${plural(troubled.length, "queue")} with a problem`,
  ];
  if (items.length) return { tone: stalled.length ? "bad" : "warn", summary: counts.filter(Boolean).join(", "), items };
  if (unknown) return { tone: "warn", summary: `${plural(unknown, "queue")} with a missing leader` };
  return queues.length
    ? { tone: "good", summary: "None stalled", note: `${plural(queues.length, "queue")} checked` }
    : { tone: "plain", summary: "No queues" };
}

export interface PendingLetters {
  /** `more` if the count stopped before the end of the topic. */
  topics: { name: string; letters: number; more: boolean }[];
  /** The number of topics that may hold pending letters, but were not read. */
  unchecked: number;
}

export function letterFinding({ topics, unchecked }: PendingLetters): Finding {
  const pending = topics.filter(({ letters }) => letters).sort((a, b) => b.letters - a.letters);
  const open = unchecked + topics.filter(({ letters, more }) => more && !letters).length;
  const note = open ? `${plural(open, "topic")} not checked` : undefined;
  if (pending.length === 0)
    return { tone: open ? "plain" : "good", summary: open ? "None found" : "None pending", note };
  return {
    tone: "warn",
    summary: `${plural(pending.length, "topic")} with pending dead letters`,
    items: pending.map(({ name, letters, more }) => ({ name, detail: `${more ? "≥ " : ""}${count(letters)}` })),
    note,
  };
}

export interface LagHistory {
  /** By group, the oldest sample first. */
  samples: Map<string, number[]>;
  /** A coordinator or a leader did not respond. */
  incomplete: boolean;
}

export function withLagSample(groups: GroupLag[], incomplete: boolean, last?: LagHistory): LagHistory {
  // The lag of TOPIC.resolved is the dead letters, which have their own finding.
  const readers = groups.filter(({ group, topics }) => !topics.some(({ topic }) => group === `${topic}.resolved`));
  // A partial sum would look like growth once its leader is back.
  const known = readers.filter(({ unknownPartitions }) => !unknownPartitions);
  return {
    samples: new Map(
      known.map(({ group, lag }) => [
        group,
        [...(last?.samples.get(group) ?? []), Number(lag)].slice(-MAX_LAG_SAMPLES),
      ]),
    ),
    incomplete: incomplete || known.length < readers.length,
  };
}

/** Lag rises between commits, so the lowest recent sample must exceed the highest early one, and lag must not fall. */
function grows(samples: number[]): boolean {
  const third = Math.floor(samples.length / 3);
  const recent = samples.slice(-third);
  return (
    samples.length >= MIN_LAG_SAMPLES &&
    Math.min(...recent) > Math.max(...samples.slice(0, third)) &&
    Math.max(...recent) === Math.max(...samples)
  );
}

export function lagFinding({ samples, incomplete }: LagHistory): Finding {
  const groups = [...samples].map(([name, all]) => ({ name, all, lag: all.at(-1) ?? 0 })).sort((a, b) => b.lag - a.lag);
  const note = incomplete ? "Some groups could not be checked" : undefined;
  const growing = groups.filter(({ all }) => grows(all));
  if (growing.length) {
    const items = growing.map(({ name, all, lag }) => ({ name, detail: `${count(all[0] ?? 0)} → ${count(lag)}` }));
    return { tone: "warn", summary: `${plural(growing.length, "group")} with growing lag`, items, note };
  }
  const behind = groups.filter(({ lag }) => lag);
  const items = behind.map(({ name, lag }) => ({ name, detail: `${count(lag)} behind` }));
  if (groups.length === 0) return { tone: "plain", summary: incomplete ? "Unknown" : "No groups", note };
  if (behind.some(({ all }) => all.length < MIN_LAG_SAMPLES))
    return { tone: "plain", summary: "Measuring the trend", items, note };
  return { tone: incomplete ? "plain" : "good", summary: behind.length ? "Not growing" : "No lag", items, note };
}

export function backupFinding({ backupEnabled, cutMillis, nowMillis, location }: DescribeTieringResponse): Finding {
  if (!backupEnabled)
    return { tone: "plain", summary: "No continuous backup", note: "For other backups, run `thalweg backup list`" };
  const note = `In ${location}`;
  if (cutMillis === "0") return { tone: "warn", summary: "The first backup is not complete", note };
  const age = Math.max(0, Number(nowMillis) - Number(cutMillis));
  return { tone: age > MAX_BACKUP_AGE_MILLIS ? "warn" : "good", summary: `The backup is ${duration(age)} old`, note };
}
