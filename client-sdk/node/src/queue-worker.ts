import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import { requireSubscription, requireType } from './checks.ts';
import type { Cluster } from './cluster.ts';
import { hasReason, isRetriable, ThalwegError } from './errors.ts';
import { waitAtMost } from './event-loop.ts';
import { HandlerMonitor, type HandlerOptions } from './handler-monitor.ts';
import { QueueBackoff } from './queue-backoff.ts';
import {
  acknowledge,
  receiveAt,
  type AcknowledgeOptions,
  type Outcome,
  type QueueOptions,
  type QueueRecord,
} from './queue.ts';
import { deserialize, requireDeserializers, type Deserializers } from './serdes.ts';

export interface WorkOptions<K = Buffer, V = Buffer> extends QueueOptions, HandlerOptions, Deserializers<K, V> {
  /** How many handlers run at the same time. 16 by default. */
  concurrency?: number;
  /**
   * Called when a handler throws or has lost its lock, and when the outcome of a record cannot be stored. The worker
   * continues, unless this function throws.
   */
  onError?: (error: unknown, record: QueueRecord) => void;
}

/**
 * `signal` is aborted if the lock has ended or the handler has timed out. The record is then delivered again, whatever
 * the handler returns.
 */
export type QueueHandler<K = Buffer, V = Buffer> = (record: QueueRecord<K, V>, signal: AbortSignal) => unknown;

/** Thrown by a handler to make its record a dead letter, without further attempts. */
export class RejectRecord extends Error {
  override readonly name = 'RejectRecord';
}

/** A stopping worker lets its last call complete: a canceled call could lock records that nobody receives. */
const WAIT_MILLIS = 1_000;
const MAX_RECORDS = 1_000;
const RENEWALS_PER_LOCK = 3;
/** A suspect record spends at most a tenth of its lock waiting for the others to be unlocked. */
const UNLOCK_WAITS_PER_LOCK = 10;
const MAX_SUSPECT_MILLIS = 60_000;
const CREDENTIAL_BACKOFF_MILLIS = 500;

/** Receives as many records as it has free handlers, renews their locks, and acknowledges them. */
export class QueueWorker<K, V> {
  readonly #running = new Set<Promise<void>>();
  /** The `lockLost` of each running handler. */
  readonly #locks = new Set<AbortController>();
  readonly #failed = new AbortController();
  readonly #stopping: AbortSignal;
  readonly #concurrency: number;
  readonly #monitor: HandlerMonitor;
  readonly #backoff: QueueBackoff;
  #hasReceived = false;
  #onFreeHandler = () => {};
  private readonly cluster: Cluster;
  private readonly options: WorkOptions<K, V>;
  private readonly handler: QueueHandler<K, V>;

  constructor(cluster: Cluster, options: WorkOptions<K, V>, handler: QueueHandler<K, V>, signal: AbortSignal) {
    this.cluster = cluster;
    this.options = options;
    this.handler = handler;
    this.#stopping = AbortSignal.any([signal, this.#failed.signal]);
    this.#concurrency = options.concurrency ?? 16;
    this.#monitor = new HandlerMonitor(options, (error) => this.#failed.abort(error));
    this.#backoff = new QueueBackoff(cluster, options.group);
  }

