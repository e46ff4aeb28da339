import { randomInt } from 'node:crypto';
import { findPartition, type Cluster } from './cluster.js';
import type { Compression } from './compression.js';
import { ThalwegError } from './errors.js';
import { BATCH_BYTES, PartitionWriter, type Pending } from './partition-writer.js';
import { partitionOf } from './partitioner.js';
import { partitionKey, type RecordContent, type RecordMetadata } from './records.js';

export interface ProducerOptions {
  /** `none` by default. */
  compression?: Compression;
  /** Of records without an outcome; beyond it `send` fails with BUFFER_FULL. 32 MiB by default. */
  bufferBytes?: number;
}

/** Text is sent as UTF-8. */
export interface ProducerRecord {
  topic: string;
  key?: string | Uint8Array | null;
  value: string | Uint8Array | null;
  headers?: Record<string, string | Uint8Array>;
  partition?: number;
  /** Milliseconds since the epoch; now by default. */
  timestamp?: number;
}

const RECORD_OVERHEAD_BYTES = 64;
const MAX_RECORD_BYTES = 8 << 20;

/** Bounds what waits, and hands each record to the writer of its partition. */
export class Producer {
  readonly #writers = new Map<string, PartitionWriter>();
  /** By topic. Each record is routed after the one before, or it could overtake one that waits for metadata. */
  readonly #routed = new Map<string, Promise<void>>();
  #bufferedBytes = 0;
  /** Records without a key fill a batch of one partition after the other, from any one on. */
  #keylessBytes = randomInt(1 << 16) * BATCH_BYTES;

  constructor(
    private readonly cluster: Cluster,
    private readonly options: ProducerOptions,
  ) {}

  async send(record: ProducerRecord): Promise<RecordMetadata> {
    const { topic, partition } = record;
    const content = contentOf(record);
    const bytes = sizeOf(content);
    if (bytes > MAX_RECORD_BYTES) throw new ThalwegError('RECORD_TOO_LARGE', `${bytes} bytes exceed the 8 MiB limit`);
    if (this.#bufferedBytes + bytes > (this.options.bufferBytes ?? 32 << 20)) {
      throw new ThalwegError('BUFFER_FULL', 'the send buffer is full; await earlier sends, or raise bufferBytes');
    }
    this.#bufferedBytes += bytes;
    try {
      return await new Promise((resolve, reject) => {
        const pending = { content, bytes, bound: this.cluster.bound(), resolve, reject };
        const earlier = this.#routed.get(topic) ?? Promise.resolve();
        this.#routed.set(topic, earlier.then(() => this.#route(topic, partition, pending)).catch(reject));
      });
    } finally {
      this.#bufferedBytes -= bytes;
    }
  }

  async #route(name: string, partition: number | undefined, record: Pending): Promise<void> {
    const topic = await this.cluster.topic(name, record.bound).catch((error: unknown) => {
      // Whatever became of the question, the record was not sent.
      throw error instanceof ThalwegError
        ? new ThalwegError(error.reason, error.message, error.metadata, false)
        : error;
    });
    const target = findPartition(topic, partition ?? this.#choose(record, topic.partitions.length));
    const key = partitionKey(target);
    const writer =
      this.#writers.get(key) ?? new PartitionWriter(this.cluster, target, this.options.compression ?? 'none');
    this.#writers.set(key, writer);
    writer.add(record);
  }

  #choose({ content, bytes }: Pending, partitions: number): number {
    if (content.key) return partitionOf(content.key, partitions);
    this.#keylessBytes += bytes;
    return Math.floor(this.#keylessBytes / BATCH_BYTES) % partitions;
  }
}

/** A copy, so that the caller may use its buffers again. */
function contentOf({ key = null, value, headers = {}, timestamp = Date.now() }: ProducerRecord): RecordContent {
  if (!Number.isSafeInteger(timestamp))
    throw new TypeError(`timestamp ${timestamp} is not a whole number of milliseconds`);
  return {
    key: key === null ? null : Buffer.from(key),
    value: value === null ? null : Buffer.from(value),
    headers: Object.entries(headers).map(([name, bytes]) => ({ name, value: Buffer.from(bytes) })),
    timestamp,
  };
}

function sizeOf({ key, value, headers }: RecordContent): number {
  const headerBytes = headers.reduce((sum, header) => sum + Buffer.byteLength(header.name) + header.value.length, 0);
  return RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0) + headerBytes;
}
