import { decodeBatches } from './batch.ts';
import type { Bound } from './broker.ts';
import { typeOf } from './checks.ts';
import type { Cluster } from './cluster.ts';
import { ThalwegError, warn } from './errors.ts';
import { FetchSize } from './fetch-size.ts';
import type { FetchResponse__Output as Fetched } from './generated/thalweg/v1/FetchResponse.ts';
import type { ListOffsetsResponse__Output as Listed } from './generated/thalweg/v1/ListOffsetsResponse.ts';
import type { ConsumerRecord, Partition, Position } from './records.ts';

export type End = 'earliest' | 'latest';

/** An offset, an end of the log, or the first record whose timestamp is at or after a time. */
export type SeekTarget = bigint | End | Date;

export const ENDS = ['earliest', 'latest'] as const;

const MAX_WAIT_MILLIS = 5_000;

/** Reads one partition. It waits for an absent leader until the signal comes. */
export class PartitionReader {
  /** Behind the last record that the caller is done with. */
  position: Position = { offset: 0n };
  readonly #size: FetchSize;
  #hasWarned = false;
  private readonly cluster: Cluster;
  private readonly source: Partition;

  constructor(cluster: Cluster, source: Partition) {
    this.cluster = cluster;
    this.source = source;
    this.#size = new FetchSize(cluster.fetchPool);
  }

  close(): void {
    this.#size.release();
  }

  /** Rejects an offset outside the log with OFFSET_OUT_OF_RANGE. */
  async locate(target: SeekTarget, bound: Bound): Promise<Position> {
    const { topic, topicId, partition } = this.source;
    const end = typeof target === 'bigint' ? 'earliest' : target;
    const request = { topicId, partition, ...(typeof end === 'string' ? { [end]: true } : { timeMillis: +end }) };
    const { offset, logEnd } = await this.cluster.atLeader(this.source, bound, (leader) =>
      leader.call<Listed>(bound, (...rest) => leader.fetch.listOffsets(request, ...rest)),
    );
    if (typeof target !== 'bigint') return { offset: BigInt(offset) };
    if (target >= BigInt(offset) && target <= BigInt(logEnd)) return { offset: target };
    const message = `cannot seek to offset ${target}: ${topic}-${partition} starts at ${offset} and ends at ${logEnd}`;
    throw new ThalwegError('OFFSET_OUT_OF_RANGE', message);
  }

  /**
   * The records of one answer. The position passes a record when the next one is asked for. Undefined follows each
   * batch, so that the caller can yield to the event loop between batches that have no records for it.
   */
  async fetch(signal: AbortSignal): Promise<Iterable<ConsumerRecord | undefined>> {
    const bound = { deadline: Infinity, signal };
    const request = {
      topicId: this.source.topicId,
      partition: this.source.partition,
      offset: String(this.position.offset),
      positionEpoch: this.position.epoch?.toString(),
      maxWaitMillis: MAX_WAIT_MILLIS,
    };
    const { batches } = await this.cluster.atLeader(this.source, bound, (leader) =>
      leader
        .call<Fetched>(bound, (...rest) =>
          leader.fetch.fetch({ ...request, maxBytes: this.#size.next(performance.now()) }, ...rest),
        )
        .catch((error: unknown) => this.#warnOfDamage(error)),
    );
    this.#hasWarned = false;
    this.#size.receivedBytes = batches.length;
    return this.#records(batches);
  }

  /** The retries of this error last until an operator acts. */
  #warnOfDamage(error: unknown): never {
    if (error instanceof ThalwegError && error.metadata.damaged === 'true' && !this.#hasWarned) {
      this.#hasWarned = true;
      warn('DAMAGED_OBJECT', `the consumer keeps its position and retries: ${error.message}`);
    }
    throw error;
  }

  *#records(batches: Buffer): Generator<ConsumerRecord | undefined> {
    for (const { records, end } of decodeBatches(this.source, batches)) {
      for (const record of records) {
        if (record.offset < this.position.offset) continue;
        yield record;
        this.position = { offset: record.offset + 1n, epoch: end.epoch };
      }
      this.position = end;
      yield undefined;
    }
  }
}

export function requireSeekTarget(name: string, target: SeekTarget): void {
  if (typeof target === 'bigint') {
    if (BigInt.asUintN(63, target) !== target) throw new RangeError(`${name} must be an offset, not ${target}`);
  } else if (target instanceof Date) {
    if (!(+target >= 0)) throw new RangeError(`${name} must be a valid Date from 1970 on`);
  } else if (!ENDS.includes(target)) {
    const found = typeof target === 'string' ? target : typeOf(target);
    throw new TypeError(`${name} must be a bigint, a Date, earliest or latest, not ${found}`);
  }
}
