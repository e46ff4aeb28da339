import type { CallOptions, ClientUnaryCall, requestCallback } from '@grpc/grpc-js';
import type { Bound, Broker } from './broker.ts';
import type { Cluster } from './cluster.ts';
import { hasReason, ThalwegError } from './errors.ts';
import type { DescribeErasureResponse__Output as Erasure } from './generated/thalweg/v1/DescribeErasureResponse.ts';
import type { HistoryResponse__Output as History } from './generated/thalweg/v1/HistoryResponse.ts';
import type { InitProducerResponse__Output as ProducerId } from './generated/thalweg/v1/InitProducerResponse.ts';
import type { _thalweg_v1_KeyAppendRequest_Producer as Stamp } from './generated/thalweg/v1/KeyAppendRequest.ts';
import type { KeyAppendResponse__Output as Appended } from './generated/thalweg/v1/KeyAppendResponse.ts';
import type { KeyRecord__Output as Stored } from './generated/thalweg/v1/KeyRecord.ts';
import type { LatestResponse__Output as Latest } from './generated/thalweg/v1/LatestResponse.ts';
import { otherTopic } from './key-store.ts';
import type { Append, ErasureStatus, KeyAt, KeyStore, Page, PageQuery, Version } from './key-store.ts';
import { partitionOf } from './partitioner.ts';
import { partitionKey, type ConsumerRecord, type Partition, type RecordMetadata } from './records.ts';

/** How the client's `close` learns of the calls. */
interface Lifetime {
  track<T>(work: Promise<T>): Promise<T>;
  until: KeyStore['until'];
}

/** A producer id, with its next sequence in each partition. One append uses it at a time. */
interface AppendId {
  readonly id: string;
  readonly sequences: Map<string, number>;
}

/** An append or an erasure. */
interface Write {
  readonly expected?: Version;
  readonly records: number;
  readonly bound: Bound;
  /** Whether an attempt had an unknown outcome. */
  inDoubt: boolean;
  send(leader: Broker, producer: Stamp, options: CallOptions, done: requestCallback<Appended>): ClientUnaryCall;
}

const STAGES: Record<string, ErasureStatus['brokers'][number]['stage']> = {
  STAGE_IN_LOG: 'IN_LOG',
  STAGE_IN_FILES: 'IN_FILES',
  STAGE_ERASED: 'ERASED',
};
const WATCH_MILLIS = 10_000;
const MAX_IDLE_IDS = 256;
/** An id cannot forget a sequence, so it is dropped instead. */
const MAX_PARTITIONS_PER_ID = 1_024;

/**
 * Takes calls by key to the leader of the key's partition. All attempts of an append have the same producer id and
 * sequence, so the leader responds to a repetition with the first result. An id is reused only if none of its attempts
 * can still be stored.
 */
export class ClusterKeys implements KeyStore {
  readonly until;
  readonly #cluster: Cluster;
  readonly #track;
  readonly #idle: AppendId[] = [];

  constructor(cluster: Cluster, { track, until }: Lifetime) {
    this.#cluster = cluster;
    this.#track = track;
    this.until = until;
  }

