// Checks of the application's input. JavaScript and the protobuf encoder would convert a wrong value silently.
export const MAX_INT32 = 2 ** 31 - 1;

/** Names the type of a value. The value itself may be large or secret. */
export function typeOf(value: unknown): string {
  if (value === null) return 'null';
  return typeof value === 'object' ? (value.constructor?.name ?? 'object') : typeof value;
}

/** An absent value passes. The broker checks the ranges of what it receives. */
export function requireInt32(options: Record<string, number | undefined>, min = 0): void {
  for (const [name, value] of Object.entries(options)) {
    if (value != null && !(Number.isInteger(value) && value >= min && value <= MAX_INT32)) {
      const found = typeof value === 'number' ? value : typeOf(value);
      throw new RangeError(`${name} must be an integer from ${min} to ${MAX_INT32}, not ${found}`);
    }
  }
}

/** An absent value and Infinity pass. */
export function requireAmount(options: Record<string, number | undefined>): void {
  for (const [name, value] of Object.entries(options)) {
    if (value != null && !(typeof value === 'number' && value >= 0)) {
      const found = typeof value === 'number' ? value : typeOf(value);
      throw new RangeError(`${name} must be a number that is not negative, not ${found}`);
    }
  }
}

/** Converts a bigint, or a number in a string, as from the environment. Leaves other values to a check. */
export function numeric(value: unknown): number | undefined {
  const isNumeric = typeof value === 'bigint' || (typeof value === 'string' && value.trim() && !Number.isNaN(+value));
  return isNumeric ? Number(value) : (value as number | undefined);
}

/** An absent value passes. */
export function requireType(type: 'boolean' | 'function', options: Record<string, unknown>): void {
  for (const [name, value] of Object.entries(options)) {
    if (value != null && typeof value !== type) {
      throw new TypeError(`${name} must be a ${type}, not ${typeOf(value)}`);
    }
  }
}

/** An absent value passes. */
export function requireOneOf(name: string, value: unknown, choices: readonly string[]): void {
  if (value != null && !choices.includes(value as string)) {
    throw new TypeError(`${name} must be one of ${choices.join(', ')}, not ${String(value)}`);
  }
}

/** UTF-8 has no encoding for half of a surrogate pair. Java writes `?` for it, and Node.js U+FFFD. */
export function requireText(name: string, value: unknown): string {
  if (typeof value !== 'string') throw new TypeError(`${name} must be a string, not ${typeOf(value)}`);
  if (value.isWellFormed()) return value;
  throw new TypeError(`${name} has half of a surrogate pair, which UTF-8 cannot encode; see String.toWellFormed`);
}

/** The name of a topic or group. The encoder writes a number as its digits. */
export function requireName(name: string, value: unknown): void {
  if (typeof value !== 'bigint' && !Number.isFinite(value)) requireText(name, value);
}

export function requireSubscription({ group, topics }: { group: string; topics: string[] }): void {
  requireName('group', group);
  if (!Array.isArray(topics)) throw new TypeError(`topics must be an array of names, not ${typeOf(topics)}`);
  for (const topic of topics) requireName('a name in topics', topic);
}

/** False for arrays, maps and other objects whose content is not in their properties. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return Object.prototype.toString.call(value) === '[object Object]';
}
