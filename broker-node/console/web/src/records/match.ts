// The conditions of a search that only the browser can evaluate, because they apply to decoded keys and values.
import { fail } from "../decode/reader.ts";
import type { FoundRecord } from "../protos.d.ts";
import { fromBase64 } from "./bytes.ts";
import { type Decoding, PARTS, type Reading, readingFor, schemaFor, textOf } from "./decoding.ts";
import { documentOf, valuesAt } from "./fields.ts";
import { FORMATS } from "./formats.ts";

export type Match = (record: FoundRecord) => boolean;

/** Unicode's full case mappings, as in the broker's search of stored bytes. */
export const fold = (text: string) => text.replaceAll("İ", "I").toLowerCase().toUpperCase();

/** Whether the shown text of a key or value can differ from its stored bytes. */
export const isDecoded = (decoding: Decoding) =>
  PARTS.map((part) => decoding[part]).some(({ format, schema }) => (format ? format !== FORMATS.text : schema));

export function textMatch(text: string, decoding: Decoding): Match {
  const wanted = fold(text);
  const isIn = (base64?: string, reading: Reading = {}) => {
    if (base64 === undefined) return false;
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

const NUMBER = /^([+-]?\d+)(?:\.(\d+))?(?:e([+-]?\d{1,3}))?$/i;
const TIME = /^\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d[\d:.]*(Z|[+-]\d\d:\d\d)?)?$/;

/** The sign of the difference, exactly; NaN unless both are numbers. */
function compareNumbers(first: string, second: string): number {
  const [a, b] = [first, second].map((text) => {
    const [, whole, fraction = "", exponent = 0] = NUMBER.exec(text) ?? [];
    return whole ? { digits: BigInt(whole + fraction), power: Number(exponent) - fraction.length } : undefined;
  });
  if (!a || !b) return Number.NaN;
  const scaled = ({ digits, power }: typeof a) => digits * 10n ** BigInt(power - Math.min(a.power, b.power));
  return Math.sign(Number(scaled(a) - scaled(b)));
}

/** NaN unless the text is ISO 8601. A time without a zone is in UTC, like a date. */
function millisOf(text: string): number {
  const found = TIME.exec(text);
  return found ? Date.parse(text.replace(" ", "T") + (text.includes(":") && !found[1] ? "Z" : "")) : Number.NaN;
}

/** The operand decides how values are ordered. A value of another type gives NaN, which meets no comparison. */
function orderBy(operand: string): (value: string) => number {
  const [, quoted] = /^"(.*)"$/s.exec(operand) ?? [];
  if (quoted !== undefined) return (value) => Number(fold(value) > fold(quoted)) - Number(fold(value) < fold(quoted));
  if (NUMBER.test(operand)) return (value) => compareNumbers(value, operand);
  const millis = millisOf(operand);
  if (Number.isNaN(millis)) fail(`\`${operand}\` is not a number, an ISO 8601 time, or text in double quotes`);
  return (value) => millisOf(value) - millis;
}

function testOf(operator: string, operand: string): (value: string | null) => boolean {
  if (/^[<>]/.test(operator)) {
    const order = orderBy(operand);
    return (value) => {
      const sign = value === null ? Number.NaN : order(value);
      return (operator[0] === "<" ? sign < 0 : sign > 0) || (sign === 0 && operator.endsWith("="));
    };
  }
  const wanted = fold(operand.replace(/^"(.*)"$/s, "$1"));
  if (operator === "~") return (value) => fold(String(value)).includes(wanted);
  return (value) => (withoutTrailingZeros(fold(String(value))) === withoutTrailingZeros(wanted)) === (operator === "=");
}

function conditionOf(text: string): (document: unknown) => boolean {
  const [, path = "", operator = "", operand = ""] =
    /^\s*([^=~<>\s][^=~<>]*?)\s*([!<>]=|[=~<>])\s*(.*?)\s*$/s.exec(text) ??
    fail("the field condition has no field or operator");
  if (path.endsWith("!") || /^[=~]/.test(operand)) fail("the field condition has an unknown operator");
  const accepts = testOf(operator, operand);
  return (document) =>
    valuesAt(document, path).some(
      (value) => (value === null || typeof value !== "object") && accepts(value === null ? null : String(value)),
    );
}

/** An `and` outside quotes that another condition follows. In `title=war and peace`, it is a part of the text. */
const AND = /\s+and\s+(?=[^\s=~<>!"]+\s*[!=~<>])(?=(?:[^"]*"[^"]*")*[^"]*$)/i;

/** Conditions such as `total>=100 and city~lis`. Throws if one is invalid. */
export function fieldMatch(text: string, reading: Reading): Match {
  const conditions = text.split(AND).map(conditionOf);
  return (record) => {
    const document = documentOf(record, reading);
    return conditions.every((holds) => holds(document));
  };
}
