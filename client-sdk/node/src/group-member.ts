import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientDuplexStream, ServiceError } from '@grpc/grpc-js';
import type { Broker } from './broker.js';
import type { Cluster } from './cluster.js';
import { fromStatus, hasReason, isRetriable, ThalwegError } from './errors.js';
import type { FetchOffsetsResponse__Output as Offsets } from './generated/thalweg/v1/FetchOffsetsResponse.js';
import type { MemberAssignment__Output as Assignment } from './generated/thalweg/v1/MemberAssignment.js';
import type { MemberCommand } from './generated/thalweg/v1/MemberCommand.js';
import type { MemberEvent__Output as MemberEvent } from './generated/thalweg/v1/MemberEvent.js';
import type { End } from './partition-reader.js';
import { PartitionWorker } from './partition-worker.js';
import { partitionKey, type ConsumerRecord, type Partition, type Position } from './records.js';

export interface GroupOptions {
  group: string;
  topics: string[];
  /** Where to begin without a committed offset, or with one that is out of range. `earliest` by default. */
  from?: End;
  /** 10 000 by default. A handler must not block the event loop for so long. */
  sessionTimeoutMillis?: number;
  /** Hears of all partitions that the member owns from now on. */
  onAssignment?: (partitions: Partition[]) => void;
  signal?: AbortSignal;
}

export type Handler = (record: ConsumerRecord) => unknown;

type Stream = ClientDuplexStream<MemberCommand, MemberEvent>;

const DEFAULT_SESSION_MILLIS = 10_000;
/** Leaves the broker time to reject a session timeout that is too short. */
const MIN_JOIN_MILLIS = 2_000;
const LEAVE_MILLIS = 5_000;
const CREDENTIAL_BACKOFF_MILLIS = 500;

/** One member's life, as in docs/design/groups.md. Its workers go on while it looks for a new coordinator. */
export class GroupMember {
  readonly #workers = new Map<string, PartitionWorker>();
  readonly #failed = new AbortController();
  readonly #left = new AbortController();
  readonly #stopping: AbortSignal;
  #hasJoined = false;
  #memberId = '';
  #memberEpoch = '0';
  #stream: Stream | undefined;
  /** The last of the changes of the workers, which happen one after the other. */
  #changed = Promise.resolve();

  constructor(
    private readonly cluster: Cluster,
    private readonly options: GroupOptions,
    private readonly handler: Handler,
    signal: AbortSignal,
  ) {
    this.#stopping = AbortSignal.any([signal, this.#failed.signal]);
  }

