// Redelivers or discards dead letters. The broker makes the plan as `thalweg dead-letter` does.
import { call } from "../core/api.ts";
import { count, plural, sum } from "../core/format.ts";
import { onGroup, onTopic } from "../core/permissions.ts";
import type { Query } from "../core/route.ts";
import type { LetterOutcome, LetterRow, LetterSource } from "../protos.d.ts";
import { Change, type Plan } from "../ui/change.tsx";
import { Field, type Values } from "../ui/fields.tsx";
import { type Column, Table } from "../ui/table.tsx";

const SHOWN_REJECTIONS = 5;

const SOURCES: Column<LetterSource>[] = [
  { title: "Topic", kind: "name", value: (source) => source.topic },
  { title: "Group", kind: "name", value: (source) => source.group },
  { title: "Letters", kind: "number", cell: (source) => count(source.letters) },
];

const lettersOf = ({ sources }: LetterOutcome) =>
  plural(
    sum(sources, (source) => source.letters),
    "dead letter",
  );

function warningsOf({ rejections, rejected }: LetterOutcome): string[] {
  const shown = rejections
    .slice(0, SHOWN_REJECTIONS)
    .map(({ id, message, remedy }) => `${id} cannot be redelivered: ${message}; ${remedy}`);
  const more = Number(rejected) - shown.length;
  return more > 0 ? [...shown, `${count(more)} more cannot be redelivered`] : shown;
}

interface Props {
  topic: string;
  query: Query;
  /** Empty for all pending letters that match the query. */
  selected: LetterRow[];
  /** The topics from which the shown letters came. The empty name means any topic. */
  sources: string[];
  discard?: boolean;
}

export function ResolveLetters({ topic, query: { group, error }, selected, sources, discard = false }: Props) {
  const done = discard ? "discarded" : "redelivered";
  const plan = async (values: Values): Promise<Plan> => {
    const letters = selected.map(({ partition, offset }) => ({ partition, offset }));
    const order = { topic, discard, letters, group, error, to: values("to").trim() };
    const planned = await call("ConsoleService/PlanLetters", order);
    const apply = async () => {
      const outcome = await call("ConsoleService/ResolveLetters", { ...order, ends: planned.ends });
      return [`${lettersOf(outcome)} ${done}`, ...warningsOf(outcome).slice(0, 1)].join("; ");
    };
    return {
      shown: (
        <>
          <p>
            <b>{lettersOf(planned)}</b> will be {done}.
          </p>
          <Table
            label="Plan"
            rows={planned.sources}
            columns={SOURCES}
            name={(row) => `${row.topic}/${row.group}`}
            pageSize={8}
          />
        </>
      ),
      warnings: warningsOf(planned),
      apply: planned.sources.length ? apply : undefined,
    };
  };
  const scope = selected.length ? `${selected.length} selected` : group || error ? "all matching" : "all";
  return discard ? (
    <Change needs={[onGroup("READ", `${topic}.resolved`)]} label={`Discard ${scope}`} kind="danger" plan={plan}>
      <p>This marks the letters as resolved without sending them. They remain in the topic until retention ends.</p>
    </Change>
  ) : (
    <Change
      needs={[onGroup("READ", `${topic}.resolved`), sources.map((source) => onTopic("WRITE", source))]}
      label={`Redeliver ${scope}`}
      kind="primary"
      plan={plan}
    >
      <p>Each record is compared with its original and sent to its partition again, only for the group that failed.</p>
      <div class="wide">
        <Field
          label="Skip the comparison for this topic"
          name="to"
          placeholder="none"
          hint="As --to TOPIC: selects only letters from this topic and sends their own content. Use it if retention has deleted the originals."
        />
      </div>
    </Change>
  );
}
