// The dialog in which a user gives the schemas of a topic's keys and values.
import { useState } from "preact/hooks";
import { Failure } from "../core/api.ts";
import { onTopic, useMay } from "../core/permissions.ts";
import { refresh } from "../core/poll.ts";
import { useSession } from "../core/session.ts";
import { announce, Dialog } from "../ui/dialog.tsx";
import { Field, Lines, valuesOf } from "../ui/fields.tsx";
import { Problem } from "../ui/parts.tsx";
import { PARTS, parseSchema, SETTING_NAMES, type Settings, whyOf } from "./decoding.ts";
import { SCHEMA_TOPIC, share } from "./shared-schemas.ts";
import { useDecoding } from "./topic-decoding.tsx";

export function Schemas({ topic }: { topic: string }) {
  const [open, setOpen] = useState(false);
  return (
    <>
      <button type="button" onClick={() => setOpen(true)}>
        Schemas
      </button>
      {open && (
        <Dialog title="Protobuf and Avro schemas" close={() => setOpen(false)}>
          <SchemaForm topic={topic} close={() => setOpen(false)} />
        </Dialog>
      )}
    </>
  );
}

function checked(form: HTMLFormElement): Settings {
  const values = valuesOf(form);
  const schemas = Object.fromEntries(
    PARTS.flatMap((part) => [part, `${part}-message`]).map((name) => [name, values(name)]),
  );
  try {
    for (const part of PARTS) parseSchema(part, schemas);
  } catch (thrown) {
    throw new Failure("USAGE", whyOf(thrown), "paste the full text of .proto or .avsc files");
  }
  return schemas;
}

function SchemaForm({ topic, close }: { topic: string; close: () => void }) {
  const { settings, keep } = useDecoding();
  const { readOnly } = useSession();
  const [mayShare] = useMay(onTopic("WRITE", SCHEMA_TOPIC));
  const [failure, setFailure] = useState<Failure>();
  const [busy, setBusy] = useState(false);
  const save = async (form: HTMLFormElement, forAll: boolean) => {
    setBusy(true);
    try {
      const schemas = checked(form);
      if (forAll) {
        await share(
          topic,
          Object.fromEntries(Object.entries({ ...settings, ...schemas }).filter(([, value]) => value)),
        );
        announce(`The schemas and formats of ${topic} are shared`);
        refresh();
      }
      keep(forAll ? Object.fromEntries(SETTING_NAMES.map((name) => [name, ""])) : schemas);
      close();
    } catch (thrown) {
      setFailure(Failure.of(thrown));
    }
    setBusy(false);
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        if (!busy) void save(event.currentTarget, event.submitter?.getAttribute("name") === "share");
      }}
    >
      <div class="body">
        <SchemaFields settings={settings} />
        {failure && <Problem failure={failure} />}
      </div>
      <div class="foot">
        <button type="submit">Save in this browser</button>
        {mayShare && (
          <button type="submit" name="share" class="primary" aria-busy={busy} disabled={!!readOnly} title={readOnly}>
            Share with all users
          </button>
        )}
      </div>
    </form>
  );
}

const SchemaFields = ({ settings }: { settings: Settings }) => (
  <div class="fields">
    <p class="faint">
      Paste .proto or .avsc files, one after the other, including imports and older versions. Sharing stores them, and
      the chosen key and value formats, in the topic <code>{SCHEMA_TOPIC}</code>.
    </p>
    <Lines label="Schema of values" name="value" rows={8} defaultValue={settings.value} />
    <Lines label="Schema of keys" name="key" rows={2} defaultValue={settings.key} />
    {PARTS.map((part) => (
      <Field
        key={part}
        label={`Protobuf message of ${part}s`}
        name={`${part}-message`}
        placeholder="the first"
        defaultValue={settings[`${part}-message`]}
      />
    ))}
  </div>
);
