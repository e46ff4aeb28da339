// One transactional id: the partitions of its transaction, and where it holds back their consumers.
import { call, Failure } from "../core/api.ts";
import { count, duration, plural, word } from "../core/format.ts";
import { onCluster } from "../core/permissions.ts";
import { usePoll } from "../core/poll.ts";
import { link } from "../core/route.ts";
import type { TransactionSummary } from "../protos.d.ts";
import { describeTopic, type Partition } from "../topics/topic.ts";
import { Change } from "../ui/change.tsx";
import { Badge, Card, Empty, Heading, Loaded, Name } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";
import { age } from "./list.tsx";

/** Each topic costs a call. The others are listed without their positions. */
const MAX_DESCRIBED_TOPICS = 20;
const COORDINATOR_TOPIC = "__coordinator";

interface Row {
  topic: string;
  partition: number;
  /** Absent if the topic was not described. */
  described?: Partition;
  /** Whether this transaction is the oldest open one of the partition. */
  blocks: boolean;
}

async function partitionsOf(topic: string, signal: AbortSignal): Promise<Partition[]> {
  try {
    return topic === COORDINATOR_TOPIC ? [] : (await describeTopic(topic, signal)).partitions;
  } catch (thrown) {
    if (Failure.of(thrown).reason === "TOPIC_NOT_FOUND") return [];
    throw thrown;
  }
}

async function read(transactionalId: string, signal: AbortSignal) {
  const { transaction, coordinator, partitions } = await call(
    "TransactionService/DescribeTransaction",
    { transactionalId },
    signal,
  );
  if (!transaction) throw new Error("the response has no transaction");
  const rows: Row[] = [];
  for (const [index, { topic, partitions: indexes }] of partitions.filter((each) => each.topic).entries()) {
    const all = index < MAX_DESCRIBED_TOPICS ? await partitionsOf(topic, signal) : [];
    for (const partition of indexes) {
      const described = all[partition];
      const blocks = !!described?.blocking && described.blocking.producerId === transaction.current?.producerId;
      rows.push({ topic, partition, described, blocks });
    }
  }
  return { transaction, coordinator, rows };
}

function effect({ topic, described, blocks }: Row) {
  if (topic === COORDINATOR_TOPIC) return "a group's offsets are pending";
  if (!described?.log) return "–";
  if (blocks) return <Badge tone="warn">held back from offset {count(described.log.end)}</Badge>;
  return described.blocking ? "held back by an older transaction" : "not held back";
}

const hidden = ({ described }: Row) => (described?.log ? described.log.highWatermark - described.log.end : 0);
const nameOf = (row: Row) => `${row.topic}-${row.partition}`;

const COLUMNS: Column<Row>[] = [
  {
    title: "Partition",
    kind: "name",
    value: nameOf,
    cell: (row) => (
      <a href={link(["topics", row.topic, "partitions"])}>
        <Name text={nameOf(row)} />
      </a>
    ),
  },
  { title: "Consumers", cell: effect },
  {
    title: "Offsets held back",
    kind: "number minor",
    value: hidden,
    cell: (row) => (row.described?.log ? count(hidden(row)) : "–"),
  },
];

function about(transaction: TransactionSummary, coordinator: number) {
  const state = word(transaction.state, "TRANSACTION_STATE");
  return [
    age(transaction) < 0 ? state : `${state} for ${duration(age(transaction))}`,
    `timeout ${duration(transaction.timeoutMillis)}`,
    transaction.user && `user ${transaction.user}`,
    transaction.member && `group ${transaction.member.group}`,
    `coordinated by broker ${coordinator}`,
  ]
    .filter(Boolean)
    .join(" · ");
}

export function TransactionPage({ id }: { id: string }) {
  const reading = usePoll((signal) => read(id, signal), 5000);
  const { data } = reading;
  return (
    <>
      <Heading
        title={id}
        above={["Transactions", "#/transactions"]}
        about={data && about(data.transaction, data.coordinator)}
      >
        {data?.transaction.state === "TRANSACTION_STATE_OPEN" && <Abort transaction={data.transaction} />}
      </Heading>
      <Loaded from={reading}>
        {({ rows }) => (
          <Card title="Partitions">
            <Table
              label="Partitions"
              rows={rows}
              columns={COLUMNS}
              name={nameOf}
              filter={rows.length > 50}
              empty={<Empty title="No partitions to show">They appear when a transaction writes to them.</Empty>}
            />
          </Card>
        )}
      </Loaded>
    </>
  );
}

/** Names the transaction by its number, so that a later one of the same id is not aborted instead. */
function Abort({ transaction: { transactionalId, current, partitionCount } }: { transaction: TransactionSummary }) {
  const apply = async () => {
    const { aborted } = await call("TransactionService/AbortTransaction", { transactionalId, number: current?.number });
    return aborted ? `Transaction of ${transactionalId} aborted` : "The transaction had already ended";
  };
  return (
    <Change needs={[onCluster("ALTER")]} label="Abort transaction" kind="danger" apply={apply}>
      <p>
        This discards the records and offsets that <b>{transactionalId}</b> has written to{" "}
        {plural(partitionCount, "partition")} in its open transaction. The application's commit will fail.
      </p>
    </Change>
  );
}
