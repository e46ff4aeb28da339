import { typeOf } from './checks.ts';
import { findPartition, type Cluster } from './cluster.ts';
import { ThalwegError } from './errors.ts';
import type { TopicInfo__Output as Topic } from './generated/thalweg/v1/TopicInfo.ts';
import { KeylessRouter } from './keyless-router.ts';
import { PartitionWriter, type Pending } from './partition-writer.ts';
import { partitionOf } from './partitioner.ts';
import type { ProducerOptions } from './producer.ts';
import { partitionKey, type RecordContent, type RecordMetadata } from './records.ts';

interface Unrouted extends Pending {
  /** Absent while the producer may choose it. */
  partition: number | undefined;
  /** The router that has counted the record. */
  router?: KeylessRouter;
}

/**
 * Hands the records of one topic to the writers of their partitions. When the topic has grown, new records wait until
 * each record that was placed by the former count has an outcome or was given back. Those are placed again first.
 */
export class TopicWriter {
  readonly #writers = new Map<string, PartitionWriter<Unrouted>>();
  /** Each record is routed after the one before, or it could overtake one that waits for metadata. */
  #routed = Promise.resolve();
  /** The number of steps in `#routed` that have yet to end. */
  #steps = 0;
  #router: KeylessRouter | undefined;
  /** The topic by which the records in the writers were placed. */
  #placedBy: Topic | undefined;
  /** The number of records in the writers that were placed by their keys. */
  #placed = 0;
  #onDrained: (() => void) | undefined;
  #givenBack: Unrouted[] = [];
  private readonly cluster: Cluster;
  private readonly name: string;
  private readonly options: ProducerOptions;

  constructor(cluster: Cluster, name: string, options: ProducerOptions) {
    this.cluster = cluster;
    this.name = name;
    this.options = options;
  }

  /** Calls `onEnd` when the record has its outcome. */
  send(
    content: RecordContent,
    bytes: number,
    partition: number | undefined,
    onEnd: () => void,
  ): Promise<RecordMetadata> {
    const { promise, resolve, reject } = Promise.withResolvers<RecordMetadata>();
    const end = <T>(settle: (outcome: T) => void, outcome: T) => {
      if (record.router) record.router.pendingBytes -= bytes;
      this.#release(record);
      onEnd();
      settle(outcome);
    };
    const record: Unrouted = {
      content,
      bytes,
      partition,
      bound: this.cluster.bound(),
      resolve: (stored) => end(resolve, stored),
      reject: (error) => end(reject, error),
    };
    const topic = this.#steps === 0 ? this.cluster.knownTopic(this.name) : undefined;
    if (topic && !this.#mustRepartition(topic)) {
      this.#steps++; // A partitioner may send a record of its own.
      this.#placeOrReject(record, topic);
      this.#steps--;
    } else {
      this.#enqueue(() => this.#route(record).catch((error: unknown) => record.reject(unsent(error))));
    }
    return promise;
  }

  #enqueue(step: () => Promise<void> | undefined): void {
    this.#steps++;
    this.#routed = this.#routed.then(step).finally(() => this.#steps--);
  }

  async #route(record: Unrouted): Promise<void> {
    let topic = await this.cluster.topic(this.name, record.bound);
    while (this.#mustRepartition(topic)) {
      await this.#repartition();
      topic = await this.cluster.topic(this.name, record.bound);
    }
    this.#placeOrReject(record, topic);
  }

  #mustRepartition({ topicId, partitions }: Topic): boolean {
    if (this.#givenBack.length > 0) return true;
    const former = this.#placedBy;
    if (!former || former.partitions.length >= partitions.length) return false;
    return this.#placed > 0 && former.topicId.equals(topicId);
  }

  async #repartition(): Promise<void> {
    if (this.#placed > 0) await new Promise<void>((resolve) => (this.#onDrained = resolve));
    const records = this.#givenBack.splice(0);
    if (records.length === 0 || !this.#placedBy) return;
    const { bound } = records.reduce((a, b) => (a.bound.deadline > b.bound.deadline ? a : b));
    const outcome = await this.cluster.grownTopic(this.#placedBy, bound).then(
      (topic) => (record: Unrouted) => this.#placeOrReject(record, topic),
      (error: unknown) => (record: Unrouted) => record.reject(unsent(error)),
    );
    for (const record of records) outcome(record);
  }

  #placeOrReject(record: Unrouted, topic: Topic): void {
    try {
      this.#place(record, topic);
    } catch (error) {
      record.reject(unsent(error));
    }
  }

  #place(record: Unrouted, topic: Topic): void {
    const target = findPartition(topic, record.partition ?? this.#choose(record, topic));
    this.#placedBy = topic;
    if (record.content.key && (record.partition ?? null) === null) {
      record.partitionCount = topic.partitions.length;
      this.#placed++;
    } else {
      record.partition = target.partition;
    }
    const key = partitionKey(target);
    const writer =
      this.#writers.get(key) ??
      new PartitionWriter<Unrouted>(this.cluster, target, this.options.compression ?? 'none', (all) =>
        this.#takeBack(all),
      );
    this.#writers.set(key, writer);
    writer.add(record);
  }

  #takeBack(records: Unrouted[]): void {
    this.#givenBack = this.#givenBack.concat(records);
    for (const record of records) this.#release(record);
    this.#enqueue(() => (this.#givenBack.length > 0 ? this.#repartition() : undefined));
  }

  /** The record has left its writer. */
  #release(record: Unrouted): void {
    if (!record.partitionCount) return;
    record.partitionCount = 0;
    if (--this.#placed === 0) this.#onDrained?.();
  }

  #choose(record: Unrouted, topic: Topic): number {
    const { partitioner } = this.options;
    if (!partitioner) return this.#defaultPartition(record, topic);
    let chosen: number | undefined;
    const defaultPartition = () => (chosen ??= this.#defaultPartition(record, topic));
    const partition = partitioner({ topic: topic.name, ...record.content }, topic.partitions.length, defaultPartition);
    if (typeof partition === 'number') return partition;
    throw new TypeError(`the partitioner must return a number, not ${typeOf(partition)}`);
  }

  #defaultPartition(record: Unrouted, { partitions }: Topic): number {
    if (record.content.key) return partitionOf(record.content.key, partitions.length);
    record.router = this.#router ??= new KeylessRouter(this.options.keyless ?? 'ADAPTIVE');
    return record.router.next(partitions, record.bytes);
  }
}

/** Whatever became of the request for metadata, the record is not stored. */
function unsent(error: unknown): unknown {
  return error instanceof ThalwegError ? new ThalwegError(error.reason, error.message, error.metadata, false) : error;
}
