// The conditions of a search that only the browser can evaluate, because they apply to decoded keys and values.
import { fail } from "../decode/reader";
import type { FoundRecord } from "../protos";
import { fromBase64 } from "./bytes";
import { type Decoding, PARTS, type Reading, readingFor, schemaFor, textOf } from "./decoding";
import { FORMATS } from "./formats";

export type Match = (record: FoundRecord) => boolean;

/** Unicode's full case mappings, as in the broker's search of stored bytes. */
export const fold = (text: string) => text.replaceAll("İ", "I").toLowerCase().toUpperCase();

/** Whether the shown text of a key or value can differ from its stored bytes. */
export const isDecoded = (decoding: Decoding) =>
  PARTS.map((part) => decoding[part]).some(({ format, schema }) => (format ? format !== FORMATS.text : schema));

export function textMatch(text: string, decoding: Decoding): Match {
  const wanted = fold(text);
  const isIn = (base64?: string, reading: Reading = {}) => {
    if (!base64) return false;
    const bytes = fromBase64(base64);
    return (
      fold(FORMATS.text.print(bytes)).includes(wanted) ||
      (!!(reading.format ?? schemaFor(bytes, reading)) &&
        fold(textOf(bytes, bytes.length, reading).text).includes(wanted))
    );
  };
  return (record) =>
    isIn(record.key, readingFor(decoding.key, "key", record)) ||
    isIn(record.value, readingFor(decoding.value, "value", record)) ||
    record.headers.some(({ name, value }) => fold(name).includes(wanted) || isIn(value));
}

/** `12.50` and `12.5` are the same number. No digit is lost, as it would be in a double. */
const withoutTrailingZeros = (text: string) => (/^-?\d+\.\d+$/.test(text) ? text.replace(/\.?0*$/, "") : text);

/** Parses JSON with its numbers as strings; undefined for other text. */
function parseExactly(json: string): unknown {
  try {
    JSON.parse(json);
    return JSON.parse(
      json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) => (token[0] === '"' ? token : `"${token}"`)),
    );
  } catch {
    return undefined;
  }
}

/** The scalars at a dotted path. An array stands for each of its items, and a field's name may contain dots. */
function valuesAt(node: unknown, path: string): string[] {
  if (Array.isArray(node)) return node.flatMap((item) => valuesAt(item, path));
  if (typeof node !== "object" || node === null) return path || node === undefined ? [] : [String(node)];
  return Object.entries(node).flatMap(([name, child]) =>
    path === name || path.startsWith(`${name}.`) ? valuesAt(child, path.slice(name.length + 1)) : [],
  );
}

/** `PATH=VALUE` compares the whole field, and `PATH~TEXT` looks for a substring. Throws for other conditions. */
export function fieldMatch(condition: string, reading: Reading): Match {
  const [, path = "", operator, operand = ""] =
    /^\s*([^=~\s][^=~]*?)\s*([=~])\s*(.*?)\s*$/s.exec(condition) ??
    fail("the field condition has no field or operator");
  if (/[!<>]$/.test(path) || /^[=~]/.test(operand)) fail("the field condition has an unknown operator");
  const wanted = fold(operand.replace(/^"(.*)"$/s, "$1"));
  const accepts = (value: string) =>
    operator === "~"
      ? fold(value).includes(wanted)
      : withoutTrailingZeros(fold(value)) === withoutTrailingZeros(wanted);
  return ({ value, valueSize, headers }) =>
    !!value &&
    valuesAt(
      parseExactly(
        textOf(fromBase64(value), valueSize, { ...readingFor(reading, "value", { headers }), format: undefined }).text,
      ),
      path,
    ).some(accepts);
}
