// The fields of a JSON, Avro or Protobuf value, for conditions and columns.
import type { FoundRecord } from "../protos.d.ts";
import { fromBase64 } from "./bytes.ts";
import { type Reading, readingFor, textOf } from "./decoding.ts";

/** Parses JSON with its numbers as strings; undefined for other text. */
export function parseExactly(json: string): unknown {
  try {
    JSON.parse(json);
    return JSON.parse(
      json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) => (token[0] === '"' ? token : `"${token}"`)),
    );
  } catch {
    return undefined;
  }
}

/** Undefined if the value is not a document. A Protobuf message with only default values is empty. */
export const documentOf = ({ value, valueSize, headers }: FoundRecord, reading: Reading): unknown =>
  value !== undefined
    ? parseExactly(
        textOf(fromBase64(value), valueSize, { ...readingFor(reading, "value", { headers }), format: undefined }).text,
      )
    : undefined;

/** The values at a dotted path. An array stands for each of its items, and a field's name may contain dots. */
export function valuesAt(node: unknown, path: string): unknown[] {
  if (Array.isArray(node)) return node.flatMap((item) => valuesAt(item, path));
  if (!path) return node === undefined ? [] : [node];
  if (typeof node !== "object" || node === null) return [];
  return Object.entries(node).flatMap(([name, child]) =>
    path === name || path.startsWith(`${name}.`) ? valuesAt(child, path.slice(name.length + 1)) : [],
  );
}

/** Numbers are strings by now, so an object is shown without quotes. */
function shown(node: unknown): string {
  if (Array.isArray(node)) return `[${node.map(shown).join(", ")}]`;
  if (typeof node !== "object" || node === null) return String(node);
  return `{${Object.entries(node)
    .map(([name, child]) => `${name}: ${shown(child)}`)
    .join(", ")}}`;
}

/** Undefined if the document lacks the field. */
export function fieldText(document: unknown, path: string): string | undefined {
  const values = valuesAt(document, path);
  return values.length ? values.map(shown).join(", ") : undefined;
}

/** The document on one line, with every digit of its numbers; undefined for other text. */
export function jsonOf(text: string): string | undefined {
  try {
    JSON.parse(text);
    return text.replace(/[\r\n]\s*/g, "").trim();
  } catch {
    return undefined;
  }
}

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"(\s*:)?|-?\d[\d.eE+-]*/g;

/** Like `valuesAt`, but a path through an array gives an array. */
function pick(node: unknown, path: string): unknown {
  if (!path) return node;
  if (Array.isArray(node)) return valuesAt(node, path);
  if (typeof node !== "object" || node === null) return undefined;
  return Object.entries(node)
    .filter(([name]) => path === name || path.startsWith(`${name}.`))
    .map(([name, child]) => pick(child, path.slice(name.length + 1)))
    .find((found) => found !== undefined);
}

/** The JSON of each field of a document; undefined for one that it lacks. */
export function fieldJson(json: string, paths: string[]): (string | undefined)[] {
  // While they are parsed, strings and numbers are strings whose first letter tells their type.
  const document = JSON.parse(
    json.replace(STRING_OR_NUMBER, (token, isName) => {
      if (isName) return token;
      return token[0] === '"' ? `"s${token.slice(1)}` : `"n${token}"`;
    }),
  );
  return paths.map((path) =>
    JSON.stringify(pick(document, path))?.replace(STRING_OR_NUMBER, (token, isName) => {
      if (isName) return token;
      return token[1] === "s" ? `"${token.slice(2)}` : token.slice(2, -1);
    }),
  );
}

/** The paths in a list such as `total, customer.city`. */
export const pathsOf = (list = "") => [...new Set(list.split(",").map((path) => path.trim()))].filter(Boolean);
