// Each broker's share of tiered storage. Nothing is shown while tiering is off.
import { count, size, sum } from "../core/format.ts";
import type { BrokerStatistics, TierStatistics } from "../protos.d.ts";
import { Card } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";

type Row = TierStatistics & { brokerId: number; localBytes: string };

const bytes = (title: string, field: "localBytes" | "remoteBytes" | "backlogBytes"): Column<Row> => ({
  title,
  kind: "number",
  value: (row) => Number(row[field]),
  cell: (row) => size(row[field]),
});

const requests = (operation: string): Column<Row> => ({
  title: `${operation.toUpperCase()} requests`,
  kind: "number minor",
  cell: (row) => count(row.requests.find((each) => each.operation === operation)?.count ?? 0),
});

const COLUMNS: Column<Row>[] = [
  { title: "Broker", value: (row) => row.brokerId },
  bytes("Local, all replicas", "localBytes"),
  bytes("Remote", "remoteBytes"),
  bytes("Upload backlog", "backlogBytes"),
  ...["put", "get", "list", "delete"].map(requests),
  { title: "Failed", kind: "number minor", cell: (row) => count(sum(row.requests, (each) => Number(each.failures))) },
];

export function Tiering({ statistics }: { statistics: BrokerStatistics[] }) {
  const rows = statistics.flatMap(({ brokerId, store, tier }) =>
    tier ? [{ ...tier, brokerId, localBytes: store?.liveBytes ?? "0" }] : [],
  );
  return rows[0] ? (
    <Card title={`Tiered storage in ${rows[0].location}`}>
      <Table label="Tiered storage" rows={rows} columns={COLUMNS} name={(row) => String(row.brokerId)} />
    </Card>
  ) : null;
}