  latest(at: KeyAt): Promise<(ConsumerRecord & Version) | undefined> {
    const bound = this.#cluster.bound();
    return this.#read(at, undefined, bound, async (leader, target) => {
      const request = { ...at, topicId: target.topicId };
      const { record, partition } = await leader.call<Latest>(bound, (...rest) => leader.keys.latest(request, ...rest));
      return record ? recordOf({ ...target, partition }, at.key, record) : undefined;
    });
  }

  page(at: KeyAt, query: PageQuery, watching?: AbortSignal): Promise<Page> {
    const waitMillis = watching ? WATCH_MILLIS : 0;
    const bound: Bound = watching ? { deadline: Infinity, signal: watching, waitMillis } : this.#cluster.bound();
    return this.#read(at, query.topicId, bound, async (leader, target) => {
      const request = { ...at, ...query, fromOffset: String(query.fromOffset), topicId: target.topicId, waitMillis };
      const page = await leader.call<History>(bound, (...rest) => leader.keys.history(request, ...rest));
      if (page.resumeOffset === undefined && (watching || query.lastRecords)) {
        const message = `${leader.address} can neither watch a key nor read its last records; upgrade all brokers`;
        throw new ThalwegError('FEATURE_LEVEL_UNSUPPORTED', message);
      }
      return {
        records: page.records.map((record) => recordOf({ ...target, partition: page.partition }, at.key, record)),
        topicId: target.topicId,
        nextOffset: BigInt(page.nextOffset ?? page.resumeOffset ?? 0),
        isLast: page.nextOffset === undefined,
      };
    });
  }

  append(at: KeyAt, append: Append): Promise<RecordMetadata & Version> {
    const request = appendRequest(at, append);
    return this.#write(at, {
      expected: append.expected,
      records: append.records.length,
      bound: this.#cluster.bound(),
      inDoubt: false,
      send: (leader, producer, ...rest) => leader.keys.append({ ...request, producer }, ...rest),
    });
  }

  erase(at: KeyAt): Promise<RecordMetadata & Version> {
    return this.#write(at, {
      records: 1,
      bound: this.#cluster.bound(),
      inDoubt: false,
      send: (leader, producer, ...rest) => leader.erasures.eraseKey({ ...at, producer }, ...rest),
    });
  }

  async describeErasure({ topic, partition, offset }: RecordMetadata): Promise<ErasureStatus> {
    const bound = this.#cluster.bound();
    const request = { topic, partition, offset: String(offset) };
    const described = await this.#track(
      this.#cluster.atCurrentBroker(bound, (broker) =>
        broker.call<Erasure>(bound, (...rest) => broker.erasures.describeErasure(request, ...rest)),
      ),
    );
    const brokers = described.brokers.map(({ id, replica, stage }) => ({
      id,
      replica,
      stage: STAGES[stage] ?? 'UNKNOWN',
    }));
    return { complete: brokers.every(({ stage }) => stage === 'ERASED'), brokers };
  }

  #write(at: KeyAt, write: Write): Promise<RecordMetadata & Version> {
    const { expected, bound } = write;
    const store = async (target: Partition): Promise<RecordMetadata & Version> => {
      const outcome = await storeIn(target);
      if (typeof outcome !== 'number') return outcome;
      this.#cluster.requireMetadata(0n, at.topic);
      return store({ ...target, partition: outcome });
    };
    const storeIn = async (target: Partition) => {
      if (expected?.topicId.equals(target.topicId) === false) throw otherTopic('KEY_CONFLICT', at.topic);
      const idle = this.#idle.pop();
      try {
        if (idle) return await this.#writeAs(idle, target, write);
      } catch (error) {
        // The leader has expired the id.
        if (write.inDoubt || !hasReason(error, 'OUT_OF_ORDER_SEQUENCE')) throw error;
      }
      const { producerId } = await this.#cluster.atLeader(target, bound, (leader) =>
        leader.call<ProducerId>(bound, (...rest) => leader.produce.initProducer({}, ...rest)),
      );
      return this.#writeAs({ id: producerId, sequences: new Map() }, target, write);
    };
    const stored = this.#inTopic(at, expected?.topicId, bound, store, write).catch((error: unknown) => {
      // A version never returns, but a key can be absent again, unless the leader has fenced the earlier attempts.
      const isFinal = isConflict(error) && (expected !== undefined || 'fenced' in error.metadata);
      throw withOutcome(error, write.inDoubt && !isFinal);
    });
    return this.#track(stored);
  }

  /** Returns the new partition of a key that has moved. */
  async #writeAs({ id, sequences }: AppendId, target: Partition, write: Write) {
    const sequence = sequences.get(partitionKey(target)) ?? 0;
    const { topicId, partition } = target;
    let reusable = true;
    try {
      const stored = await this.#cluster.atLeader(target, write.bound, async (leader) => {
        const producer = { id, sequence, topicId, partition, soleAttempt: !write.inDoubt };
        try {
          return await leader.call<Appended>(write.bound, (...rest) => write.send(leader, producer, ...rest));
        } catch (error) {
          if (error instanceof ThalwegError && 'movedTo' in error.metadata) {
            // The key's former partition has no attempt, and will store none.
            write.inDoubt = false;
            return Number(error.metadata.movedTo);
          }
          write.inDoubt ||= error instanceof ThalwegError && error.outcomeUnknown;
          throw error;
        }
      });
      if (typeof stored === 'number') return stored;
      sequences.set(partitionKey(target), sequence + write.records);
      return { ...target, offset: BigInt(stored.lastOffset) };
    } catch (error) {
      reusable = !write.inDoubt && !hasReason(error, 'OUT_OF_ORDER_SEQUENCE');
      throw error;
    } finally {
      const hasRoom = this.#idle.length < MAX_IDLE_IDS && sequences.size < MAX_PARTITIONS_PER_ID;
      if (reusable && hasRoom) this.#idle.push({ id, sequences });
    }
  }

  /** A read stores nothing, so the outcome of its failure is always known. */
  #read<T>(
    at: KeyAt,
    topicId: Buffer | undefined,
    bound: Bound,
    attempt: (leader: Broker, target: Partition) => Promise<T>,
  ) {
    const read = async (target: Partition) => {
      if (topicId?.equals(target.topicId) === false) throw otherTopic('TOPIC_NOT_FOUND', at.topic);
      return this.#cluster.atLeader(target, bound, (leader) => attempt(leader, target));
    };
    return this.#track(
      this.#inTopic(at, topicId, bound, read).catch((error) => Promise.reject(withOutcome(error, false))),
    );
  }

  /** Follows a topic that is created again, unless an append may have been stored in the previous one. */
  async #inTopic<T>(
    at: KeyAt,
    expectedId: Buffer | undefined,
    bound: Bound,
    work: (target: Partition) => Promise<T>,
    call = { inDoubt: false },
  ): Promise<T> {
    const locate = async () => {
      const { topicId, partitions } = await this.#cluster.topic(at.topic, bound);
      return { topic: at.topic, topicId, partition: partitionOf(at.key, partitions.length) };
    };
    let target = await locate();
    if (expectedId?.equals(target.topicId) === false) {
      this.#cluster.requireMetadata(0n, at.topic);
      target = await locate();
    }
    try {
      return await work(target);
    } catch (error) {
      if (call.inDoubt || !hasReason(error, 'TOPIC_NOT_FOUND')) throw error;
      return work(await locate());
    }
  }
}

