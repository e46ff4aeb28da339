// All queues with their backlog.
import { plural } from "../core/format.ts";
import { usePoll } from "../core/poll.ts";
import { link } from "../core/route.ts";
import type { QueueSummary } from "../protos.d.ts";
import { Empty, Heading, Loaded, Name } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";
import { FIGURES, listQueues } from "./figures.tsx";

const COLUMNS: Column<QueueSummary>[] = [
  {
    title: "Queue",
    kind: "name",
    value: (row) => row.group,
    cell: (row) => (
      <a href={link(["queues", row.group])}>
        <Name text={row.group} />
      </a>
    ),
  },
  { title: "Topics", kind: "name minor", value: (row) => row.topics.join(", ") || "–" },
  ...FIGURES,
];

export function QueuesPage() {
  const listed = usePoll((signal) => listQueues(signal), 5000);
  return (
    <>
      <Heading title="Queues" about={listed.data && plural(listed.data.length, "queue")} />
      <div class="card">
        <Loaded from={listed}>
          {(queues) => (
            <Table
              label="Queues"
              rows={queues}
              columns={COLUMNS}
              name={(row) => row.group}
              filter
              empty={
                <Empty title="No queues">
                  A queue appears when its first worker starts, or with <code>thalweg queue alter</code>.
                </Empty>
              }
            />
          )}
        </Loaded>
      </div>
    </>
  );
}
