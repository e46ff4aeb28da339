import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from './cluster.js';
import { hasReason } from './errors.js';
import { PartitionReader, type End } from './partition-reader.js';
import type { ConsumerRecord, Partition, Position } from './records.js';

/** What a worker needs of its group. */
export interface Work {
  readonly from: End;
  committed(signal: AbortSignal): Promise<Position | undefined>;
  /** False if the record was not processed. */
  handle(record: ConsumerRecord): Promise<boolean>;
  commit(position: Position): Promise<void>;
  onFailure(error: unknown): void;
}

const UNKNOWN_TOPIC_PAUSE_MILLIS = 200;

/** Hands the records of an assigned partition to the handler, one at a time, and commits behind them. */
export class PartitionWorker {
  readonly #stopping = new AbortController();
  readonly #reader: PartitionReader;
  readonly #done: Promise<void>;
  #committed: Position | undefined;
  #placed = false;

  constructor(
    cluster: Cluster,
    source: Partition,
    private readonly work: Work,
  ) {
    this.#reader = new PartitionReader(cluster, source, this.#stopping.signal);
    this.#done = this.#run()
      .catch(work.onFailure)
      .finally(() => this.#reader.close());
  }

  /** Ends after the record in hand, and its commit. */
  stop(): Promise<void> {
    this.#stopping.abort();
    return this.#done;
  }

  async #run(): Promise<void> {
    while (!this.#stopping.signal.aborted) {
      const records = await this.#next();
      try {
        for (const record of records) {
          if (!(await this.work.handle(record))) return;
        }
      } finally {
        await this.#commit();
      }
    }
  }

  /** Nothing at first, so that the start is committed: the next owner would find another `latest`. */
  async #next(): Promise<Iterable<ConsumerRecord>> {
    try {
      if (this.#placed) return await this.#reader.fetch();
      await this.#place();
    } catch (error) {
      if (this.#stopping.signal.aborted) return [];
      if (hasReason(error, 'OFFSET_OUT_OF_RANGE')) this.#placed = false;
      // Either the topic is too new for the broker that was asked, or it is gone and will be revoked.
      else if (hasReason(error, 'TOPIC_NOT_FOUND')) await sleep(UNKNOWN_TOPIC_PAUSE_MILLIS);
      else throw error;
    }
    return [];
  }

  async #place(): Promise<void> {
    const outOfRange = this.#committed !== undefined;
    this.#committed ??= await this.work.committed(this.#stopping.signal);
    if (this.#committed && !outOfRange) this.#reader.position = this.#committed;
    else await this.#reader.seek(this.work.from);
    this.#placed = true;
  }

  async #commit(): Promise<void> {
    const { position } = this.#reader;
    if (!this.#placed || position.offset === this.#committed?.offset) return;
    await this.work.commit(position);
    this.#committed = position;
  }
}
