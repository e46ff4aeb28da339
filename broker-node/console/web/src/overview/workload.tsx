// Is the work getting done? Each user sees the queues, topics and groups that they may describe.
import { call } from "../core/api.ts";
import { onGroup, onTopic, permitted } from "../core/permissions.ts";
import { type Polled, usePoll } from "../core/poll.ts";
import { link } from "../core/route.ts";
import { holdsDeadLetters } from "../dead-letters/letter.ts";
import { describeLag } from "../groups/lag.ts";
import { listQueues } from "../queues/figures.tsx";
import { Name, Sentence } from "../ui/parts.tsx";
import {
  backupFinding,
  type Finding,
  LAG_SAMPLE_MILLIS,
  type LagHistory,
  lagFinding,
  letterFinding,
  type PendingLetters,
  queueFinding,
  withLagSample,
} from "./findings.ts";

const MAX_LETTER_TOPICS = 10;
const MAX_COUNTED_LETTERS = 100;
const SHOWN_ITEMS = 3;

/** `section` is the page that has the items. */
export type Tile = Finding & { title: string; section: string };

/** Reads only topics that can have pending letters, and only where that causes no denial in the audit log. */
async function pendingLetters(signal: AbortSignal): Promise<PendingLetters> {
  const all = (await call("ConsoleService/ListTopics", {}, signal)).topics.filter(holdsDeadLetters);
  if (all.length === 0) return { topics: [], unchecked: 0 };
  const [usage, lag, may] = await Promise.all([
    call("StatisticsService/DescribeTopicUsage", {}, signal),
    describeLag({}, signal),
    permitted(all.flatMap(({ name }) => [onTopic("READ", name), onGroup("DESCRIBE", `${name}.resolved`)])),
  ]);
  const counted = new Map(usage.topics.map((each) => [each.topic, each]));
  const done = new Set(lag.groups.flatMap((each) => (each.lag === "0" && !each.unknownPartitions ? [each.group] : [])));
  const candidates = all
    .map((topic, index) => ({ ...topic, readable: may[2 * index] && may[2 * index + 1], ...counted.get(topic.name) }))
    .filter((each) => each.records !== "0" || each.countedPartitions !== each.partitions)
    .filter(({ name }) => !done.has(`${name}.resolved`));
  const topics = [];
  for (const { name } of candidates.filter(({ readable }) => readable).slice(0, MAX_LETTER_TOPICS)) {
    const request = { topic: name, limit: MAX_COUNTED_LETTERS };
    // A topic without a leader must not hide the letters of the others. It counts as not checked.
    const page = await call("ConsoleService/ListDeadLetters", request, signal).catch(() => signal.throwIfAborted());
    if (page) topics.push({ name, letters: page.letters.length, more: !!page.next });
  }
  return { topics, unchecked: candidates.length - topics.length };
}

async function sampleLag(signal: AbortSignal, last?: LagHistory) {
  const { groups, incomplete } = await describeLag({}, signal);
  return withLagSample(groups, incomplete, last);
}

function tile<T>(title: string, section: string, { data, failure }: Polled<T>, judge: (data: T) => Finding): Tile {
  if (failure) return { title, section, tone: "plain", summary: "Unknown", note: failure.message };
  return { title, section, ...(data ? judge(data) : { tone: "plain", summary: "Checking" }) };
}

export function useWorkload(): Tile[] {
  const queues = usePoll((signal) => listQueues(signal), 5000);
  return [
    tile("Queues", "queues", queues, queueFinding),
    tile("Dead letters", "dead-letters", usePoll(pendingLetters, 30_000), letterFinding),
    tile("Consumer lag", "groups", usePoll(sampleLag, LAG_SAMPLE_MILLIS), lagFinding),
  ];
}

export function useBackup(): Tile {
  const tiering = usePoll((signal) => call("AdminService/DescribeTiering", {}, signal), 5000);
  return tile("Backup", "", tiering, backupFinding);
}

export const Tiles = ({ tiles }: { tiles: Tile[] }) => (
  <div class="columns tiles">
    {tiles.map(({ title, section, tone, summary, items = [], note }) => (
      <section key={title} class={`card ${tone}`} aria-label={title}>
        <h2>{title}</h2>
        <strong>{summary}</strong>
        {items.slice(0, SHOWN_ITEMS).map(({ name, detail }) => (
          <p key={name}>
            <a href={link([section, name])}>
              <Name text={name} />
            </a>{" "}
            <span>{detail}</span>
          </p>
        ))}
        {items.length > SHOWN_ITEMS && <a href={link([section])}>and {items.length - SHOWN_ITEMS} more</a>}
        {note && (
          <small>
            <Sentence text={note} />
          </small>
        )}
      </section>
    ))}
  </div>
);
