import { allPages, call } from "../core/api.ts";
import { count, exactSize, size } from "../core/format.ts";
import { usePoll } from "../core/poll.ts";
import type { UserQuota } from "../protos.d.ts";
import { Change } from "../ui/change.tsx";
import { Field, type Values } from "../ui/fields.tsx";
import { Card, Empty, Loaded } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";
import { NameField } from "./names.tsx";

const NO_LIMIT = <span class="faint">no limit</span>;

const rate = (title: string, of: "produceBytesPerSecond" | "fetchBytesPerSecond"): Column<UserQuota> => ({
  title,
  kind: "number",
  value: (quota) => Number(quota[of]) || Number.MAX_VALUE,
  cell: (quota) => (quota[of] === "0" ? NO_LIMIT : `${size(quota[of])}/s`),
});

const entity = (user: string, clientId = "") => (clientId ? `${user} client-id=${clientId}`.trimStart() : user);
const userOf = (quota: UserQuota) => quota.client?.user ?? quota.user;
const nameOf = (quota: UserQuota) => entity(userOf(quota), quota.client?.clientId);

const COLUMNS: Column<UserQuota>[] = [
  { title: "User", kind: "name", value: (quota) => (quota.user === "*" ? "* (default)" : nameOf(quota)) },
  rate("Produce", "produceBytesPerSecond"),
  rate("Consume", "fetchBytesPerSecond"),
  {
    title: "Connections",
    kind: "number minor",
    cell: ({ connections }) => (connections ? count(connections) : NO_LIMIT),
  },
];
const CHANGES: Column<UserQuota> = { title: "Changes", kind: "controls", cell: (quota) => <SetQuota quota={quota} /> };

export function Quotas({ readOnly }: { readOnly: boolean }) {
  const quotas = usePoll(
    (signal) =>
      allPages((page) =>
        call("AccessService/ListQuotas", { page, withClients: true }, signal).then((got) => [got.quotas, got.nextPage]),
      ),
    10_000,
  );
  if (readOnly && quotas.failure?.reason === "FORBIDDEN") return null;
  return (
    <Card title="Quotas" actions={!readOnly && <SetQuota />}>
      <Loaded from={quotas}>
        {(rows) => (
          <Table
            label="Quotas"
            rows={rows}
            columns={readOnly ? COLUMNS : [...COLUMNS, CHANGES]}
            name={nameOf}
            filter={rows.length > 10}
            pageSize={10}
            empty={<Empty title="No quotas yet">A quota limits a user's traffic and connections.</Empty>}
          />
        )}
      </Loaded>
    </Card>
  );
}

function SetQuota({ quota }: { quota?: UserQuota }) {
  const apply = async (values: Values) => {
    const user = quota ? userOf(quota) : values("user");
    const clientId = quota ? (quota.client?.clientId ?? "") : values("clientId");
    const [produce, consume, connections] = ["produce", "consume", "connections"].map((name) => values(name).trim());
    await call("ConsoleService/SetLimits", { user, clientId, produce, consume, connections });
    return `Quota of ${entity(user, clientId)} ${produce || consume || connections ? "set" : "removed"}`;
  };
  const typed = (bytes = "0") => (bytes === "0" ? "" : exactSize(bytes));
  return (
    <Change label={quota ? "Change" : "Set quota"} title={quota && `Change quota of ${nameOf(quota)}`} apply={apply}>
      {!quota && <NameField label="User" name="user" hint="* for each user without a quota" />}
      {!quota && <Field label="Client id" name="clientId" placeholder="all clients" hint="* for each client id" />}
      <Field
        label="Connections"
        name="connections"
        type="number"
        min={1}
        placeholder="no limit"
        defaultValue={quota?.connections || ""}
      />
      <Field
        label="Produce per second"
        name="produce"
        placeholder="no limit"
        hint="such as 5MiB"
        defaultValue={typed(quota?.produceBytesPerSecond)}
      />
      <Field
        label="Consume per second"
        name="consume"
        placeholder="no limit"
        hint="such as 20MiB"
        defaultValue={typed(quota?.fetchBytesPerSecond)}
      />
      <p class="faint">
        Each broker applies the limits separately. They replace the user's quota; leave all empty to remove it.
      </p>
    </Change>
  );
}
