import { setImmediate as nextTurn } from 'node:timers/promises';
import { encodeBatch, type Sequence } from './batch.ts';
import type { Bound, Broker } from './broker.ts';
import type { Cluster } from './cluster.ts';
import type { Compression } from './compression.ts';
import { hasReason, ThalwegError } from './errors.ts';
import type { InitProducerResponse__Output as ProducerId } from './generated/thalweg/v1/InitProducerResponse.ts';
import { pipeline, type Backlog } from './pipeline.ts';
import { ProduceCalls } from './produce-calls.ts';
import type { Partition, RecordContent, RecordMetadata } from './records.ts';

export interface Pending {
  readonly content: RecordContent;
  readonly bytes: number;
  readonly bound: Bound;
  /** The partition count by which its key was placed; absent if the partition does not depend on a key. */
  partitionCount?: number;
  resolve(stored: RecordMetadata): void;
  reject(error: unknown): void;
}

export const BATCH_BYTES = 256 << 10;
/** A broker forgets a producer after seven days without a batch. */
const MAX_IDLE_MILLIS = 24 * 3_600_000;

/**
 * Writes to one partition, once and in order. Usually one batch is in flight, and what comes meanwhile is the next. A
 * larger backlog is pipelined. If the pipeline fails, its batches are repeated one at a time.
 */
export class PartitionWriter<P extends Pending = Pending> {
  readonly #waiting: P[] = [];
  /** The first waiting records, in the batches that a pipeline has sent. They may be stored, so they must not change. */
  readonly #pipelined: Pending[][] = [];
  #draining = false;
  #batchBytes = BATCH_BYTES;
  #sequence: Sequence | undefined;
  #storedAt = 0;
  /** A compacted topic rejects a whole batch for one record without a key, so such records get their own batches. */
  #separatesKeyless = false;
  private readonly cluster: Cluster;
  private readonly target: Partition;
  private readonly compression: Compression;
  private readonly giveBack: (records: P[]) => void;

  /** `giveBack` receives all waiting records, in order, if the topic has grown since they were placed. */
  constructor(cluster: Cluster, target: Partition, compression: Compression, giveBack: (records: P[]) => void) {
    this.giveBack = giveBack;
    this.cluster = cluster;
    this.target = target;
    this.compression = compression;
  }

  add(record: P): void {
    this.#waiting.push(record);
    if (!this.#draining) void this.#drain();
  }

  async #drain(): Promise<void> {
    this.#draining = true;
    await nextTurn();
    while (this.#waiting.length > 0) {
      const records = this.#pipelined[0] ?? this.#batchFrom(0);
      try {
        this.#succeed(records, await this.#write(records));
      } catch (error) {
        this.#fail(records, error);
        continue;
      }
      if (this.#sequence && this.#pipelined.length === 0 && this.#batchFrom(0).length < this.#waiting.length) {
        await this.#pipeline(this.#sequence);
      }
    }
    this.#draining = false;
  }

  async #pipeline(first: Sequence): Promise<void> {
    let { base } = first;
    const backlog: Backlog = {
      next: () => {
        const records = this.#batchFrom(this.#pipelined.reduce((count, batch) => count + batch.length, 0));
        if (records.length === 0) return undefined;
        const request = this.#request(records, { ...first, base });
        base += BigInt(records.length);
        this.#pipelined.push(records);
        return request;
      },
      deadline: () => this.#boundOf(this.#pipelined[0] ?? []).deadline,
      stored: (baseOffset) => this.#succeed(this.#pipelined[0] ?? [], baseOffset),
    };
    let attempted = false;
    const attempt = async (leader: Broker) => {
      if (attempted) return;
      attempted = true;
      await pipeline(leader, backlog).catch((error: unknown) => {
        if (error instanceof ThalwegError && !error.outcomeUnknown) this.#pipelined.length = 0;
        throw error;
      });
    };
    // The next single batch meets a lasting failure again, and reports it.
    await this.cluster.atLeader(this.target, this.#boundOf(this.#batchFrom(0)), attempt).catch(() => {});
  }

