import { setMaxListeners } from 'node:events';
import { typeOf } from './checks.ts';
import type { Cluster } from './cluster.ts';
import { hasReason, ThalwegError } from './errors.ts';
import { waitUnless } from './event-loop.ts';
import type { FetchOffsetsResponse__Output as Offsets } from './generated/thalweg/v1/FetchOffsetsResponse.ts';
import type { GroupOptions } from './group.ts';
import { PartitionWorker, type Work } from './partition-worker.ts';
import { partitionKey, type Partition, type Position, type RecordMetadata, type TopicPartition } from './records.ts';

/** What an assignment needs of its member. */
export interface Member extends Pick<Work, 'monitor' | 'stopping' | 'takesSignal' | 'handle' | 'onHandlerFailure'> {
  /** Identifies the next commit. */
  stamp(): { memberId: string; memberEpoch: string; sequence: number };
  /** The coordinator has rejected a commit, because the partitions are no longer the member's. */
  onLost(error: ThalwegError): void;
  onFailure(error: unknown): void;
}

/** The partitions that a member owns, with their workers and commits. A member that loses them starts a new one. */
export class Assignment {
  readonly #workers = new Map<string, PartitionWorker>();
  readonly #lost = new AbortController();
  /** The last of the commits, which happen one after the other. Never rejects. */
  #lastCommit = Promise.resolve();
  #pendingCommits = 0;
  private readonly cluster: Cluster;
  private readonly options: GroupOptions<unknown, unknown>;
  private readonly member: Member;

