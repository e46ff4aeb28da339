// One subject: its versions, and what each version changed.
import { useMemo, useState } from "preact/hooks";
import { call } from "../core/api.ts";
import { usePoll } from "../core/poll.ts";
import { link } from "../core/route.ts";
import type { SchemaDefinition, SchemaVersion } from "../protos.d.ts";
import { Copy } from "../records/payload.tsx";
import { Segments } from "../ui/fields.tsx";
import { Badge, Card, Empty, Heading, Loaded } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";
import { listVersions } from "./calls.ts";
import { describeConfig, Register, SetCompatibility, SoftDelete } from "./changes.tsx";
import { diff, indented, referenceLines, TYPES } from "./text.ts";

const linkTo = ({ subject, version }: { subject: string; version: number }) =>
  link(["schemas", subject], { version: String(version) });

const COLUMNS: Column<SchemaVersion>[] = [
  { title: "Version", cell: (row) => <a href={linkTo(row)}>Version {row.version}</a> },
  { title: "Id", cell: (row) => row.id },
  { title: "Type", kind: "minor", cell: (row) => TYPES[row.schema?.type ?? ""] },
  {
    title: "References",
    kind: "name minor",
    cell: (row) =>
      row.schema?.references.map((each) => (
        <div key={each.name}>
          <a href={linkTo(each)}>{each.name}</a>
        </div>
      )),
  },
  { title: "State", cell: (row) => (row.deleted ? <Badge>deleted</Badge> : <Badge tone="good">active</Badge>) },
];

export function SubjectPage({ subject, version }: { subject: string; version?: string }) {
  const listed = usePoll((signal) => listVersions({ subject }, signal), 5000);
  const { data: config } = usePoll((signal) => call("SchemaService/GetSchemaConfig", { subject }, signal), 5000);
  const latest = listed.data?.findLast((each) => !each.deleted);
  const content = (versions: SchemaVersion[]) => {
    const shown = version ? versions.find((each) => String(each.version) === version) : (latest ?? versions.at(-1));
    const previous = shown && versions[versions.indexOf(shown) - 1];
    return (
      <>
        {shown ? (
          <Version key={`${shown.id}/${previous?.id}`} shown={shown} previous={previous} />
        ) : (
          <Empty title={`No version ${version}`}>Choose a version below.</Empty>
        )}
        <Card title="Versions">
          <Table label="Versions" rows={versions.toReversed()} columns={COLUMNS} name={(row) => `${row.version}`} />
        </Card>
      </>
    );
  };
  return (
    <>
      <Heading title={subject} above={["Schemas", link(["schemas"])]} about={config && describeConfig(config)}>
        {config && <SetCompatibility subject={subject} config={config} />}
        {latest && <SoftDelete subject={subject} version={0} />}
      </Heading>
      <Loaded from={listed}>{content}</Loaded>
    </>
  );
}

function Version({ shown, previous }: { shown: SchemaVersion; previous?: SchemaVersion }) {
  const read = async (signal: AbortSignal, from?: SchemaVersion) =>
    from && (await call("SchemaService/GetSchema", { id: from.id }, signal)).version?.schema;
  const texts = usePoll(
    (signal) => Promise.all([read(signal, shown), read(signal, previous)]),
    Number.POSITIVE_INFINITY,
  );
  const [view, setView] = useState("Schema");
  const actions = texts.data && (
    <>
      {!shown.deleted && <SoftDelete subject={shown.subject} version={shown.version} />}
      <Register subject={shown.subject} template={texts.data[0]} />
    </>
  );
  const views = ["Schema", `Changes since version ${previous?.version}`];
  return (
    <Card title={`Version ${shown.version}, id ${shown.id}`} actions={actions}>
      <Loaded from={texts}>
        {([schema, old]) =>
          schema && (
            <div class="body">
              <div class="actions">
                {old && <Segments label="View" options={views} value={view} choose={setView} />}
                <Copy label="Copy schema" text={() => indented(schema)} />
              </div>
              <section class="payload" aria-label="Schema text" tabIndex={0}>
                <pre>{old && view !== "Schema" ? <Changes before={old} after={schema} /> : indented(schema)}</pre>
              </section>
            </div>
          )
        }
      </Loaded>
    </Card>
  );
}

const linesOf = (schema: SchemaDefinition) =>
  referenceLines(schema)
    .map((line) => `reference ${line}`)
    .concat(indented(schema).split("\n"));

function Changes({ before, after }: { before: SchemaDefinition; after: SchemaDefinition }) {
  const lines = useMemo(() => diff(linesOf(before), linesOf(after)), [before, after]);
  return (
    <>
      {lines.map(([sign, text], index) => {
        const Tag = ({ "+": "ins", "-": "del", " ": "span" } as const)[sign];
        return <Tag key={index}>{`${sign} ${text}\n`}</Tag>;
      })}
    </>
  );
}