  #batchFrom(start: number): Pending[] {
    const batch: Pending[] = [];
    const keyless = this.#waiting[start]?.content.key === null;
    for (let bytes = 0, record; (record = this.#waiting[start + batch.length]); batch.push(record)) {
      bytes += record.bytes;
      const fits = bytes <= this.#batchBytes && !(this.#separatesKeyless && isKeyless(record) !== keyless);
      if (!fits && batch.length > 0) break;
    }
    return batch;
  }

  /** The youngest record's, so that none fails before its time. */
  #boundOf(records: Pending[]): Bound {
    return records.at(-1)?.bound ?? this.cluster.bound();
  }

  #request(records: Pending[], sequence: Sequence) {
    const { topicId, partition } = this.target;
    const contents = records.map((record) => record.content);
    const partitionCount = records.find((record) => record.partitionCount)?.partitionCount ?? 0;
    const batch = encodeBatch(this.target, contents, sequence, this.compression);
    return { topicId, partition, partitionCount, hasKeys: !records.every(isKeyless), batch };
  }

  #succeed(records: Pending[], baseOffset: bigint): void {
    const { topic, partition } = this.target;
    this.#sequence &&= { ...this.#sequence, base: this.#sequence.base + BigInt(records.length) };
    this.#storedAt = Date.now();
    if (records.some(isKeyless)) this.#separatesKeyless = false;
    this.#pipelined.shift();
    this.#waiting.splice(0, records.length);
    records.forEach((record, place) => record.resolve({ topic, partition, offset: baseOffset + BigInt(place) }));
  }

  #fail(records: Pending[], error: unknown): void {
    const count = Math.max(records.length, this.#pipelined.splice(0).flat().length);
    const outcomeUnknown = error instanceof ThalwegError && error.outcomeUnknown;
    if (hasReason(error, 'PARTITIONS_CHANGED')) {
      // The leader says this only of the sequence that it expects next, so no earlier attempt is stored either.
      this.giveBack(this.#waiting.splice(0));
      return;
    }
    if (hasReason(error, 'RECORD_TOO_LARGE') && count > 1 && !outcomeUnknown) {
      this.#batchBytes /= 2;
      return;
    }
    const mixed = records.some(isKeyless) && !records.every(isKeyless);
    if (hasReason(error, 'INVALID_REQUEST') && mixed && !outcomeUnknown) {
      this.#separatesKeyless = true;
      return;
    }
    for (const record of this.#waiting.splice(0, count)) record.reject(error);
    if (outcomeUnknown || hasReason(error, 'OUT_OF_ORDER_SEQUENCE')) {
      // Other records under the same numbers would be acknowledged as duplicates, and lost.
      this.#sequence = undefined;
      const broken = new ThalwegError(
        'SEQUENCE_BROKEN',
        `not sent: an earlier record has an unknown outcome: ${error}`,
      );
      for (const record of this.#waiting.splice(0)) record.reject(broken);
    }
  }

  async #write(records: Pending[]): Promise<bigint> {
    const bound = this.#boundOf(records);
    let mayBeStored = this.#pipelined.length > 0;
    if (!mayBeStored && Date.now() - this.#storedAt > MAX_IDLE_MILLIS) this.#sequence = undefined;
    try {
      const sequence = (this.#sequence ??= await this.cluster.atLeader(this.target, bound, (at) => begin(at, bound)));
      const request = this.#request(records, sequence);
      const stored = await this.cluster.atLeader(this.target, bound, async (leader) => {
        try {
          return await ProduceCalls.to(leader).produce(request, bound);
        } catch (error) {
          mayBeStored ||= error instanceof ThalwegError && error.outcomeUnknown;
          throw error;
        }
      });
      return BigInt(stored.baseOffset);
    } catch (error) {
      // A definite refusal says nothing of the attempts before it.
      const { reason, message, metadata } =
        error instanceof ThalwegError ? error : new ThalwegError('UNKNOWN', String(error));
      throw new ThalwegError(reason, message, metadata, mayBeStored);
    }
  }
}

function isKeyless({ content }: Pending): boolean {
  return content.key === null;
}

async function begin(broker: Broker, bound: Bound): Promise<Sequence> {
  const id = await broker.call<ProducerId>(bound, (...rest) => broker.produce.initProducer({}, ...rest));
  return { producerId: BigInt(id.producerId), producerEpoch: id.producerEpoch, base: 0n };
}
