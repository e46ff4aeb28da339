import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { status, type ClientDuplexStream, type ServiceError, type StatusObject } from '@grpc/grpc-js';
import { Assignment, isLoss } from './assignment.ts';
import type { Broker } from './broker.ts';
import { numeric, requireInt32, requireOneOf, requireSubscription, requireType } from './checks.ts';
import type { Cluster } from './cluster.ts';
import { fromStatus, hasReason, isRetriable, ThalwegError, warn } from './errors.ts';
import { waitAtMost } from './event-loop.ts';
import type { MemberAssignment__Output as Assigned } from './generated/thalweg/v1/MemberAssignment.ts';
import type { MemberCommand } from './generated/thalweg/v1/MemberCommand.ts';
import type { MemberEvent__Output as MemberEvent } from './generated/thalweg/v1/MemberEvent.ts';
import type { GroupConsumer, GroupHandler, GroupOptions, Handler } from './group.ts';
import { HandlerMonitor } from './handler-monitor.ts';
import { ENDS, requireSeekTarget } from './partition-reader.ts';
import type { ConsumerRecord, Partition, TopicPartition } from './records.ts';
import { deserialize, requireDeserializers } from './serdes.ts';

type Stream = ClientDuplexStream<MemberCommand, MemberEvent>;

const DEFAULT_SESSION_MILLIS = 10_000;
/** Leaves the broker time to reject a session timeout that is too short. */
const MIN_JOIN_MILLIS = 2_000;
const LEAVE_MILLIS = 5_000;
const CREDENTIAL_BACKOFF_MILLIS = 500;
const COMMIT_MILLIS = 200;
/** How long the aborted handlers of lost partitions may take to end before new ones start beside them. */
const ABORT_GRACE_MILLIS = 5_000;

/** One member's life, as in docs/design/coordinator.md. Its workers go on while it looks for a new coordinator. */
export class GroupMember<K, V> {
  readonly #stopped = new AbortController();
  readonly #failed = new AbortController();
  readonly #left = new AbortController();
  readonly #stopping = AbortSignal.any([this.#stopped.signal, this.#failed.signal]);
  readonly #monitor: HandlerMonitor;
  /** In a handler such as `(record, attempt = 1)`, the signal must not replace the default value. */
  readonly #takesSignal: boolean;
  #assignment: Assignment;
  #isPaused = false;
  #hasJoined = false;
  #isLeaving = false;
  #memberId = '';
  #memberEpoch = '0';
  #commitSequence = 0;
  #stream: Stream | undefined;
  /** The last of the changes of the workers, which happen one after the other. */
  #changed = Promise.resolve();
  private readonly cluster: Cluster;
  private readonly options: GroupOptions<K, V>;
  private readonly handler: GroupHandler<K, V>;

  constructor(cluster: Cluster, options: GroupOptions<K, V>, handler: GroupHandler<K, V>) {
    this.cluster = cluster;
    this.options = options;
    this.handler = handler;
    this.#takesSignal = typeof handler === 'function' && handler.length !== 1;
    this.#monitor = new HandlerMonitor(options, (error) => this.#failed.abort(error));
    this.#assignment = this.#newAssignment();
  }

