// JSON that rejects what JSON.stringify and JSON.parse would change silently.
import { randomUUID } from 'node:crypto';
import { isRecord, typeOf } from './checks.ts';

/** From here on, JSON.stringify writes an exponent, so that no reader takes the number for an exact integer. */
const EXPONENT_FROM = 1e21;
const MAY_NOT_FIT = /[\d.]{16}|\d[eE][+-]?\d{3}/;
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

export function parseJson(text: string, bigints: boolean, roundDecimals: boolean): unknown {
  if (!MAY_NOT_FIT.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_, value: unknown, { source = '' }: { source?: string } = {}) => {
    if (typeof value !== 'number') return value;
    if (/^-?\d+$/.test(source)) {
      if (Number.isSafeInteger(value)) return value;
      if (bigints) return BigInt(source);
      throw new RangeError(`the integer ${source} is beyond 2^53, and may be rounded; ${BIGINTS}`);
    }
    if (!Number.isFinite(value)) throw new RangeError(`the number ${source} is too large for JavaScript`);
    if (roundDecimals || keepsDigits(source, value)) return value;
    const remedy = 'write it as a string, or use Serdes.json({ roundDecimals: true })';
    throw new RangeError(`the decimal ${source} would be rounded to ${value}; ${remedy}`);
  });
}

/** True for a double that was printed with any precision, such as C's 0.10000000000000001. */
function keepsDigits(source: string, value: number): boolean {
  const digitsOf = (text: string) => text.replace(/e.*|[-.]/gi, '').replace(/^0+|(?<!0)0+$/g, '');
  const digits = digitsOf(source);
  return digits === digitsOf(String(value)) || digits === digitsOf(value.toPrecision(Math.min(digits.length, 100)));
}
