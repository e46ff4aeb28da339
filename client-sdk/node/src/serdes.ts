import { isUtf8 } from 'node:buffer';
import { isAnyArrayBuffer, isTypedArray, isUint8Array } from 'node:util/types';
import { requireText, requireType, typeOf } from './checks.ts';
import { ThalwegError } from './errors.ts';
import { parseJson, stringifyJson } from './json.ts';
import type { ConsumerRecord } from './records.ts';

/** Is never called with null, which stands for no key or a tombstone. */
export interface Serializer<T> {
  serialize: (value: T) => Uint8Array;
}

/** Is not called for an absent key or value, which stays null. */
export interface Deserializer<T> {
  deserialize: (bytes: Buffer) => T;
}

export interface Serde<T> extends Serializer<T>, Deserializer<T> {}

/** Without them, keys and values are Buffers. */
export interface Deserializers<K, V> {
  keySerde?: Deserializer<K>;
  valueSerde?: Deserializer<V>;
}

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** The built-in serdes. They write the same bytes as those of the Java client, so a key has the same partition. */
export const Serdes = {
  /** UTF-8. */
  string: (): Serde<string> => ({
    serialize: (text) => Buffer.from(requireText('the text', text)),
    deserialize: readText,
  }),

  bytes: (): Serializer<Uint8Array> & Deserializer<Buffer> => ({
    serialize: (bytes) => (isUint8Array(bytes) ? bytes : reject('a Uint8Array', bytes)),
    deserialize: (bytes) => bytes,
  }),

  /** 4 bytes, big-endian: Java's `Integer`. */
  integers: (): Serde<number> => ({
    serialize: (value) =>
      Number.isInteger(value) ? fill(4, (bytes) => bytes.writeInt32BE(value)) : reject('an integer', value),
    deserialize: (bytes) => exactly(4, bytes).readInt32BE(),
  }),

  /** 8 bytes, big-endian: Java's `Long`. */
  longs: (): Serializer<bigint | number> & Deserializer<bigint> => ({
    serialize: writeLong,
    deserialize: (bytes) => exactly(8, bytes).readBigInt64BE(),
  }),

  /** 8 bytes of IEEE 754, big-endian. NaN is rejected, because it has many encodings. */
  doubles: (): Serde<number> => ({
    serialize: (value) =>
      typeof value === 'number' && !Number.isNaN(value)
        ? fill(8, (bytes) => bytes.writeDoubleBE(value))
        : reject('a number', value),
    deserialize: (bytes) => exactly(8, bytes).readDoubleBE(),
  }),

  /** 16 bytes, big-endian: Java's `UUID`. */
  uuids: (): Serde<string> => ({
    serialize: (id) =>
      typeof id === 'string' && UUID.test(id)
        ? Buffer.from(id.replaceAll('-', ''), 'hex')
        : reject('a UUID of 36 characters', id),
    deserialize: (bytes) =>
      exactly(16, bytes)
        .toString('hex')
        .replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
  }),

  /**
   * JSON in UTF-8. Nothing checks that a record has the type `T`. With `bigints`, a bigint is written as an integer, and
   * an integer beyond 2^53 is read as a bigint. Without it, both are rejected. A decimal with more digits than a number
   * holds is rejected, unless `roundDecimals` is set.
   */
  json: <T = unknown>({
    bigints = false,
    roundDecimals = false,
  }: { bigints?: boolean; roundDecimals?: boolean } = {}): Serde<T> => {
    requireType('boolean', { bigints, roundDecimals });
    return {
      serialize: (value) => Buffer.from(stringifyJson(value, bigints)),
      deserialize: (bytes) => parseJson(readText(bytes), bigints, roundDecimals) as T,
    };
  },
} as const;

/** A copy, so that the caller may use its buffers again. */
export function bytesOf(name: string, value: unknown, remedy = 'convert it'): Buffer {
  if (typeof value === 'string') return Buffer.from(requireText(name, value));
  if (isUint8Array(value)) return Buffer.from(value);
  if (isAnyArrayBuffer(value)) return Buffer.from(new Uint8Array(value));
  const content = contentOf(value);
  if (typeof content === 'string') return Buffer.from(requireText(name, content));
  if (content) return Buffer.from(content);
  throw new TypeError(`${name} must be a string or a Uint8Array, not ${typeOf(value)}; ${remedy}`);
}