  readonly controls: Pick<GroupConsumer, 'pause' | 'resume' | 'seek' | 'commit'> = {
    pause: (partitions) => this.#setPaused(true, partitions),
    resume: (partitions) => this.#setPaused(false, partitions),
    seek: (partition, to) => {
      requireSeekTarget('the target of a seek', to);
      this.#assignment.workerOf(partition).seek(to);
    },
    commit: async (record) => {
      if (this.#isLeaving) throw new ThalwegError('CLOSED', 'the consumer has left its group');
      await this.#assignment.commit(record);
    },
  };

  /** Aborts the running handlers, whose records a closed client can no longer commit. */
  abandon(): void {
    if (this.#assignment.partitions.length === 0) return;
    const error = new ThalwegError('CLOSED', 'the client was closed before the handlers finished');
    this.#failed.abort(error);
    void this.#assignment.abortHandlers(error);
  }

  async run(signal: AbortSignal): Promise<void> {
    this.#checkOptions();
    if (signal.aborted) return;
    signal.addEventListener('abort', () => this.#stopped.abort());
    const membership = this.#stayMember();
    const commits = setInterval(() => this.#autoCommit(), COMMIT_MILLIS).unref();
    await once(this.#stopping, 'abort');
    await this.#change(() => this.#keepOnly([]));
    clearInterval(commits);
    await this.#leave(membership);
    this.#failed.signal.throwIfAborted();
  }

  /** Follows a coordinator that moves, because the partitions would otherwise wait until the session expires. */
  async #leave(membership: Promise<void>): Promise<void> {
    this.#isLeaving = true;
    this.#stream?.end({ leave: {} });
    if (this.#memberId === '') this.#left.abort();
    const timer = setTimeout(() => {
      this.#left.abort();
      this.#stream?.cancel();
    }, LEAVE_MILLIS);
    await membership;
    clearTimeout(timer);
  }

  #checkOptions(): void {
    const { from, autoCommit, onAssignment, onRevoke, onLost } = this.options;
    requireSubscription(this.options);
    requireOneOf('from', from, ENDS);
    requireInt32({ sessionTimeoutMillis: this.#sessionTimeoutMillis });
    requireType('boolean', { autoCommit });
    requireType('function', { onAssignment, onRevoke, onLost });
    requireDeserializers(this.options);
    HandlerMonitor.check(this.options, this.handler);
  }

  /** 0 for the default, which `Number` of an unset variable selects too. */
  get #sessionTimeoutMillis(): number | undefined {
    const millis = numeric(this.options.sessionTimeoutMillis || 0);
    return typeof millis === 'number' ? Math.trunc(millis) : millis;
  }

  async #stayMember(): Promise<void> {
    const bound = { deadline: Infinity, signal: this.#left.signal };
    while (!bound.signal.aborted) {
      try {
        await this.cluster.atCoordinator(this.options.group, bound, (coordinator) => this.#attend(coordinator));
      } catch (error) {
        if (this.#isLeaving) return;
        // A credential that worked before may be renewed late. One that never worked is a configuration error.
        const awaitsCredential = this.#hasJoined && hasReason(error, 'UNAUTHENTICATED');
        if (isLoss(error)) {
          this.#lose(error);
          this.#memberId = '';
        } else if (awaitsCredential) {
          await this.#change(() => this.#keepOnly([]));
          await sleep(CREDENTIAL_BACKOFF_MILLIS);
        } else return this.#failed.abort(error);
      }
    }
  }

  /** One stream. Returns if it had joined and can be resumed, so that the next one begins without a pause. */
  async #attend(coordinator: Broker): Promise<void> {
    this.#left.signal.throwIfAborted();
    const { group, topics } = this.options;
    const sessionTimeoutMillis = this.#sessionTimeoutMillis;
    const stream = (this.#stream = coordinator.track(coordinator.group.membership()));
    const send = (command: MemberCommand) => stream === this.#stream && stream.writable && stream.write(command);
    const owner = this.#assignment;
    let heartbeats: NodeJS.Timeout | undefined;
    // The stream has no deadline, and keepalives detect neither a lost join nor a token function that hangs.
    const joinMillis = Math.max(MIN_JOIN_MILLIS, sessionTimeoutMillis || DEFAULT_SESSION_MILLIS);
    const joinTimeout = setTimeout(() => stream.cancel(), joinMillis);
    stream.on('data', ({ joined, assignment }: MemberEvent) => {
      if (owner.isLost) return;
      if (joined) {
        clearTimeout(joinTimeout);
        if (!this.#hasJoined) void this.#warnOfMissingTopics();
        this.#hasJoined = true;
        this.#memberId = joined.memberId;
        const beat = () => send({ heartbeat: { stall: this.#monitor.stall } });
        heartbeats ??= setInterval(beat, joined.heartbeatIntervalMillis);
      } else if (assignment) {
        this.#memberEpoch = assignment.memberEpoch;
        void this.#change(async () => {
          if (!owner.isLost) await this.#assign(assignment);
          if (!owner.isLost) send({ confirmed: { memberEpoch: assignment.memberEpoch } });
        });
      }
    });
    const habits = { startsAtLatest: this.options.from === 'latest', commits: this.options.autoCommit !== false };
    send({ join: { group, topics, sessionTimeoutMillis, memberId: this.#memberId, ...habits } });
    if (this.#isLeaving) stream.end({ leave: {} });
    const end = await new Promise<ThalwegError>((resolve) => {
      stream.on('error', (error: ServiceError) => resolve(fromStatus(error, coordinator.label)));
      stream.on('status', ({ code }: StatusObject) => {
        if (this.#isLeaving && code === status.OK) this.#left.abort();
        resolve(new ThalwegError('CONNECTION_LOST', `${coordinator.address} ended the stream`));
      });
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
        warn('TOPIC_NOT_FOUND', `group ${group} waits for topic ${topic}, which does not exist`);
      });
    }
  }

  #change(step: () => Promise<void>): Promise<void> {
    return (this.#changed = this.#changed.then(step).catch((error: unknown) => this.#failed.abort(error)));
  }

  async #assign({ owned }: Assigned): Promise<void> {
    const assignment = this.#assignment;
    const partitions = owned.flatMap(({ topic, topicId, partitions }) =>
      partitions.map((partition) => ({ topic, topicId, partition })),
    );
    await this.#keepOnly(partitions);
    if (this.#stopping.aborted || assignment.isLost) return;
    for (const partition of partitions) assignment.add(partition, this.#isPaused);
    this.options.onAssignment?.(partitions);
  }

  /** If the last commit fails, the next owner repeats some records. Only a stopping member reports that. */
  async #keepOnly(partitions: Partition[]): Promise<void> {
    await this.#assignment.keepOnly(partitions).catch((error: unknown) => {
      if (this.#stopping.aborted || !isRecoverable(error)) this.#failed.abort(error);
    });
  }

  #newAssignment(): Assignment {
    return new Assignment(this.cluster, this.options, {
      monitor: this.#monitor,
      stopping: this.#stopping,
      takesSignal: () => this.#takesSignal,
      handle: (record, signal) => this.#call(deserialize(record, this.options), signal),
      onHandlerFailure: (error) => this.#failed.abort(error),
      stamp: () => ({ memberId: this.#memberId, memberEpoch: this.#memberEpoch, sequence: ++this.#commitSequence }),
      onLost: (error) => {
        this.#lose(error);
        this.#stream?.cancel();
      },
      onFailure: (error) => this.#onWorkerFailure(error),
    });
  }

  /** Does not wait its turn among the changes, because a revocation may be waiting for a hung handler. */
  #lose(error: ThalwegError): void {
    const { partitions } = this.#assignment;
    const hadSession = this.#memberId !== '';
    if (error.reason === 'UNKNOWN_MEMBER') this.#memberId = '';
    const lost = this.#assignment;
    this.#assignment = this.#newAssignment();
    const handlers = lost.lose(error);
    void this.#change(() => waitAtMost(handlers, ABORT_GRACE_MILLIS));
    if (!hadSession) return;
    const { group, onLost } = this.options;
    try {
      if (onLost) onLost(partitions, error);
      else warn('MEMBERSHIP_LOST', `a member of group ${group} lost ${partitions.length} partitions: ${error.message}`);
    } catch (thrown) {
      this.#failed.abort(thrown);
    }
  }

  #setPaused(paused: boolean, partitions: readonly TopicPartition[] | undefined): void {
    this.#assignment.setPaused(paused, partitions);
    if (partitions === undefined) this.#isPaused = paused;
  }

  /** After a recoverable failure, the next tick commits the same positions or later ones. */
  #autoCommit(): void {
    if (this.options.autoCommit === false || this.#assignment.isCommitting) return;
    this.#assignment.commit().catch((error: unknown) => isRecoverable(error) || this.#failed.abort(error));
  }

  #call(record: ConsumerRecord<K, V>, signal: AbortSignal): unknown {
    return this.#takesSignal ? this.handler(record, signal) : (this.handler as Handler<K, V>)(record);
  }

  /** The next stream begins with the assignment, which starts new workers. */
  #onWorkerFailure(error: unknown): void {
    if (this.#stopping.aborted || !isRecoverable(error)) return this.#failed.abort(error);
    void this.#change(async () => {
      await this.#keepOnly([]);
      this.#stream?.cancel();
    });
  }
}

function isRecoverable(error: unknown): boolean {
  return isLoss(error) || isRetriable(error) || hasReason(error, 'UNAUTHENTICATED');
}
