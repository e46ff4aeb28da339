// Whole records, and the ways in which they leave the page.
import { Failure } from "../core/api.ts";
import type { FoundRecord } from "../protos.d.ts";
import type { Topic } from "../topics/topic.ts";
import { fromBase64, sizeOf, utf8 } from "./bytes.ts";
import { scan } from "./scan.ts";
import { range, Search } from "./search.ts";

/** Whether only a beginning of its key, value or headers is here. */
export const isCut = (record: FoundRecord) =>
  sizeOf(record.key) < record.keySize ||
  sizeOf(record.value) < record.valueSize ||
  record.headers.length < record.headerCount;

/** A large value comes in pieces, so that the broker never holds much for a browser. */
export async function readRecord(
  topic: Topic,
  partition: number,
  offset: number,
  signal: AbortSignal,
): Promise<FoundRecord> {
  const piece = async (valueFrom: number) => {
    const search = new Search([range(partition, offset, offset + 1)], false, (step) =>
      scan(topic, { ...step, valueFrom }, signal),
    );
    while (await search.step(1, signal));
    const [record] = search.first(1);
    if (record) return record;
    throw new Failure(
      "RECORD_NOT_FOUND",
      search.notes()[0] ?? `offset ${offset} holds no record: it is a gap in the offsets`,
      "look at the records around it",
    );
  };
  const record = await piece(0);
  if (record.value === undefined) return record;
  let value = atob(record.value);
  while (value.length < record.valueSize) value += atob((await piece(value.length)).value ?? "");
  return { ...record, value: btoa(value) };
}

export const completed = async (topic: Topic, record: FoundRecord, signal: AbortSignal) =>
  isCut(record) ? readRecord(topic, record.partition, Number(record.offset), signal) : record;

function fields(name: string, base64?: string) {
  if (base64 === undefined) return { [name]: null };
  const bytes = fromBase64(base64);
  const text = utf8(bytes);
  return text === null ? { [name]: new TextDecoder().decode(bytes), [`${name}Base64`]: base64 } : { [name]: text };
}

/** As `thalweg consume --output json` writes it. */
export const jsonLine = (topic: Topic, record: FoundRecord) =>
  JSON.stringify({
    topic: topic.name,
    partition: record.partition,
    offset: Number(record.offset),
    timestamp: Number(record.createMillis),
    ...fields("key", record.key),
    ...fields("value", record.value),
    headers: record.headers.map(({ name, value }) => ({ name, ...fields("value", value) })),
    ...(isCut(record) && { cut: true }),
  });

export function save(name: string, parts: BlobPart[]) {
  const href = URL.createObjectURL(new Blob(parts, { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

export async function copy(text: string) {
  if (isSecureContext) return navigator.clipboard.writeText(text);
  // A page from another machine without TLS has only the old way.
  const fill = (event: ClipboardEvent) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", fill);
  const copied = document.execCommand("copy");
  document.removeEventListener("copy", fill);
  if (!copied) throw new Error("the browser denied clipboard access");
}