  async run(): Promise<void> {
    if (this.#stopping.aborted) return;
    const membership = this.#stayMember();
    await once(this.#stopping, 'abort');
    await this.#revoke();
    this.#left.abort();
    this.#stream?.end({ leave: {} });
    const timer = setTimeout(() => this.#stream?.cancel(), LEAVE_MILLIS);
    await membership;
    clearTimeout(timer);
    this.#failed.signal.throwIfAborted();
  }

  async #stayMember(): Promise<void> {
    const bound = { deadline: Infinity, signal: this.#left.signal };
    while (!bound.signal.aborted) {
      try {
        await this.cluster.atCoordinator(this.options.group, bound, (coordinator) => this.#attend(coordinator));
      } catch (error) {
        if (bound.signal.aborted) return;
        // A credential that worked before may be renewed late. One that never worked is a configuration error.
        const awaitsCredential = this.#hasJoined && hasReason(error, 'UNAUTHENTICATED');
        if (!isLost(error) && !awaitsCredential) return this.#failed.abort(error);
        await this.#change(() => this.#revoke());
        if (awaitsCredential) await sleep(CREDENTIAL_BACKOFF_MILLIS);
        else this.#memberId = '';
      }
    }
  }

  /** One stream. Returns if it had joined and can be resumed, so that the next one begins without a pause. */
  async #attend(coordinator: Broker): Promise<void> {
    this.#left.signal.throwIfAborted();
    const { group, topics, sessionTimeoutMillis } = this.options;
    const stream = (this.#stream = coordinator.track(coordinator.group.membership()));
    const send = (command: MemberCommand) => stream === this.#stream && stream.writable && stream.write(command);
    let heartbeats: NodeJS.Timeout | undefined;
    // The stream has no deadline, and keepalives detect neither a lost join nor a token function that hangs.
    const joinMillis = Math.max(MIN_JOIN_MILLIS, sessionTimeoutMillis || DEFAULT_SESSION_MILLIS);
    const joinTimeout = setTimeout(() => stream.cancel(), joinMillis);
    stream.on('data', ({ joined, assignment }: MemberEvent) => {
      if (joined) {
        clearTimeout(joinTimeout);
        if (!this.#hasJoined) void this.#warnOfMissingTopics();
        this.#hasJoined = true;
        this.#memberId = joined.memberId;
        heartbeats ??= setInterval(() => send({ heartbeat: {} }), joined.heartbeatIntervalMillis);
      } else if (assignment) {
        this.#memberEpoch = assignment.memberEpoch;
        void this.#change(async () => {
          await this.#assign(assignment);
          send({ confirmed: { memberEpoch: assignment.memberEpoch } });
        });
      }
    });
    send({ join: { group, topics, sessionTimeoutMillis, memberId: this.#memberId } });
    const end = await new Promise<ThalwegError>((resolve) => {
      stream.on('error', (error: ServiceError) => resolve(fromStatus(error, coordinator.address)));
      stream.on('status', () =>
        resolve(new ThalwegError('CONNECTION_LOST', `${coordinator.address} ended the stream`)),
      );
    });
    stream.removeAllListeners('data');
    clearTimeout(joinTimeout);
    clearInterval(heartbeats);
    this.#stream = undefined;
    if (!heartbeats || !(end.retriable || end.reason === 'UNAUTHENTICATED')) throw end;
  }

  /** The member waits for a topic that does not exist, but its name may be misspelled. */
  async #warnOfMissingTopics(): Promise<void> {
    const { group, topics } = this.options;
    for (const topic of topics) {
      await this.cluster.topic(topic, this.cluster.bound(this.#stopping)).catch((error: unknown) => {
        if (!hasReason(error, 'TOPIC_NOT_FOUND')) return;
        const message = `group ${group} waits for topic ${topic}, which does not exist`;
        process.emitWarning(message, { type: 'ThalwegWarning', code: 'TOPIC_NOT_FOUND' });
      });
    }
  }

  #change(step: () => Promise<void>): Promise<void> {
    return (this.#changed = this.#changed.then(step).catch((error: unknown) => this.#failed.abort(error)));
  }

  async #assign({ owned }: Assignment): Promise<void> {
    const partitions = owned.flatMap(({ topic, topicId, partitions }) =>
      partitions.map((partition) => ({ topic, topicId, partition })),
    );
    await this.#revoke(new Set(partitions.map(partitionKey)));
    if (this.#stopping.aborted) return;
    for (const partition of partitions) {
      const key = partitionKey(partition);
      if (!this.#workers.has(key)) this.#workers.set(key, this.#worker(partition));
    }
    this.options.onAssignment?.(partitions);
  }

  async #revoke(kept = new Set<string>()): Promise<void> {
    const revoked = [...this.#workers].filter(([key]) => !kept.has(key));
    await Promise.all(revoked.map(([, worker]) => worker.stop()));
    for (const [key] of revoked) this.#workers.delete(key);
  }

  #worker(partition: Partition): PartitionWorker {
    return new PartitionWorker(this.cluster, partition, {
      from: this.options.from ?? 'earliest',
      committed: (signal) => this.#committed(partition, signal),
      handle: (record) => this.#handle(record),
      commit: (position) => this.#commit(partition, position),
      onFailure: (error) => this.#onWorkerFailure(error),
    });
  }

  async #handle(record: ConsumerRecord): Promise<boolean> {
    if (this.#stopping.aborted) return false;
    try {
      await this.handler(record);
      return true;
    } catch (error) {
      this.#failed.abort(error);
      return false;
    }
  }

  /** After a commit that failed it is in doubt what the member owns. The next stream begins by telling. */
  #onWorkerFailure(error: unknown): void {
    const recoverable = isLost(error) || isRetriable(error) || hasReason(error, 'UNAUTHENTICATED');
    if (this.#stopping.aborted || !recoverable) return this.#failed.abort(error);
    void this.#change(async () => {
      await this.#revoke();
      this.#stream?.cancel();
    });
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

  async #commit({ topicId, partition }: Partition, { offset, epoch = -1n }: Position): Promise<void> {
    const bound = this.cluster.bound();
    const request = {
      group: this.options.group,
      memberId: this.#memberId,
      memberEpoch: this.#memberEpoch,
      offsets: [{ topicId, partition, offset: String(offset), leaderEpoch: String(epoch) }],
    };
    await this.cluster.atCoordinator(request.group, bound, (coordinator) =>
      coordinator.call<unknown>(bound, (...rest) => coordinator.group.commitOffsets(request, ...rest)),
    );
  }
}

function isLost(error: unknown): boolean {
  return hasReason(error, 'UNKNOWN_MEMBER', 'FENCED_MEMBER');
}
