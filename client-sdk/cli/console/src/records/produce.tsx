import { call, Failure } from "../core/api";
import { link } from "../core/route";
import { Change } from "../ui/change";
import { Choice, Field, Lines, type Values } from "../ui/fields";
import { encoded, toBase64 } from "./bytes";
import { FORMAT_NAMES, FORMATS, formatOf } from "./formats";
import { useDecoding } from "./topic-decoding";

export const PRODUCED = "thalweg-produced";

function bytesOf(values: Values, name: string): string {
  const format = formatOf(values(`${name}-as`)) ?? FORMATS.text;
  const bytes = format.parse(values(name));
  if (!bytes) throw new Failure("USAGE", `the ${name} is not in the format ${format.name}`, `write ${format.syntax}`);
  return toBase64(bytes);
}

function header(line: string) {
  const at = line.indexOf("=");
  if (at < 1)
    throw new Failure("USAGE", `the header "${line}" lacks a name or a value`, "write `name=value`, one on each line");
  return { name: line.slice(0, at), value: encoded(line.slice(at + 1)) };
}

export function ProduceRecord({ topic }: { topic: string }) {
  const { settings } = useDecoding();
  const apply = async (values: Values) => {
    const { partition, offset } = await call("ConsoleService/ProduceRecord", {
      topic,
      partition: values("partition") ? Number(values("partition")) : undefined,
      key: values("key") ? bytesOf(values, "key") : undefined,
      value: values("value-as") === "none" ? undefined : bytesOf(values, "value"),
      headers: values("headers")
        .split("\n")
        .filter((line) => line.trim())
        .map(header),
    });
    dispatchEvent(new Event(PRODUCED));
    return (
      <>
        Stored in{" "}
        <a href={link(["topics", topic, "records", partition, offset])}>
          partition {partition} at offset {offset}
        </a>
      </>
    );
  };
  return (
    <Change label="Produce record" kind="primary" apply={apply}>
      <Field label="Key" name="key" placeholder="none" />
      <Choice label="Key format" name="key-as" options={FORMAT_NAMES} initial={settings["key-format"]} />
      <Lines label="Value" name="value" rows={6} />
      <Choice
        label="Value format"
        name="value-as"
        options={{ ...FORMAT_NAMES, none: "absent (null)" }}
        initial={settings["value-format"]}
      />
      <Field label="Partition" name="partition" type="number" min={0} placeholder="by the key" />
      <Lines label="Headers" name="headers" rows={2} placeholder="name=value, one on each line" />
    </Change>
  );
}
