import { call } from "../core/api.ts";
import { compact, count, plural, setting, size, sum } from "../core/format.ts";
import { usePoll } from "../core/poll.ts";
import { link } from "../core/route.ts";
import { useSession } from "../core/session.ts";
import type { TopicRow } from "../protos.d.ts";
import { Badge, Empty, Heading, Loaded, Name, Note } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";
import { CreateTopic } from "./changes.tsx";
import { recordsText, sizeText, useUsage, type WithUsage, withUsage } from "./usage.ts";

const traffic = (title: string, direction: "In" | "Out"): Column<WithUsage> => ({
  title,
  kind: "number minor rate",
  value: ({ usage }) => usage?.rates?.[`records${direction}`] ?? -1,
  cell: ({ usage }) => {
    const [records, bytes] = [usage?.rates?.[`records${direction}`], usage?.rates?.[`bytes${direction}`]];
    if (!records || !bytes) return <span class="faint">{records === undefined ? "–" : 0}</span>;
    return (
      <>
        {compact(records)}
        <small>{size(bytes)}/s</small>
      </>
    );
  },
});

function columnsOf(topicDefaults: Record<string, string>): Column<WithUsage>[] {
  const shown = (name: string) => (row: TopicRow) => setting(name, row.config[name] ?? topicDefaults[name] ?? "");
  const retention = (row: TopicRow) => {
    const policy = row.config["cleanup.policy"];
    if (policy === "compact") return "compacted";
    return `${shown("retention.ms")(row)}${policy ? ", compacted" : ""}`;
  };
  return [
    {
      title: "Topic",
      kind: "name",
      value: (row) => row.name,
      cell: (row) => (
        <a href={link(["topics", row.name])}>
          <Name text={row.name} />
        </a>
      ),
    },
    { title: "State", value: (row) => -row.offline - row.underReplicated, cell: state },
    { title: "Size", kind: "number", value: (row) => row.usage?.bytes ?? -1, cell: sizeText },
    { title: "Records", kind: "number", value: (row) => row.usage?.records ?? -1, cell: recordsText },
    traffic("In/s", "In"),
    traffic("Out/s", "Out"),
    { title: "Partitions", kind: "number minor", value: (row) => row.partitions, cell: (row) => count(row.partitions) },
    { title: "Replicas", kind: "number minor", value: (row) => row.replicas },
    { title: "Retention", kind: "number minor", cell: retention },
    { title: "Durability", kind: "number minor", cell: shown("durability") },
  ];
}

export const TopicsPage = () => <TopicList heading />;

export function TopicList({ heading }: { heading?: boolean }) {
  const columns = columnsOf(useSession().topicDefaults);
  const list = usePoll(async (signal) => (await call("ConsoleService/ListTopics", {}, signal)).topics, 5000);
  const { data, failure } = useUsage();
  const sample = failure ? undefined : data;
  return (
    <>
      {heading && (
        <Heading
          title="Topics"
          about={
            list.data &&
            `${plural(list.data.length, "topic")} · ${plural(
              sum(list.data, (row) => row.partitions),
              "partition",
            )}${sample ? ` · ${size(sum([...sample.topics.values()], (usage) => usage.bytes))} before replication` : ""}`
          }
        >
          <CreateTopic />
        </Heading>
      )}
      <div class="card">
        <Loaded from={list}>
          {(rows) => (
            <Table
              label="Topics"
              rows={withUsage(rows, sample)}
              columns={columns}
              name={(row) => row.name}
              filter
              empty={
                <Empty title="No topics to show">With security on, you see the topics that you may describe.</Empty>
              }
            />
          )}
        </Loaded>
        {failure && !list.failure && <Note text={`sizes and traffic are not available: ${failure.message}`} />}
      </div>
    </>
  );
}

function state({ offline, underReplicated }: TopicRow) {
  if (offline) return <Badge tone="bad">{count(offline)} without a leader</Badge>;
  return underReplicated ? (
    <Badge tone="warn">{count(underReplicated)} under-replicated</Badge>
  ) : (
    <Badge tone="good">in sync</Badge>
  );
}
