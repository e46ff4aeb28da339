import { decodeBatches } from './batch.ts';
import type { Bound } from './broker.ts';
import { typeOf } from './checks.ts';
import type { Cluster } from './cluster.ts';
import { hasReason, ThalwegError, warn } from './errors.ts';
import { RecordsExpired } from './expiry.ts';
import { FetchSize } from './fetch-size.ts';
import type { FetchResponse__Output as Fetched } from './generated/thalweg/v1/FetchResponse.ts';
import type { ListOffsetsResponse__Output as Listed } from './generated/thalweg/v1/ListOffsetsResponse.ts';
import type { ConsumerRecord, Partition, Position } from './records.ts';

export type End = 'earliest' | 'latest';

/** An offset, an end of the log, or the first record whose timestamp is at or after a time. */
export type SeekTarget = bigint | End | Date;

export const ENDS = ['earliest', 'latest'] as const;

const MAX_WAIT_MILLIS = 5_000;
/** The value is `TOPIC/GROUP`, so the header has no effect if it is copied to another topic. */
const REDELIVERY = 'thalweg.redelivery';

/** Reads one partition. It waits for an absent leader until the signal comes. */
export class PartitionReader {
  /** Behind the last record that the caller is done with. */
  position: Position = { offset: 0n };
  readonly #size: FetchSize;
  #hasWarned = false;
  /** A lookup has chosen among the records that remain, and nothing is fetched yet, so nothing can have been lost. */
  #isAtChosenStart = false;
  /** The end of the last gap behind a scheduled job that needs no report. */
  #acceptedGapEnd = 0n;
  readonly #group: string | undefined;
  private readonly cluster: Cluster;
  private readonly source: Partition;

  constructor(cluster: Cluster, source: Partition, group?: string) {
    this.#group = group;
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
    this.#isAtChosenStart = target === 'earliest' || target instanceof Date;
    this.#acceptedGapEnd = 0n;
    if (typeof target !== 'bigint') return { offset: BigInt(offset) };
    if (target >= BigInt(offset) && target <= BigInt(logEnd)) return { offset: target };
    const message = `cannot seek to offset ${target}: ${topic}-${partition} starts at ${offset} and ends at ${logEnd}`;
    throw new ThalwegError('OFFSET_OUT_OF_RANGE', message);
  }

  /**
   * The records of one answer. The position passes a record when the next one is asked for. Undefined follows each
   * batch, so that the caller can yield to the event loop between batches that have no records for it. Rejects
   * with `RecordsExpired` if retention has overtaken the position.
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
    const fetched = await this.cluster
      .atLeader(this.source, bound, (leader) =>
        leader
          .call<Fetched>(bound, (...rest) =>
            leader.fetch.fetch({ ...request, maxBytes: this.#size.next(performance.now()) }, ...rest),
          )
          .catch((error: unknown) => this.#warnOfDamage(error)),
      )
      .catch((error: unknown) => this.#passDeleted(error));
    if (!fetched) return [];
    const { batches, expiredEnd } = fetched;
    this.#hasWarned = false;
    this.#size.receivedBytes = batches.length;
    this.#checkGap(BigInt(expiredEnd));
    return this.#records(batches);
  }

  /** Moves to the log start if that loses nothing. For a group, a deliberate trim is no loss. */
  #passDeleted(error: unknown): undefined {
    if (!hasReason(error, 'OFFSET_OUT_OF_RANGE')) throw error;
    const refusal = error as ThalwegError;
    const [logStart, trimmedTo] = [BigInt(refusal.metadata.logStart ?? 0), BigInt(refusal.metadata.trimmedTo ?? 0)];
    const { offset } = this.position;
    if (offset >= logStart) throw error;
    if (!this.#isAtChosenStart) {
      const lostFrom = offset > trimmedTo ? offset : trimmedTo;
      if (lostFrom < logStart) throw new RecordsExpired(this.source, this.#group, lostFrom, logStart, refusal);
      if (this.#group === undefined) throw error;
    }
    this.position = { offset: logStart };
    return undefined;
  }

  /** A scheduled job holds the log start, so the broker cannot reject the position. Each gap is reported once. */
  #checkGap(end: bigint): void {
    const { offset } = this.position;
    const isLoss = !this.#isAtChosenStart && end > offset && end > this.#acceptedGapEnd;
    this.#isAtChosenStart = false;
    if (end > this.#acceptedGapEnd) this.#acceptedGapEnd = end;
    if (isLoss) throw new RecordsExpired(this.source, this.#group, offset, end);
  }

  #isForOtherGroup({ topic, headers }: ConsumerRecord): boolean {
    if (headers.length === 0) return false;
    const mark = headers.findLast(({ name }) => name === REDELIVERY)?.value.toString();
    return mark !== undefined && mark.startsWith(`${topic}/`) && mark.slice(topic.length + 1) !== this.#group;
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
        if (!this.#isForOtherGroup(record)) yield record;
        this.position = { offset: record.offset + 1n, epoch: end.epoch };
      }
      if (end.offset >= this.position.offset) this.position = end;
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
