// Keys and values in the registry's format: a zero, a schema id of four bytes, and the data.
import type { GetSchemaResponse } from "../protos.d.ts";
import { fromBase64, hex, utf8 } from "../records/bytes.ts";
import { registeredAvro } from "./avro.ts";
import { registeredProtobuf } from "./protobuf.ts";
import { type Decode, fail, viewOf } from "./reader.ts";

export interface Schema {
  format: "Avro" | "Protobuf" | "JSON";
  decode: Decode;
  /** Present if the schema is from the registry. */
  id?: number;
}

const HEADER_BYTES = 5;
const GUID_BYTES = 17;

export type Headers = { name: string; value: string }[];

/** A record header that names the schema, instead of the data's first bytes. */
export interface SchemaHeader {
  /** An id or a GUID. */
  id: number | string;
  messageIndexes: Uint8Array;
}

export function schemaHeaderOf(part: string, headers: Headers = []): SchemaHeader | undefined {
  const header = headers.findLast(({ name }) => name === `__${part}_schema_id`);
  if (!header?.value) return undefined;
  const bytes = fromBase64(header.value);
  if (schemaIdOf(bytes)) return { id: schemaIdOf(bytes), messageIndexes: bytes.subarray(HEADER_BYTES) };
  if (bytes.length < GUID_BYTES || bytes[0] !== 1) return undefined;
  const digits = hex(bytes.subarray(1, GUID_BYTES)).replaceAll(" ", "");
  return { id: digits.replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-"), messageIndexes: bytes.subarray(GUID_BYTES) };
}

/** Adapts a registered schema to data without a prefix. */
export function withHeader(schema: Schema, { messageIndexes }: SchemaHeader): Schema {
  const decode: Decode = (bytes, cut, ambiguous) => {
    const framed = new Uint8Array(HEADER_BYTES + messageIndexes.length + bytes.length);
    framed.set(messageIndexes, HEADER_BYTES);
    framed.set(bytes, framed.length - bytes.length);
    return schema.decode(framed, cut, ambiguous);
  };
  return { ...schema, decode };
}

/** Zero if the bytes carry no id. */
export const schemaIdOf = (bytes: Uint8Array) =>
  bytes.length >= HEADER_BYTES && bytes[0] === 0 ? Math.max(0, viewOf(bytes).getInt32(1)) : 0;

const json: Decode = (bytes, cut) => {
  const text = utf8(bytes, cut) ?? fail("the data is not UTF-8");
  if (!cut) JSON.parse(text);
  return text;
};

/** Parses on first use, so that the record view reports a schema that the console cannot parse. */
export function registeredSchema(id: number, { version, dependencies, mixedWriters }: GetSchemaResponse): Schema {
  const { type, text } = version?.schema ?? fail("the response has no schema");
  const imports = dependencies.map(({ schema }) => schema?.text ?? "");
  const format = type === "AVRO" ? "Avro" : type === "JSON" ? "JSON" : "Protobuf";
  let parsed: Decode | undefined;
  const decode: Decode = (bytes, cut, ambiguous) => {
    parsed ??= { Avro: registeredAvro, Protobuf: registeredProtobuf, JSON: () => json }[format](
      text,
      imports,
      mixedWriters,
    );
    return parsed(bytes.subarray(HEADER_BYTES), cut, ambiguous);
  };
  return { id, format, decode };
}

/** The topic of `TOPIC-key`, `TOPIC-value` or `TOPIC-RECORD`. Other subjects are shared, and have none. */
export function topicOf(subject: string, schemaText: string): string | undefined {
  const [, topic, suffix = ""] = /^(.+)-([^-]+)$/.exec(subject) ?? [];
  const isRecord = recordNames(schemaText).some((name) => suffix === name || suffix.endsWith(`.${name}`));
  return suffix === "key" || suffix === "value" || isRecord ? topic : undefined;
}

function recordNames(schemaText: string): string[] {
  try {
    const { name, title } = JSON.parse(schemaText);
    return [name, title].filter(Boolean);
  } catch {
    return [...schemaText.matchAll(/\bmessage\s+(\w+)/g)].map(([, name = ""]) => name);
  }
}

/** What the page knows about the ids in one topic's keys, or in its values. */
export interface Lookups {
  /** By id or GUID. */
  schemas: Map<number | string, Schema>;
  /** The ids without a schema. The text is the cause, or empty if the id does not exist. */
  misses: Map<number | string, string>;
  /** The ids of the subject's versions. */
  ownIds?: Promise<number[]>;
  /** Why the registry is unavailable. */
  outage?: string;
  /** When the three fields above are reset. */
  expiresMillis: number;
}

/** By subject, such as `orders-value`. */
export const LOOKUPS = new Map<string, Lookups>();
