import { setImmediate as nextTurn } from 'node:timers/promises';
import { encodeBatch, type Sequence } from './batch.js';
import type { Bound, Broker } from './broker.js';
import type { Cluster } from './cluster.js';
import type { Compression } from './compression.js';
import { hasReason, ThalwegError } from './errors.js';
import type { InitProducerResponse__Output as ProducerId } from './generated/thalweg/v1/InitProducerResponse.js';
import type { ProduceResponse__Output as Stored } from './generated/thalweg/v1/ProduceResponse.js';
import type { Partition, RecordContent, RecordMetadata } from './records.js';

export interface Pending {
  readonly content: RecordContent;
  readonly bytes: number;
  readonly bound: Bound;
  resolve(stored: RecordMetadata): void;
  reject(error: unknown): void;
}

export const BATCH_BYTES = 256 << 10;
/** A broker forgets a producer after seven days without a batch. */
const MAX_IDLE_MILLIS = 24 * 3_600_000;

/** Writes to one partition, once and in order. One batch is in flight; what comes meanwhile is the next. */
export class PartitionWriter {
  readonly #waiting: Pending[] = [];
  #batchBytes = BATCH_BYTES;
  #sequence: Sequence | undefined;
  #storedAt = 0;
  /** A compacted topic rejects a whole batch for one record without a key, so such records get their own batches. */
  #separatesKeyless = false;

  constructor(
    private readonly cluster: Cluster,
    private readonly target: Partition,
    private readonly compression: Compression,
  ) {}

  add(record: Pending): void {
    if (this.#waiting.push(record) === 1) void this.#drain();
  }

  async #drain(): Promise<void> {
    await nextTurn();
    const { topic, partition } = this.target;
    while (this.#waiting.length > 0) {
      const records = this.#nextBatch();
      try {
        const baseOffset = await this.#write(records);
        if (records.some(isKeyless)) this.#separatesKeyless = false;
        this.#waiting.splice(0, records.length);
        records.forEach((record, place) => record.resolve({ topic, partition, offset: baseOffset + BigInt(place) }));
      } catch (error) {
        this.#fail(records, error);
      }
    }
  }

  #nextBatch(): Pending[] {
    let bytes = 0;
    const keyless = this.#waiting[0]?.content.key === null;
    const beyond = this.#waiting.findIndex(
      (record) =>
        (bytes += record.bytes) > this.#batchBytes || (this.#separatesKeyless && isKeyless(record) !== keyless),
    );
    return this.#waiting.slice(0, beyond < 0 ? undefined : Math.max(1, beyond));
  }

  #fail(records: Pending[], error: unknown): void {
    const count = records.length;
    const outcomeUnknown = error instanceof ThalwegError && error.outcomeUnknown;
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
    // The youngest record's, so that none fails before its time.
    const bound = records.at(-1)?.bound ?? this.cluster.bound();
    const contents = records.map((record) => record.content);
    if (Date.now() - this.#storedAt > MAX_IDLE_MILLIS) this.#sequence = undefined;
    let mayBeStored = false;
    try {
      const sequence = (this.#sequence ??= await this.cluster.atLeader(this.target, bound, (at) => begin(at, bound)));
      const { topicId, partition } = this.target;
      const request = { topicId, partition, batch: encodeBatch(this.target, contents, sequence, this.compression) };
      const stored = await this.cluster.atLeader(this.target, bound, async (leader) => {
        try {
          return await leader.call<Stored>(bound, (...rest) => leader.produce.produce(request, ...rest));
        } catch (error) {
          mayBeStored ||= error instanceof ThalwegError && error.outcomeUnknown;
          throw error;
        }
      });
      this.#sequence = { ...sequence, base: sequence.base + BigInt(records.length) };
      this.#storedAt = Date.now();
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
