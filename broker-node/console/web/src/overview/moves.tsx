import { call } from "../core/api.ts";
import { onCluster } from "../core/permissions.ts";
import { usePoll } from "../core/poll.ts";
import { link } from "../core/route.ts";
import type { PartitionMove, ReassignmentInfo } from "../protos.d.ts";
import { Change } from "../ui/change.tsx";
import { Badge, Card, Empty, Loaded, Name } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";

type Move = PartitionMove & Omit<ReassignmentInfo, "move">;

const nameOf = (move: Move) => `${move.topic}-${move.partition}`;

const COLUMNS: Column<Move>[] = [
  {
    title: "Partition",
    kind: "name",
    cell: (row) => (
      <a href={link(["topics", row.topic, "partitions"])}>
        <Name text={nameOf(row)} />
      </a>
    ),
  },
  { title: "Replicas", cell: (row) => `${row.from.join(", ")} → ${row.to.join(", ")}` },
  {
    title: "Waits for",
    kind: "minor",
    cell: (row) => (row.cancelled ? row.from : row.to).filter((id) => !row.inSync.includes(id)).join(", ") || "–",
  },
  {
    title: "Changes",
    kind: "controls",
    cell: (row) => (row.cancelled ? <Badge tone="warn">reverting</Badge> : <Cancel {...row} />),
  },
];

export function Moves() {
  const moves = usePoll((signal) => call("AdminService/ListReassignments", {}, signal));
  return (
    <Card title="Moves in progress">
      <Loaded from={moves}>
        {({ reassignments }) => (
          <Table
            label="Moves"
            rows={reassignments.flatMap(({ move, ...rest }) => (move ? [{ ...move, ...rest }] : []))}
            columns={COLUMNS}
            name={nameOf}
            pageSize={10}
            empty={<Empty title="No partition is being moved">Start a move from a topic's Partitions tab.</Empty>}
          />
        )}
      </Loaded>
    </Card>
  );
}

function Cancel(move: Move) {
  const apply = async () => {
    const { changed } = await call("AdminService/CancelReassignment", { topic: move.topic, partition: move.partition });
    return changed ? `The move of ${nameOf(move)} is cancelled` : `The move of ${nameOf(move)} had already ended`;
  };
  return (
    <Change needs={[onCluster("ALTER")]} label="Cancel move" title={`Cancel move of ${nameOf(move)}`} apply={apply}>
      <p>The partition keeps its original replicas: {move.from.join(", ")}.</p>
    </Change>
  );
}
