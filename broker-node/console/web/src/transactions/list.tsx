// The transactions that can hold back consumers: open ones, and those that are still ending.
import { call } from "../core/api.ts";
import { duration, plural, word } from "../core/format.ts";
import { usePoll } from "../core/poll.ts";
import { link } from "../core/route.ts";
import type { TransactionState, TransactionSummary } from "../protos.d.ts";
import { Badge, Empty, Heading, Loaded, Name, Note } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";

const UNFINISHED: TransactionState[] = [
  "TRANSACTION_STATE_OPEN",
  "TRANSACTION_STATE_COMMITTING",
  "TRANSACTION_STATE_ABORTING",
];

/** Milliseconds since the open transaction began; -1 if none is open. */
export const age = ({ startTimeMillis }: TransactionSummary) =>
  startTimeMillis === "0" ? -1 : Math.max(0, Date.now() - Number(startTimeMillis));

const COLUMNS: Column<TransactionSummary>[] = [
  {
    title: "Transactional id",
    kind: "name",
    value: (row) => row.transactionalId,
    cell: (row) => (
      <a href={link(["transactions", row.transactionalId])}>
        <Name text={row.transactionalId} />
      </a>
    ),
  },
  {
    title: "State",
    value: (row) => row.state,
    cell: (row) => (
      <Badge tone={UNFINISHED.includes(row.state) ? "warn" : "plain"}>{word(row.state, "TRANSACTION_STATE")}</Badge>
    ),
  },
  { title: "Age", kind: "number", value: age, cell: (row) => (age(row) < 0 ? "–" : duration(age(row))) },
  {
    title: "Timeout",
    kind: "number minor",
    value: (row) => row.timeoutMillis,
    cell: (row) => duration(row.timeoutMillis),
  },
  { title: "Partitions", kind: "number minor", value: (row) => row.partitionCount },
  { title: "User", kind: "name minor", value: (row) => row.user || "–" },
];

/** With a `producer`, shows that producer's id in any state. */
export function TransactionsPage({ producer }: { producer?: string }) {
  const request = producer ? { producerIds: [producer] } : { states: UNFINISHED };
  const listed = usePoll((signal) => call("TransactionService/ListTransactions", request, signal), 5000);
  const found = listed.data?.transactions;
  const empty = producer ? (
    <Empty title="No transaction to show">The producer's id has expired, or you may not describe it.</Empty>
  ) : (
    <Empty title="No open transactions">
      A transaction holds back the consumers of its partitions, and is listed here, until it ends.
    </Empty>
  );
  return (
    <>
      <Heading
        title={producer ? `Producer ${producer}` : "Transactions"}
        above={producer ? ["Transactions", "#/transactions"] : undefined}
        about={found && !producer && `${plural(found.length, "transaction")} open or ending`}
      />
      <div class="card">
        <Loaded from={listed}>
          {({ transactions }) => (
            <Table
              label="Transactions"
              rows={transactions}
              columns={COLUMNS}
              name={(row) => row.transactionalId}
              filter={!producer}
              empty={empty}
            />
          )}
        </Loaded>
        {listed.data?.more && <Note text="only the oldest are shown; run `thalweg transaction list` to see all" />}
      </div>
    </>
  );
}
