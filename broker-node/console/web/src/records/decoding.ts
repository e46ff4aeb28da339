// How the keys and values of a topic are turned into text.
import { avroDecoder } from "../decode/avro.ts";
import { protobufDecoder } from "../decode/protobuf.ts";
import type { Decode } from "../decode/reader.ts";
import {
  type Headers,
  LOOKUPS,
  type Schema,
  type SchemaHeader,
  schemaHeaderOf,
  schemaIdOf,
  withHeader,
} from "../decode/registered.ts";
import { hex, readable } from "./bytes.ts";
import { type Format, fits, formatOf, guessFormat } from "./formats.ts";

export const PARTS = ["value", "key"] as const;
export type Part = (typeof PARTS)[number];

/** For each part: its schema, its Protobuf message, and its format. */
export const SETTING_NAMES = PARTS.flatMap((part) => [part, `${part}-message`, `${part}-format`]);
export type Settings = Record<string, string>;

/** A format takes precedence over a schema. With neither, the bytes decide. */
export interface Reading {
  format?: Format;
  schema?: Schema;
  /** Selects the registered schemas that were fetched for these keys or values. */
  subject?: string;
  header?: SchemaHeader;
}

/** The reading for the key or value of one record. */
export function readingFor(reading: Reading, part: Part, { headers }: { headers?: Headers }): Reading {
  const header = schemaHeaderOf(part, headers);
  return header ? { ...reading, header } : reading;
}

export type Decoding = Record<Part, Reading>;

export const whyOf = (thrown: unknown) => (thrown instanceof Error ? thrown.message : String(thrown));

/** Throws if the schema is invalid. */
export function parseSchema(part: Part, settings: Settings): Schema | undefined {
  const text = settings[part]?.trim();
  if (!text) return undefined;
  return /^[{["]/.test(text)
    ? { format: "Avro", decode: avroDecoder(text) }
    : { format: "Protobuf", decode: protobufDecoder(text, settings[`${part}-message`]?.trim() ?? "") };
}

export function decodingOf(settings: Settings, topic = ""): Decoding {
  const reading = (part: Part): Reading => {
    const format = formatOf(settings[`${part}-format`] ?? "");
    try {
      return { format, schema: parseSchema(part, settings) };
    } catch (thrown) {
      // Another version of the console stored it. The record view shows the cause.
      const decode = () => {
        throw thrown;
      };
      return { format, schema: { format: /^\s*[{["]/.test(settings[part] ?? "") ? "Avro" : "Protobuf", decode } };
    }
  };
  return {
    key: { ...reading("key"), subject: `${topic}-key` },
    value: { ...reading("value"), subject: `${topic}-value` },
  };
}

/** The registered schema that a header or the bytes name, or else the schema that a user pasted. */
export function schemaFor(
  bytes: Uint8Array,
  { subject = "", schema, header }: Reading,
  wholeSize = 0,
): Schema | undefined {
  const known = LOOKUPS.get(subject)?.schemas;
  const prefixed = known?.get(schemaIdOf(bytes));
  const named = header && known?.get(header.id);
  if (!header || !named) return prefixed ?? schema;
  const adapted = withHeader(named, header);
  // An application may have copied the headers of the record from which it derived this one.
  return prefixed && decoded(adapted.decode, bytes, wholeSize).why ? prefixed : adapted;
}

interface Decoded {
  json?: string;
  why?: string;
  ambiguity?: string;
}

export function decoded(decode: Decode, bytes: Uint8Array, wholeSize: number): Decoded {
  try {
    const notes: string[] = [];
    return { json: decode(bytes, bytes.length < wholeSize, (note) => notes.push(note)), ambiguity: notes[0] };
  } catch (thrown) {
    return { why: whyOf(thrown) };
  }
}

function isJson(text: string, cut: boolean): boolean {
  if (!/^\s*[{[]/.test(text)) return false;
  if (cut) return /^\s*(\{\s*"|\[\s*[[{"])/.test(text);
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** How a key or value is stored, whichever format is chosen to show it. */
export function storedFormat(
  bytes: Uint8Array,
  wholeSize: number,
  reading: Reading,
): { name: string; schema?: Schema } {
  const schema = schemaFor(bytes, reading, wholeSize);
  if (schema && decoded(schema.decode, bytes, wholeSize).json)
    return { name: schema.format === "JSON" ? "JSON Schema" : schema.format, schema };
  const cut = bytes.length < wholeSize;
  const text = readable(bytes, cut);
  if (text !== null) return { name: isJson(text, cut) ? "JSON" : "text" };
  return { name: "binary" };
}

/** The text that lists show and searches read. The label names a guessed format, or an ambiguity. */
export function textOf(bytes: Uint8Array, wholeSize: number, reading: Reading = {}): { text: string; label?: string } {
  const { format } = reading;
  const schema = schemaFor(bytes, reading, wholeSize);
  if (format) return fits(format, bytes) ? { text: format.print(bytes) } : { text: hex(bytes), label: "hex" };
  const { json, ambiguity } = schema ? decoded(schema.decode, bytes, wholeSize) : {};
  if (json && ambiguity) return { text: json, label: "ambiguous" };
  const text = json ?? readable(bytes, bytes.length < wholeSize);
  if (text !== null) return { text };
  const guess = guessFormat(bytes);
  return guess ? { text: guess.print(bytes), label: guess.name } : { text: hex(bytes), label: "hex" };
}
