// The schemas of a topic's keys and values. The browser keeps them and decodes; no broker sees them.
import { useState } from "preact/hooks";
import { Failure } from "../core/api";
import { avroDecoder } from "../decode/avro";
import { protobufDecoder } from "../decode/protobuf";
import type { Decode } from "../decode/reader";
import { Dialog } from "../ui/dialog";
import { Field, Lines, type Values, valuesOf } from "../ui/fields";
import { Problem } from "../ui/parts";

export interface Schema {
  format: "Avro" | "Protobuf";
  decode: Decode;
}

const PARTS = ["value", "key"] as const;
type Part = (typeof PARTS)[number];

const itemOf = (topic: string, field: string) => `thalweg.schema/${topic}/${field}`;
const stored =
  (topic: string): Values =>
  (field) =>
    localStorage.getItem(itemOf(topic, field)) ?? "";
const parsed = new Map<string, Schema | undefined>();

export const whyOf = (thrown: unknown) => (thrown instanceof Error ? thrown.message : String(thrown));

function parse(part: Part, values: Values): Schema | undefined {
  const text = values(part).trim();
  if (!text) return undefined;
  return /^[{["]/.test(text)
    ? { format: "Avro", decode: avroDecoder(text) }
    : { format: "Protobuf", decode: protobufDecoder(text, values(`${part}-message`).trim()) };
}

export function schemaOf(topic: string, part: Part): Schema | undefined {
  const item = itemOf(topic, part);
  try {
    if (!parsed.has(item)) parsed.set(item, parse(part, stored(topic)));
  } catch {
    // Another build took it. The dialog tells what is wrong.
    parsed.set(item, undefined);
  }
  return parsed.get(item);
}

function store(topic: string, values: Values) {
  for (const part of PARTS) parse(part, values);
  parsed.clear();
  for (const field of PARTS.flatMap((part) => [part, `${part}-message`])) {
    if (values(field)) localStorage.setItem(itemOf(topic, field), values(field));
    else localStorage.removeItem(itemOf(topic, field));
  }
}

export function Schemas({ topic, changed }: { topic: string; changed: () => void }) {
  const [open, setOpen] = useState(false);
  const [failure, setFailure] = useState<Failure>();
  const close = () => {
    setOpen(false);
    setFailure(undefined);
  };
  const save = (event: Event & { currentTarget: HTMLFormElement }) => {
    event.preventDefault();
    try {
      store(topic, valuesOf(event.currentTarget));
      close();
      changed();
    } catch (thrown) {
      setFailure(new Failure("USAGE", whyOf(thrown), "paste the full text of .proto or .avsc files"));
    }
  };
  return (
    <>
      <button type="button" onClick={() => setOpen(true)}>
        Schemas
      </button>
      {open && (
        <Dialog title="Protobuf and Avro schemas" close={close}>
          <form onSubmit={save}>
            <div class="body">
              <SchemaFields values={stored(topic)} />
              {failure && <Problem failure={failure} />}
            </div>
            <div class="foot">
              <button type="submit" class="primary">
                Save
              </button>
            </div>
          </form>
        </Dialog>
      )}
    </>
  );
}

const SchemaFields = ({ values }: { values: Values }) => (
  <div class="fields">
    <p class="faint">
      Paste .proto or .avsc files, one after the other: imports and older versions too. This browser keeps them.
    </p>
    <Lines label="Schema of values" name="value" rows={8} defaultValue={values("value")} />
    <Lines label="Schema of keys" name="key" rows={2} defaultValue={values("key")} />
    {PARTS.map((part) => (
      <Field
        key={part}
        label={`Protobuf message of ${part}s`}
        name={`${part}-message`}
        placeholder="the first"
        defaultValue={values(`${part}-message`)}
      />
    ))}
  </div>
);