  constructor(cluster: Cluster, options: GroupOptions<unknown, unknown>, member: Member) {
    this.cluster = cluster;
    this.options = options;
    this.member = member;
    setMaxListeners(0, this.#lost.signal);
  }

  get isLost(): boolean {
    return this.#lost.signal.aborted;
  }

  get partitions(): Partition[] {
    return [...this.#workers.values()].map((worker) => worker.source);
  }

  get isCommitting(): boolean {
    return this.#pendingCommits > 0;
  }

  add(partition: Partition, paused: boolean): void {
    const key = partitionKey(partition);
    if (this.#workers.has(key)) return;
    const work: Work = {
      group: String(this.options.group),
      from: this.options.from,
      committed: (signal) => this.#committed(partition, signal),
      monitor: this.member.monitor,
      stopping: this.member.stopping,
      takesSignal: this.member.takesSignal,
      handle: this.member.handle,
      onHandlerFailure: (error) => this.isLost || this.member.onHandlerFailure(error),
      commit: () => this.#commitMarked(),
      commitsEnded: () => this.#lastCommit,
      onFailure: (error) => this.isLost || this.member.onFailure(error),
    };
    this.#workers.set(key, new PartitionWorker(this.cluster, partition, work, paused));
  }

  /** Gives up all other partitions: waits for their handlers, and commits. Resolves early if they are lost. */
  async keepOnly(kept: Partition[]): Promise<void> {
    const keys = new Set(kept.map(partitionKey));
    const revoked = [...this.#workers].filter(([key]) => !keys.has(key));
    if (revoked.length === 0) return;
    const { signal } = this.#lost;
    try {
      await waitUnless(signal, Promise.all(revoked.map(([, worker]) => worker.stop())));
      if (!this.isLost) await waitUnless(signal, this.options.onRevoke?.(revoked.map(([, worker]) => worker.source)));
      if (this.isLost) return;
      if (this.options.autoCommit !== false) for (const [, worker] of revoked) worker.mark();
      await this.#commitMarked();
    } finally {
      for (const [key] of revoked) this.#workers.delete(key);
    }
  }

  /** Drops all partitions without a commit. Resolves when their handlers have ended. */
  lose(error: ThalwegError): Promise<unknown> {
    this.#lost.abort(error);
    const ended = this.abortHandlers(error);
    this.#workers.clear();
    return ended;
  }

  abortHandlers(error: ThalwegError): Promise<unknown> {
    return Promise.all([...this.#workers.values()].map((worker) => worker.abandon(error)));
  }

  setPaused(paused: boolean, partitions: readonly TopicPartition[] | undefined): void {
    if (partitions !== undefined && !Array.isArray(partitions)) {
      throw new TypeError(`expected an array of { topic, partition }, not ${typeOf(partitions)}`);
    }
    // A pause ends with the ownership, and a timer that resumes later could not catch an error.
    const owned = paused ? partitions : partitions?.filter((partition) => this.#find(partition));
    const workers = owned?.map((partition) => this.workerOf(partition)) ?? this.#workers.values();
    for (const worker of workers) worker.setPaused(paused);
  }

  workerOf({ topic, partition }: TopicPartition): PartitionWorker {
    const worker = this.#find({ topic, partition });
    if (worker) return worker;
    const message = `${topic}-${partition} is not assigned to this member of group ${this.options.group}`;
    throw new ThalwegError('FENCED_MEMBER', `${message}; onAssignment lists its partitions`);
  }

  #find({ topic, partition }: TopicPartition): PartitionWorker | undefined {
    if (typeof topic !== 'string' || typeof partition !== 'number') {
      throw new TypeError(
        `expected { topic: string, partition: number }, not ${typeOf(topic)} and ${typeOf(partition)}`,
      );
    }
    return [...this.#workers.values()].find(({ source }) => source.topic === topic && source.partition === partition);
  }

  async commit(record?: RecordMetadata): Promise<void> {
    if (record === undefined) for (const worker of this.#workers.values()) worker.mark();
    else if (typeof record.offset === 'bigint' && record.offset >= 0n) {
      this.workerOf(record).mark({ offset: record.offset + 1n });
    } else throw new TypeError('the offset to commit must be a bigint that is not negative');
    await this.#commitMarked();
  }

  #commitMarked(): Promise<void> {
    this.#pendingCommits++;
    const commit = this.#lastCommit.then(async () => {
      try {
        this.#lost.signal.throwIfAborted();
        // One request for each topic, because the coordinator rejects a whole request for one deleted topic.
        for (const topic of new Set(this.partitions.map(({ topic }) => topic))) await this.#commitTopic(topic);
      } catch (error) {
        if (!this.isLost && isLoss(error)) this.member.onLost(error);
        throw this.isLost ? this.#lost.signal.reason : error;
      } finally {
        this.#pendingCommits--;
      }
    });
    this.#lastCommit = commit.catch(() => {});
    return commit;
  }

  async #commitTopic(topic: string): Promise<void> {
    const due = [...this.#workers.values()].flatMap((worker) =>
      worker.source.topic === topic && worker.uncommitted ? [{ worker, position: worker.uncommitted }] : [],
    );
    if (due.length === 0) return;
    const offsets = due.map(({ worker: { source }, position: { offset, epoch = -1n } }) => ({
      topicId: source.topicId,
      partition: source.partition,
      offset: String(offset),
      leaderEpoch: String(epoch),
    }));
    const { group } = this.options;
    const bound = this.cluster.bound(this.#lost.signal);
    // A failed commit may take effect, so the old offsets no longer count as stored.
    for (const { worker } of due) worker.committed = undefined;
    try {
      await this.cluster.atCoordinator(group, bound, (coordinator) =>
        coordinator.call<unknown>(bound, (...rest) =>
          coordinator.group.commitOffsets({ group, offsets, ...this.member.stamp() }, ...rest),
        ),
      );
    } catch (error) {
      if (!hasReason(error, 'TOPIC_NOT_FOUND')) throw error;
    }
    for (const { worker, position } of due) worker.committed = position;
  }

  async #committed({ topicId, partition }: Partition, signal: AbortSignal): Promise<Position | undefined> {
    const bound = { deadline: Infinity, signal };
    const request = { group: this.options.group, partitions: [{ topicId, partitions: [partition] }] };
    const { offsets } = await this.cluster.atCoordinator(request.group, bound, (coordinator) =>
      coordinator.call<Offsets>(bound, (...rest) => coordinator.group.fetchOffsets(request, ...rest)),
    );
    const [found] = offsets;
    if (!found) return undefined;
    const epoch = BigInt(found.leaderEpoch);
    return { offset: BigInt(found.offset), epoch: epoch < 0n ? undefined : epoch };
  }
}

export function isLoss(error: unknown): error is ThalwegError {
  return hasReason(error, 'UNKNOWN_MEMBER', 'FENCED_MEMBER');
}
