// The subjects of the schema registry.
import { call } from "../core/api.ts";
import { plural } from "../core/format.ts";
import { usePoll } from "../core/poll.ts";
import { link } from "../core/route.ts";
import type { SubjectSummary } from "../protos.d.ts";
import { Empty, Heading, Loaded, Name } from "../ui/parts.tsx";
import { type Column, Table } from "../ui/table.tsx";
import { listSubjects } from "./calls.ts";
import { describeConfig, Register, SetCompatibility } from "./changes.tsx";
import { TYPES } from "./text.ts";

const COLUMNS: Column<SubjectSummary>[] = [
  {
    title: "Subject",
    kind: "name",
    value: (row) => row.subject,
    cell: (row) => (
      <a href={link(["schemas", row.subject])}>
        <Name text={row.subject} />
      </a>
    ),
  },
  { title: "Type", value: (row) => TYPES[row.type] ?? "deleted" },
  { title: "Compatibility", kind: "minor", value: (row) => row.compatibility || "global" },
  { title: "Versions", kind: "number", value: (row) => row.versions },
  { title: "Latest id", kind: "number minor", value: (row) => row.latestId, cell: (row) => row.latestId || "–" },
];

export function SubjectsPage() {
  const listed = usePoll(listSubjects, 15_000);
  const { data: config } = usePoll((signal) => call("SchemaService/GetSchemaConfig", {}, signal), 15_000);
  const about = listed.data && config && `${plural(listed.data.length, "subject")}; global ${describeConfig(config)}`;
  return (
    <>
      <Heading title="Schemas" about={about}>
        {config && <SetCompatibility subject="" config={config} />}
        <Register />
      </Heading>
      <div class="card">
        <Loaded from={listed}>
          {(subjects) => (
            <Table
              label="Subjects"
              rows={subjects}
              columns={COLUMNS}
              name={(row) => row.subject}
              filter
              empty={
                <Empty title="No schemas">
                  A serializer registers its schema with its first record. You can also register one here.
                </Empty>
              }
            />
          )}
        </Loaded>
      </div>
    </>
  );
}
