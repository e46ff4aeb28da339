// One group: its lag with its course, its partitions and its members.
import { call } from "../core/api.ts";
import { compact, count, duration, plural, sum, word } from "../core/format.ts";
import { usePoll } from "../core/poll.ts";
import { link } from "../core/route.ts";
import type { DescribeGroupResponse, GroupMember, HeldPartition, PartitionLag } from "../protos.d.ts";
import { Unfinished } from "../trace/unfinished.tsx";
import { Chart, extended } from "../ui/chart.tsx";
import { Badge, Card, Empty, Heading, Loaded, Name, Note } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";
import { DeleteGroup, RemoveMember, ResetOffsets } from "./changes.tsx";
import { describeLag, letterTopicOf } from "./lag.ts";

const COURSE = 30;

type Row = PartitionLag & { name: string; topic: string; member?: string; held?: HeldPartition; course: number[] };

interface Reading {
  group: DescribeGroupResponse;
  rows: Row[];
  points: { millis: number; lag: number | null; written: number | null; committed: number | null }[];
}

async function read(name: string, signal: AbortSignal, last?: Reading): Promise<Reading> {
  const [
    group,
    {
      groups: [lag],
    },
  ] = await Promise.all([
    call("GroupService/DescribeGroup", { group: name }, signal),
    describeLag({ groups: [name], partitions: true }, signal),
  ]);
  const before = new Map(last?.rows.map((row) => [row.name, row]));
  const owners = new Map(
    group.members.flatMap(({ memberId, owned }) =>
      owned.flatMap(({ topic, partitions }) => partitions.map((index) => [`${topic}-${index}`, memberId])),
    ),
  );
  const holds = new Map(group.held.map((held) => [`${held.topic}-${held.partition}`, held]));
  const rows = (lag?.topics ?? []).flatMap(({ topic, partitions }) =>
    partitions.map((each) => {
      const name = `${topic}-${each.partition}`;
      const course = [...(before.get(name)?.course ?? []), Number(each.lag)].filter((lag) => lag >= 0).slice(-COURSE);
      return { ...each, name, topic, course, member: owners.get(name), held: holds.get(name) };
    }),
  );
  const millis = Date.now();
  const since = last?.points.at(-1)?.millis;
  const growth = (row: Row, of: "committed" | "highWatermark") => {
    const earlier = Number(before.get(row.name)?.[of] ?? -1);
    return earlier < 0 ? 0 : Math.max(0, Number(row[of]) - earlier);
  };
  const rate = (of: "committed" | "highWatermark") =>
    since ? (1000 * sum(rows, (row) => growth(row, of))) / (millis - since) : null;
  const point = {
    millis,
    lag: lag && !lag.unknownPartitions ? Number(lag.lag) : null,
    written: rate("highWatermark"),
    committed: rate("committed"),
  };
  return { group, rows, points: extended(last?.points, point) };
}

const known = (value: string) => (Number(value) < 0 ? "–" : count(value));
const committed = (row: Row) => (Number(row.committed) < 0 ? "not started" : count(row.committed));
const waiting = ({ waitsFor, fence }: HeldPartition) =>
  `waits for partition ${waitsFor} to ${Number(fence) < 0 ? "get its fence" : `reach offset ${count(fence)}`}`;
const nextRecords = (row: Row) =>
  link(["topics", row.topic], {
    partition: `${row.partition}`,
    order: "Oldest",
    offset: `${Math.max(0, Number(row.committed))}`,
  });

const PARTITIONS: Column<Row>[] = [
  {
    title: "Partition",
    kind: "name",
    value: (row) => row.name,
    cell: (row) => (
      <a href={nextRecords(row)} title="The records that the group reads next">
        <Name text={row.name} />
      </a>
    ),
  },
  { title: "Member", kind: "mono minor", value: (row) => row.member ?? (row.held ? waiting(row.held) : "–") },
  { title: "Committed", kind: "number minor", cell: committed },
  { title: "High watermark", kind: "number minor", cell: (row) => known(row.highWatermark) },
  {
    title: "Lag",
    kind: "number measure",
    value: (row) => Number(row.lag),
    cell: (row) => (
      <>
        {known(row.lag)}
        <Course values={row.course} />
      </>
    ),
  },
];

