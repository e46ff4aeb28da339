// What a broker was started with, beside the other brokers.
import { call, Failure } from "../core/api.ts";
import { usePoll } from "../core/poll.ts";
import type { BrokerSetting } from "../protos.d.ts";
import { Heading, Loaded, Name } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";

type Row = BrokerSetting & { differing: number[] };

async function read(id: string, signal: AbortSignal): Promise<Row[]> {
  const { brokers } = await call("StatisticsService/DescribeStatistics", { settings: true }, signal);
  const own = brokers.find(({ brokerId }) => `${brokerId}` === id);
  if (!own) throw new Failure("BROKER_NOT_FOUND", `there is no broker ${id}`, "the overview lists all brokers");
  if (own.error) throw new Failure("BROKER_NOT_READY", own.error.message, "see the overview for details");
  return own.settings.map((setting) => ({
    ...setting,
    differing: brokers
      .filter(({ settings }) => settings.some(({ key, value }) => key === setting.key && value !== setting.value))
      .map(({ brokerId }) => brokerId),
  }));
}

const COLUMNS: Column<Row>[] = [
  { title: "Setting", kind: "name mono", value: (row) => row.key },
  {
    title: "Value",
    kind: "name mono",
    cell: ({ value, origin }) =>
      origin === "default" ? (
        value || "–"
      ) : (
        <b>
          <Name text={value} />
        </b>
      ),
  },
  {
    title: "Origin",
    kind: "minor",
    value: (row) => row.origin,
    cell: ({ origin }) => <span title={origin}>{origin.split(" ")[0]}</span>,
  },
  { title: "Differs on", kind: "name minor", value: (row) => row.differing.join(", ") },
  { title: "Meaning", kind: "name faint minor", cell: (row) => row.meaning },
];

export function BrokerPage({ id }: { id: string }) {
  const settings = usePoll((signal) => read(id, signal), 15_000);
  return (
    <>
      <Heading title={`Broker ${id}`} above={["Overview", "#/"]} about="Settings; explicitly set values are bold" />
      <div class="card">
        <Loaded from={settings}>
          {(rows) => <Table label="Settings" rows={rows} columns={COLUMNS} name={(row) => row.key} filter />}
        </Loaded>
      </div>
    </>
  );
}