  async run(): Promise<void> {
    if (!Number.isInteger(this.#concurrency) || this.#concurrency < 1) {
      throw new RangeError(`concurrency must be a positive integer, not ${this.#concurrency}`);
    }
    requireSubscription(this.options);
    requireDeserializers(this.options);
    requireType('function', { onError: this.options.onError || undefined });
    HandlerMonitor.check(this.options, this.handler);
    while (!this.#stopping.aborted) {
      const free = this.#concurrency - this.#running.size;
      if (free === 0) await new Promise<void>((resolve) => (this.#onFreeHandler = resolve));
      else await this.#dispatch(await this.#receive(Math.min(free, MAX_RECORDS)));
    }
    await Promise.all(this.#running);
    this.#failed.signal.throwIfAborted();
  }

  /** Aborts the running handlers, whose locks a closed client can no longer renew. */
  abandon(): void {
    if (this.#locks.size === 0) return;
    const error = new ThalwegError('CLOSED', 'the client was closed before the handler finished');
    this.#failed.abort(error);
    for (const lockLost of this.#locks) lockLost.abort(error);
  }

  async #receive(maxRecords: number): Promise<QueueRecord[]> {
    const request = { ...this.options, maxRecords, waitMillis: WAIT_MILLIS };
    try {
      const records = await this.cluster.atAnyBroker({ deadline: Infinity, signal: this.#stopping }, (broker) =>
        receiveAt(broker, { deadline: Infinity }, request),
      );
      this.#hasReceived = true;
      return records;
    } catch (error) {
      if (this.#awaitsCredential(error)) await sleep(CREDENTIAL_BACKOFF_MILLIS);
      else if (!this.#stopping.aborted) this.#failed.abort(error);
      return [];
    }
  }

  /** A credential that worked before may be renewed late. One that never worked is a configuration error. */
  #awaitsCredential(error: unknown): boolean {
    return this.#hasReceived && hasReason(error, 'UNAUTHENTICATED');
  }

  /**
   * A crash fails every record that the process holds, so the worker holds one suspect record at a time. It waits for
   * that record only for a while, so that a stuck handler does not stop the worker.
   */
  async #dispatch(records: QueueRecord[]): Promise<void> {
    const received = performance.now();
    for (const record of records) if (!record.suspect) void this.#start(record, received);
    const [suspect, ...others] = records.filter((record) => record.suspect);
    if (!suspect) return;
    const unlocked = Promise.all(others.map((other) => this.#track(this.#settle(other, 'unlock'))));
    await waitAtMost(unlocked, suspect.lockMillis / UNLOCK_WAITS_PER_LOCK);
    await waitAtMost(this.#start(suspect, received), Math.min(suspect.lockMillis, MAX_SUSPECT_MILLIS));
  }

  #start(record: QueueRecord, received: number): Promise<void> {
    return this.#track(this.#stopping.aborted ? this.#settle(record, 'unlock') : this.#process(record, received));
  }

  /** The result never rejects. */
  #track(task: Promise<void>): Promise<void> {
    const work: Promise<void> = task
      .catch((error) => this.#failed.abort(error))
      .finally(() => {
        this.#running.delete(work);
        this.#onFreeHandler();
      });
    this.#running.add(work);
    return work;
  }

  async #process(record: QueueRecord, received: number): Promise<void> {
    const [handled, lockLost] = [new AbortController(), new AbortController()];
    this.#locks.add(lockLost);
    void this.#renew(record, received, handled.signal, lockLost);
    const abort = new AbortController();
    lockLost.signal.addEventListener('abort', () => abort.abort(lockLost.signal.reason));
    const { slice } = this.cluster;
    let failure: { error: unknown; delayMillis?: number } | undefined;
    try {
      while (slice.isOver) await slice.next();
      abort.signal.throwIfAborted();
      await this.#monitor.run(record, abort, () => this.handler(deserialize(record, this.options), abort.signal));
    } catch (error) {
      const isReleased = !(error instanceof RejectRecord) && !lockLost.signal.aborted;
      failure = { error, delayMillis: isReleased ? await this.#backoff.delayMillis(record) : undefined };
    }
    handled.abort();
    this.#locks.delete(lockLost);
    // A handler that has lost its lock may have returned without finishing its work.
    if (lockLost.signal.aborted) return this.#report(failure ? failure.error : lockLost.signal.reason, record);
    if (!failure) return this.#settle(record, 'accept');
    const { error, delayMillis } = failure;
    this.#report(error, record);
    const outcome = error instanceof RejectRecord ? 'reject' : 'release';
    await this.#settle(record, outcome, { message: describe(error), delayMillis });
  }

  #report(error: unknown, record: QueueRecord): void {
    try {
      if (this.options.onError) this.options.onError(error, record);
    } catch (thrown) {
      this.#failed.abort(thrown);
    }
  }

  /** The lock also expires while no broker can be reached, and if the group forbids renewals. */
  async #renew(record: QueueRecord, received: number, handled: AbortSignal, lockLost: AbortController): Promise<void> {
    const expire = () => lockLost.abort(new ThalwegError('LOCK_LOST', 'the lock expired before it was renewed'));
    const ended = AbortSignal.any([handled, lockLost.signal]);
    let expiry = setTimeout(expire, Math.max(0, received + record.lockMillis - performance.now()));
    for (const end of [handled, lockLost.signal]) end.addEventListener('abort', () => clearTimeout(expiry));
    while (!ended.aborted) {
      try {
        await sleep(record.lockMillis / RENEWALS_PER_LOCK, undefined, { signal: ended, ref: false });
        const sent = performance.now();
        await acknowledge(this.cluster, { deadline: Infinity, signal: ended }, record, 'renew');
        clearTimeout(expiry);
        if (!ended.aborted) expiry = setTimeout(expire, Math.max(0, sent + record.lockMillis - performance.now()));
      } catch (error) {
        if (ended.aborted || this.#awaitsCredential(error)) continue;
        if (hasReason(error, 'INVALID_REQUEST')) return;
        if (!hasReason(error, 'LOCK_LOST')) this.#failed.abort(error);
        return lockLost.abort(error);
      }
    }
  }

  /** If the outcome cannot be stored, the lock ends and the record is delivered again. */
  async #settle(record: QueueRecord, outcome: Outcome, options?: AcknowledgeOptions): Promise<void> {
    try {
      await acknowledge(this.cluster, this.cluster.bound(), record, outcome, options);
    } catch (error) {
      if (!hasReason(error, 'LOCK_LOST') && !isRetriable(error) && !this.#awaitsCredential(error)) throw error;
      this.#report(error, record);
    }
  }
}

/** A handler can throw any value. `String` hides the fields of an object, and fails if it has no prototype. */
function describe(thrown: unknown): string {
  return thrown instanceof Error || typeof thrown === 'string'
    ? String(thrown)
    : inspect(thrown, { breakLength: Infinity });
}