const memberColumns = (group: string): Column<GroupMember>[] => [
  { title: "Member", kind: "name mono", value: (row) => row.memberId + (row.staticId && ` (${row.staticId})`) },
  { title: "Client", kind: "name", value: (row) => row.clientId },
  { title: "Host", kind: "mono minor", value: (row) => row.host },
  { title: "Partitions", kind: "number", value: (row) => sum(row.owned, (each) => each.partitions.length) },
  { title: "Stalled", value: (row) => Number(row.stall?.millis ?? 0), cell: (row) => <Stall member={row} /> },
  { title: "Actions", kind: "controls", cell: (row) => <RemoveMember group={group} memberId={row.memberId} /> },
];

function Stall({ member: { stall } }: { member: GroupMember }) {
  if (!stall) return <>–</>;
  const summary = `${word(stall.cause, "MEMBER_STALL_CAUSE")} for ${duration(stall.millis)}`;
  return (
    <>
      <Badge tone="warn">{summary}</Badge> {stall.detail}
    </>
  );
}

const STALLED = "A member is stalled. Restart its process, or remove the member to reassign its partitions.";

export function GroupPage({ name }: { name: string }) {
  const reading = usePoll<Reading>((signal, last) => read(name, signal, last), 2000);
  const group = reading.data?.group;
  const letters = letterTopicOf(name, reading.data?.rows ?? []);
  if (letters) return <ResolvedGroup name={name} topic={letters} />;
  return (
    <>
      <Heading
        title={name}
        above={["Groups", "#/groups"]}
        about={
          group &&
          `${word(group.state, "GROUP_STATE")} · ${plural(group.members.length, "member")} · coordinated by broker ${group.coordinator}`
        }
      >
        {group && <ResetOffsets group={name} />}
        {group && <DeleteGroup group={name} />}
      </Heading>
      <Loaded from={reading}>
        {({ group, rows, points }) => (
          <>
            {group.members.some((member) => member.stall) && <Note text={STALLED} />}
            <div class="columns">
              <Chart title="Lag" points={points} format={count} lines={{ records: (at) => at.lag }} />
              <Chart
                title="Offsets per second"
                points={points}
                format={compact}
                lines={{ written: (at) => at.written, committed: (at) => at.committed }}
              />
            </div>
            <Card title="Lag by partition">
              <Table
                label="Partitions"
                rows={rows}
                columns={PARTITIONS}
                name={(row) => row.name}
                filter={rows.length > 50}
                empty={<Empty title="No partitions to show">They appear after an assignment or a commit.</Empty>}
              />
            </Card>
            <Card title="Members">
              <Table
                label="Members"
                rows={group.members}
                columns={memberColumns(name)}
                name={(row) => row.memberId}
                empty={<Empty title="No members">The group has no consumers, so its offsets can be reset.</Empty>}
              />
            </Card>
            <Unfinished group={name} />
          </>
        )}
      </Loaded>
    </>
  );
}

/** It has no lag, and a reset would make redelivered letters pending again. */
const ResolvedGroup = ({ name, topic }: { name: string; topic: string }) => (
  <>
    <Heading title={name} above={["Groups", "#/groups"]} />
    <Empty title="This group has no consumers">
      It records which <a href={link(["dead-letters", topic])}>dead letters of {topic}</a> were redelivered or
      discarded.
    </Empty>
  </>
);

function Course({ values }: { values: number[] }) {
  const most = Math.max(1, ...values);
  const all = values.length === 1 ? [...values, ...values] : values;
  return (
    <svg class="course" viewBox="0 0 80 20" role="img" aria-label={`was ${count(values[0] ?? 0)}`}>
      <polyline
        points={all.map((value, index) => `${(80 * index) / (all.length - 1)},${18 - (16 * value) / most}`).join(" ")}
      />
    </svg>
  );
}
