import {
  isRecord,
  numeric,
  requireAmount,
  requireName,
  requireOneOf,
  requireText,
  requireType,
  typeOf,
} from './checks.ts';
import type { Cluster } from './cluster.ts';
import { CODECS, type Compression } from './compression.ts';
import { ThalwegError } from './errors.ts';
import { KEYLESS_ROUTINGS, type KeylessRouting } from './keyless-router.ts';
import type { Partitioner } from './partitioner.ts';
import { sizeOf, type RecordContent, type RecordMetadata } from './records.ts';
import { bytesOf, serialize, serializeKey, type Serializer } from './serdes.ts';
import { TopicWriter } from './topic-writer.ts';

export interface ProducerOptions {
  /** `none` by default. */
  compression?: Compression;
  /** Of records without an outcome; beyond it `send` fails with BUFFER_FULL. 32 MiB by default. */
  bufferBytes?: number;
  /** How records without a key use the partitions. `ADAPTIVE` by default. */
  keyless?: KeylessRouting;
  /** Chooses the partition of each record that names none. */
  partitioner?: Partitioner;
}

/** Text is sent as UTF-8. */
export type Bytes = string | Uint8Array;

/** A number or a bigint is sent as Java's `Long`. */
export type Key = Bytes | number | bigint;

/** Makes the serde alone determine `T`, as `NoInfer` does from TypeScript 5.4 on. */
type Serialized<T> = [T][T extends unknown ? 0 : never];

/** By name, or as a consumed record has them. */
export type Headers = Record<string, Bytes> | readonly { name: string; value: Bytes }[];

export interface ProducerRecord<K = Bytes, V = Bytes, H extends Headers = Record<string, Bytes>> {
  topic: string;
  key?: Serialized<K> | null;
  value: Serialized<V> | null;
  keySerde?: Serializer<K>;
  valueSerde?: Serializer<V>;
  headers?: H;
  partition?: number;
  /** Milliseconds since the epoch; now by default. */
  timestamp?: number;
}

const MAX_RECORD_BYTES = 8 << 20;

/** Bounds what waits, and hands each record to the writer of its topic. */
export class Producer {
  readonly #topics = new Map<string, TopicWriter>();
  #bufferedBytes = 0;
  private readonly cluster: Cluster;
  private readonly options: ProducerOptions;

  constructor(cluster: Cluster, options: ProducerOptions) {
    this.cluster = cluster;
    this.options = options;
    const { bufferBytes, keyless, partitioner } = options;
    // NaN, as `Number` makes of an unset variable, sets no limit.
    requireAmount({ bufferBytes: Number.isNaN(bufferBytes) ? Infinity : numeric(bufferBytes) });
    requireOneOf('keyless', keyless, KEYLESS_ROUTINGS);
    requireType('function', { partitioner });
  }

  /** Not `async`: each further promise costs about as much as the encoding of a record. */
  send<K, V>(record: ProducerRecord<K, V, Headers>): Promise<RecordMetadata> {
    try {
      return this.#admit(record);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  #admit<K, V>(record: ProducerRecord<K, V, Headers>): Promise<RecordMetadata> {
    const { topic, partition } = record;
    requireName('topic', topic);
    // Not in the constructor: a client that only reads may name any codec.
    requireOneOf('compression', this.options.compression, CODECS);
    const content = contentOf(record);
    const bytes = sizeOf(content);
    if (bytes > MAX_RECORD_BYTES) throw new ThalwegError('RECORD_TOO_LARGE', `${bytes} bytes exceed the 8 MiB limit`);
    if (this.#bufferedBytes + bytes > (this.options.bufferBytes ?? 32 << 20)) {
      throw new ThalwegError('BUFFER_FULL', 'the send buffer is full; await earlier sends, or raise bufferBytes');
    }
    this.#bufferedBytes += bytes;
    const writer = this.#topics.getOrInsertComputed(topic, () => new TopicWriter(this.cluster, topic, this.options));
    return writer.send(content, bytes, partition, () => (this.#bufferedBytes -= bytes));
  }
}

export function contentOf<K, V>(record: ProducerRecord<K, V, Headers>): RecordContent {
  const { topic, key = null, value, keySerde, valueSerde, headers, timestamp = Date.now() } = record;
  if (!Number.isSafeInteger(timestamp))
    throw new TypeError(`timestamp ${timestamp} is not a whole number of milliseconds`);
  return {
    key: serializeKey(topic, key as K | null, keySerde),
    value: serialize(topic, 'value', value as V | null, valueSerde),
    headers: listOf(headers || {}).map(({ name, value }) => ({
      name: requireText('the name of a header', name),
      value: bytesOf(`the header ${name}`, value),
    })),
    timestamp,
  };
}

function listOf(headers: unknown): { name: unknown; value: unknown }[] {
  if (Array.isArray(headers)) return Array.from(headers);
  if (isRecord(headers)) return Object.entries(headers).map(([name, value]) => ({ name, value }));
  throw new TypeError(`headers must be a plain object or an array of { name, value }, not ${typeOf(headers)}`);
}
