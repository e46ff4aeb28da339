// The dialogs that change the schema registry.
import { call, Failure } from "../core/api.ts";
import { onCluster, onSubject } from "../core/permissions.ts";
import { go } from "../core/route.ts";
import type { SchemaConfigResponse, SchemaDefinition, SchemaReference } from "../protos.d.ts";
import { Change, type Plan } from "../ui/change.tsx";
import { Choice, Field, Lines, type Values } from "../ui/fields.tsx";
import { indented, referenceLines, TYPES } from "./text.ts";

const LEVELS = [...["BACKWARD", "FORWARD", "FULL"].flatMap((level) => [level, `${level}_TRANSITIVE`]), "NONE"];

function reference(line: string): SchemaReference {
  const [, name, subject, version = "-1"] = /^([^=]+)=(.+?)(?::(\d+))?$/.exec(line.trim()) ?? [];
  if (name && subject) return { name, subject, version: Number(version) };
  throw new Failure("USAGE", `the reference "${line}" lacks a name or a subject`, "write `NAME=SUBJECT:VERSION`");
}

export function Register({ subject, template }: { subject?: string; template?: SchemaDefinition }) {
  const plan = async (values: Values): Promise<Plan> => {
    const references = (values("references").match(/.*\S.*/g) ?? []).map(reference);
    const request = {
      subject: subject ?? values("subject").trim(),
      schema: { type: values("type"), text: values("text"), references },
    };
    const { problems } = await call("SchemaService/CheckSchema", request);
    if (problems.length)
      return { shown: <p>The schema is incompatible with {request.subject}.</p>, warnings: problems };
    const apply = async () => {
      const { version, id } = await call("SchemaService/RegisterSchema", request);
      go(["schemas", request.subject], { version: String(version) });
      return `The schema is version ${version} of ${request.subject}, with id ${id}`;
    };
    return { shown: <p>The schema is valid, and compatible with {request.subject}.</p>, apply };
  };
  return (
    <Change needs={[onSubject("WRITE", subject)]} label="Register schema" kind="primary" plan={plan}>
      {!subject && <Field label="Subject" name="subject" required hint="TOPIC-value or TOPIC-key" />}
      <Choice label="Type" name="type" options={TYPES} initial={template?.type} />
      <Lines label="Schema" name="text" rows={14} required defaultValue={template && indented(template)} />
      <Lines
        label="References"
        name="references"
        rows={2}
        placeholder="NAME=SUBJECT:VERSION, one on each line"
        defaultValue={template && referenceLines(template).join("\n")}
      />
    </Change>
  );
}

export const describeConfig = ({ effectiveCompatibility, effectiveMode }: SchemaConfigResponse) =>
  `compatibility ${effectiveCompatibility}, mode ${effectiveMode}`;

/** The empty subject has the global level. */
export function SetCompatibility({ subject, config }: { subject: string; config: SchemaConfigResponse }) {
  const apply = async (values: Values) => {
    const changed = await call("SchemaService/AlterSchemaConfig", { subject, compatibility: values("level") });
    return `The compatibility level is ${changed.effectiveCompatibility}`;
  };
  return (
    <Change
      needs={[subject ? onSubject("ALTER_CONFIGS", subject) : onCluster("ALTER")]}
      label="Set compatibility"
      apply={apply}
    >
      <Choice
        label="Level"
        name="level"
        options={{
          "": subject ? "global level" : "default",
          ...Object.fromEntries(LEVELS.map((each) => [each, each])),
        }}
        initial={config.compatibility}
        hint="BACKWARD: new consumers read old records. FORWARD: old consumers read new records. FULL: both."
      />
    </Change>
  );
}

/** Version 0 means the whole subject. */
export function SoftDelete({ subject, version }: { subject: string; version: number }) {
  const what = version ? `version ${version} of ${subject}` : `all versions and the settings of ${subject}`;
  const apply = async () => {
    await call("SchemaService/DeleteSchemas", { subject, version });
    return `Deleted ${what}`;
  };
  return (
    <Change
      needs={[onSubject("DELETE", subject)]}
      label={version ? "Delete version" : "Delete subject"}
      kind="danger"
      apply={apply}
    >
      <p>
        This deletes {what}. Existing records stay readable, but new schemas are not checked against deleted versions.
      </p>
    </Change>
  );
}
