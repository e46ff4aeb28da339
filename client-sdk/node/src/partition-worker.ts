import { setTimeout as sleep } from 'node:timers/promises';
import type { Bound } from './broker.ts';
import type { Cluster } from './cluster.ts';
import { hasReason, ThalwegError, warn } from './errors.ts';
import { waitUnless } from './event-loop.ts';
import { RecordsExpired } from './expiry.ts';
import type { HandlerMonitor } from './handler-monitor.ts';
import { PartitionReader, type End, type SeekTarget } from './partition-reader.ts';
import type { ConsumerRecord, Partition, Position } from './records.ts';

/** What a worker needs of its group. */
export interface Work {
  readonly group: string;
  /** The application's choice, with which it accepts the loss of expired records. */
  readonly from: End | undefined;
  readonly monitor: HandlerMonitor;
  /** No handler may start once it is aborted. */
  readonly stopping: AbortSignal;
  /** Whether the handler gets the signal, which must then be its own for each record. */
  takesSignal(): boolean;
  committed(signal: AbortSignal): Promise<Position | undefined>;
  /** Returns or throws what the handler does. */
  handle(record: ConsumerRecord, signal: AbortSignal): unknown;
  onHandlerFailure(error: unknown): void;
  /** Commits the marked positions. */
  commit(): Promise<void>;
  /** Resolves when the commits that have begun are over. */
  commitsEnded(): Promise<void>;
  onFailure(error: unknown): void;
}

const UNKNOWN_TOPIC_PAUSE_MILLIS = 200;
const LAST_SEEK_MILLIS = 5_000;

/** Hands the records of an assigned partition to the handler, one at a time, and knows what to commit. */
export class PartitionWorker {
  /** The last position that the coordinator has confirmed. */
  committed: Position | undefined;
  readonly #reader: PartitionReader;
  readonly #done: Promise<void>;
  /** Where to go before the next record. While it is set, the reader's position means nothing. */
  #target: SeekTarget | 'committed' | 'reset' | undefined = 'committed';
  #marked: Position | undefined;
  /** Aborted by `stop` and `seek`. */
  #step = new AbortController();
  #handler: AbortController | undefined;
  #state: 'running' | 'stopped' | 'abandoned' = 'running';
  #hasEnded = false;
  #wake = () => {};
  private readonly cluster: Cluster;
  readonly source: Partition;
  private readonly work: Work;
  private paused: boolean;

  constructor(cluster: Cluster, source: Partition, work: Work, paused: boolean) {
    this.cluster = cluster;
    this.source = source;
    this.work = work;
    this.paused = paused;
    this.#reader = new PartitionReader(cluster, source, work.group);
    this.#done = this.#run()
      .catch(work.onFailure)
      .finally(() => this.#reader.close());
  }

  get uncommitted(): Position | undefined {
    return this.#marked?.offset === this.committed?.offset ? undefined : this.#marked;
  }

  /** Marks a position for the next commit, by default that after the finished records. Only a seek moves it back. */
  mark(position = this.#target === undefined ? this.#reader.position : undefined): void {
    if (position && !(this.#marked && this.#marked.offset > position.offset)) this.#marked = position;
  }

  setPaused(paused: boolean): void {
    this.paused = paused;
    this.#wake();
  }

  seek(target: SeekTarget): void {
    if (this.#hasEnded) {
      const { topic, partition } = this.source;
      throw new ThalwegError('FENCED_MEMBER', `cannot seek in ${topic}-${partition}, which is being given up`);
    }
    this.#target = target;
    this.#interrupt();
  }

  get #isRunning(): boolean {
    return this.#state === 'running';
  }

  /** Ends after the record in hand. */
  stop(): Promise<void> {
    if (this.#isRunning) this.#state = 'stopped';
    this.#interrupt();
    return this.#done;
  }

  /** Like `stop`, but aborts the signal of the handler. */
  abandon(reason: unknown): Promise<void> {
    this.#state = 'abandoned';
    this.#handler?.abort(reason);
    return this.stop();
  }

  #interrupt(): void {
    this.#step.abort();
    this.#wake();
  }

  async #run(): Promise<void> {
    while (this.#isRunning) {
      if (this.#step.signal.aborted) this.#step = new AbortController();
      const { signal } = this.#step;
      const isSeek = this.#hasSeek;
      try {
        if (this.#target === undefined) await this.#handleFetch(signal);
        else await this.#place({ deadline: Infinity, signal });
      } catch (error) {
        if (signal.aborted) continue;
        if (error instanceof RecordsExpired) this.#acceptLoss(error);
        else if (hasReason(error, 'OFFSET_OUT_OF_RANGE') && !isSeek) this.#target = 'reset';
        // Either the topic is too new for the broker that was asked, or it is gone and will be revoked.
        else if (hasReason(error, 'TOPIC_NOT_FOUND')) await sleep(UNKNOWN_TOPIC_PAUSE_MILLIS);
        else throw error;
      }
    }
    this.#hasEnded = true;
    // The next owner must start where the application has asked to.
    if (this.#state === 'stopped' && this.#hasSeek) {
      await this.#place({ deadline: performance.now() + LAST_SEEK_MILLIS });
    }
  }

  #acceptLoss(error: RecordsExpired): void {
    if (this.work.from === undefined) throw error;
    warn('RECORDS_EXPIRED', error.loss);
    if (!error.isGap) this.#target = 'reset';
  }

  get #hasSeek(): boolean {
    return this.#target !== undefined && this.#target !== 'committed' && this.#target !== 'reset';
  }

  async #handleFetch(signal: AbortSignal): Promise<void> {
    const { slice } = this.cluster;
    const { monitor, stopping } = this.work;
    // The worker ends once a record's controller is aborted.
    const shared = this.work.takesSignal() ? undefined : new AbortController();
    // A member that cannot commit may have lost the partition, so it does not read on.
    await waitUnless(signal, this.work.commitsEnded());
    for (const record of await this.#reader.fetch(signal)) {
      while (!signal.aborted && (this.paused || slice.isOver)) {
        await (this.paused ? new Promise<void>((resolve) => (this.#wake = resolve)) : slice.next());
      }
      if (signal.aborted) return;
      if (!record) continue;
      if (stopping.aborted) return void this.stop();
      const abort = (this.#handler = shared ?? new AbortController());
      const run = monitor.begin(record, abort);
      try {
        await monitor.call(run, () => this.work.handle(record, abort.signal));
      } catch (error) {
        this.work.onHandlerFailure(error);
        return void this.stop();
      } finally {
        monitor.end(run);
        this.#handler = undefined;
      }
      if (abort.signal.aborted) return void this.stop();
    }
  }

  async #place(bound: Bound): Promise<void> {
    const [target = 'committed', isSeek] = [this.#target, this.#hasSeek];
    if (target === 'committed') this.committed = await this.work.committed(this.#step.signal);
    const found = target === 'committed' ? this.committed : undefined;
    const place = target === 'committed' || target === 'reset' ? (this.work.from ?? 'earliest') : target;
    const position = found ?? (await this.#reader.locate(place, bound));
    bound.signal?.throwIfAborted();
    this.#reader.position = position;
    this.#target = undefined;
    this.#marked = isSeek ? undefined : position;
    // The start is committed before the first record: the next owner would find another `latest`.
    if (this.uncommitted) await waitUnless(this.#step.signal, this.work.commit());
  }
}