function appendRequest(at: KeyAt, { expected, records, allowTruncated }: Append) {
  const baseCreateTimeMillis = records[0]?.timestamp ?? 0;
  return {
    ...at,
    ...(expected ? { lastOffset: String(expected.offset), versionTopicId: expected.topicId } : { absent: true }),
    allowTruncated,
    baseCreateTimeMillis,
    records: records.map(({ value, headers, timestamp }) => ({
      value: value ?? undefined,
      headers,
      createTimeDeltaMillis: timestamp - baseCreateTimeMillis,
    })),
  };
}

function recordOf(target: Partition, key: Buffer, stored: Stored): ConsumerRecord & Version {
  const { offset, value = null, headers, timestampMillis } = stored;
  return { ...target, offset: BigInt(offset), key, value, headers, timestamp: Number(timestampMillis) };
}

function isConflict(error: unknown): error is ThalwegError {
  return hasReason(error, 'KEY_CONFLICT');
}

/** A conflict promises that nothing is stored, so one that cannot promise it gets another reason. */
function withOutcome(error: unknown, unknown: boolean): unknown {
  if (!(error instanceof ThalwegError) || error.outcomeUnknown === unknown) return error;
  if (!unknown) return new ThalwegError(error.reason, error.message, error.metadata, false);
  const message = `an earlier attempt may be stored; the last one failed with ${error.reason}: ${error.message}`;
  return new ThalwegError('TIMED_OUT', message, error.metadata, true);
}
