// JSON that rejects what JSON.stringify and JSON.parse would change silently.
import { randomUUID } from 'node:crypto';
import { isRecord, typeOf } from './checks.ts';

/** From here on, JSON.stringify writes an exponent, so that no reader takes the number for an exact integer. */
const EXPONENT_FROM = 1e21;
const MAY_NOT_FIT = /\d{16}|\d[eE]\+?\d{3}/;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(\.\d+)?([eE][+-]?\d+)?/g;
const BIGINTS = 'use Serdes.json({ bigints: true })';

export function stringifyJson(root: unknown, bigints: boolean): string {
  // A bigint travels through JSON.stringify as a string with a prefix that the data cannot contain.
  let marker: string | undefined;
  let isRoot = true;
  const text = JSON.stringify(root, function (this: Record<string, unknown>, name, value: unknown) {
    const mayBeOmitted = !isRoot && !Array.isArray(this);
    const where = isRoot ? 'the value' : `"${name}"`;
    isRoot = false;
    if (typeof value === 'bigint' && bigints) return (marker ??= randomUUID()) + value;
    const problem = value === undefined && mayBeOmitted ? undefined : problemOf(this[name], value);
    if (problem) throw new TypeError(`JSON cannot hold ${where}: it is ${problem}`);
    return value;
  });
  return marker ? text.replace(new RegExp(`"${marker}(-?\\d+)"`, 'g'), '$1') : text;
}

/** `value` is the result of the original's `toJSON`, if it has one. */
function problemOf(original: unknown, value: unknown): string | undefined {
  if (original instanceof Date && value === null) return 'an invalid Date';
  if (ArrayBuffer.isView(original)) return `of type ${typeOf(original)}; encode it as a string`;
  if (typeof value === 'bigint') return `a bigint; ${BIGINTS}`;
  if (typeof value === 'number') {
    if (!Number.isFinite(value)) return String(value);
    const isRounded = Math.abs(value) > Number.MAX_SAFE_INTEGER && Math.abs(value) < EXPONENT_FROM;
    return isRounded ? `an integer beyond 2^53, which may be rounded; pass a bigint, and ${BIGINTS}` : undefined;
  }
  const fits = value === null || typeof value === 'string' || typeof value === 'boolean';
  if (fits || Array.isArray(value) || isRecord(value)) return undefined;
  return `of type ${typeOf(value)}; convert it to an array, a plain object or a string`;
}

export function parseJson(text: string, bigints: boolean): unknown {
  const parsed: unknown = JSON.parse(text);
  if (!MAY_NOT_FIT.test(text)) return parsed;
  const marker = randomUUID();
  const marked = text.replace(STRING_OR_NUMBER, (token, fraction?: string, exponent?: string) => {
    if (token.startsWith('"') || Number.isSafeInteger(Number(token))) return token;
    if (fraction || exponent) {
      if (Number.isFinite(Number(token))) return token;
      throw new RangeError(`the number ${token} is too large for JavaScript`);
    }
    if (!bigints) throw new RangeError(`the integer ${token} is beyond 2^53, and may be rounded; ${BIGINTS}`);
    return `"${marker}${token}"`;
  });
  if (marked === text) return parsed;
  return JSON.parse(marked, (_, value: unknown) =>
    typeof value === 'string' && value.startsWith(marker) ? BigInt(value.slice(marker.length)) : value,
  );
}