/** The bytes or text of the other objects that `Buffer.from` converts without a loss, such as a Buffer's JSON. */
function contentOf(value: unknown): string | number[] | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const list = 'type' in value && value.type === 'Buffer' && 'data' in value ? value.data : value;
  if (Array.isArray(list) || (isTypedArray(list) && list.BYTES_PER_ELEMENT === 1)) {
    const items = Array.from<unknown>(list);
    return items.every(isByte) ? items : undefined;
  }
  const object = value as { valueOf?(): unknown; [Symbol.toPrimitive]?(hint: string): unknown };
  const text = [object.valueOf?.(), object[Symbol.toPrimitive]?.('string')];
  return text.find((each) => typeof each === 'string');
}

/** Signed, as in Java, or unsigned. */
function isByte(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= -128 && value <= 255;
}

export function serializeKey<T>(topic: string, key: T | null, serde?: Serializer<T>): Buffer | null {
  if (!serde && (typeof key === 'number' || typeof key === 'bigint')) return writeLong(key);
  return serialize(topic, 'key', key, serde);
}

export function serialize<T>(topic: string, part: 'key' | 'value', value: T | null, serde?: Serializer<T>) {
  if (value === null) return null;
  if (!serde) return bytesOf(`the ${part}`, value, `convert it, or set ${part}Serde, for example to Serdes.json()`);
  try {
    return bytesOf(`the result of ${part}Serde`, serde.serialize(value));
  } catch (cause) {
    const message = `cannot serialize the ${part} of a record for topic ${topic}: ${cause}`;
    throw Object.assign(new ThalwegError('SERIALIZATION', message, { topic }), { cause });
  }
}

export function requireDeserializers({ keySerde, valueSerde }: Deserializers<unknown, unknown>): void {
  for (const [name, serde] of Object.entries({ keySerde, valueSerde })) {
    if (serde !== undefined && typeof serde?.deserialize !== 'function') {
      throw new TypeError(`${name} must have a method deserialize, as Serdes.json() has`);
    }
  }
}

export function deserialize<R extends ConsumerRecord, K, V>(
  record: R,
  { keySerde, valueSerde }: Deserializers<K, V>,
): Omit<R, 'key' | 'value'> & ConsumerRecord<K, V> {
  if (!keySerde && !valueSerde) return record as unknown as Omit<R, 'key' | 'value'> & ConsumerRecord<K, V>;
  const read = <T>(part: 'key' | 'value', serde?: Deserializer<T>) => {
    const bytes = record[part];
    try {
      return serde && bytes ? serde.deserialize(bytes) : (bytes as T | null);
    } catch (cause) {
      const { topic, partition, offset } = record;
      const message = `cannot deserialize the ${part} of ${topic}-${partition} at offset ${offset}: ${cause}`;
      const metadata = { topic, partition: String(partition), offset: String(offset) };
      throw Object.assign(new ThalwegError('DESERIALIZATION', message, metadata), { cause });
    }
  };
  return { ...record, key: read('key', keySerde), value: read('value', valueSerde) };
}

function writeLong(value: bigint | number): Buffer {
  if (typeof value !== 'bigint' && !Number.isSafeInteger(value)) reject('a bigint, or an integer within 2^53', value);
  return fill(8, (bytes) => bytes.writeBigInt64BE(BigInt(value)));
}

function readText(bytes: Buffer): string {
  if (!isUtf8(bytes)) throw new TypeError('the bytes are not UTF-8');
  return bytes.toString();
}

function fill(length: number, write: (bytes: Buffer) => void): Buffer {
  const bytes = Buffer.alloc(length);
  write(bytes);
  return bytes;
}

function exactly(length: number, bytes: Buffer): Buffer {
  if (bytes.length !== length) throw new RangeError(`expected ${length} bytes, but there are ${bytes.length}`);
  return bytes;
}

function reject(expected: string, value: unknown): never {
  throw new TypeError(`expected ${expected}, not ${typeof value === 'number' ? value : typeOf(value)}`);
}
