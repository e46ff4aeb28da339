import { randomInt } from 'node:crypto';
import { BATCH_BYTES } from './partition-writer.ts';

export const KEYLESS_ROUTINGS = ['ADAPTIVE', 'ROUND_ROBIN', 'STICKY'] as const;

/** How records without a key are spread. See docs/node.md. */
export type KeylessRouting = (typeof KEYLESS_ROUTINGS)[number];

/** A round adds at most an eighth to the backlog, so that a burst ends with about equal shares. */
const ROUNDS_PER_BACKLOG = 8;

/** Chooses the partitions for one topic's records without a key: in turn, a run of records for each. */
export class KeylessRouter {
  /** Of the records that `next` has routed. The caller subtracts those that have an outcome. */
  pendingBytes = 0;
  #partition = randomInt(1 << 30);
  #runBytes = 0;
  /** The same for all runs of a round, so that the partitions get equal shares. */
  #adaptiveRunBytes = 0;
  #runsLeftInRound = 0;
  private readonly routing: KeylessRouting;

  constructor(routing: KeylessRouting) {
    this.routing = routing;
  }

  next(partitions: readonly { leader: number }[], bytes: number): number {
    const count = partitions.length;
    this.#partition %= count;
    const isUsable = () => this.routing !== 'ADAPTIVE' || partitions[this.#partition]?.leader !== 0;
    if (this.#runBytes >= this.#maxRunBytes(count) || !isUsable()) {
      // If no partition has a leader, the last of these steps still reaches the next one.
      for (let step = 0; step === 0 || (step <= count && !isUsable()); step++) this.#advance(count);
    }
    this.#runBytes += bytes;
    this.pendingBytes += bytes;
    return this.#partition;
  }

  #maxRunBytes(count: number): number {
    if (this.routing === 'STICKY') return BATCH_BYTES;
    // A long run ends early once the backlog is gone.
    return this.routing === 'ADAPTIVE' ? Math.min(this.#adaptiveRunBytes, this.pendingBytes / count) : 0;
  }

  #advance(count: number): void {
    this.#partition = (this.#partition + 1) % count;
    this.#runBytes = 0;
    if (this.#runsLeftInRound-- > 0 && this.pendingBytes > 0) return;
    this.#runsLeftInRound = count - 1;
    this.#adaptiveRunBytes = Math.min(BATCH_BYTES, this.pendingBytes / count / ROUNDS_PER_BACKLOG);
  }
}
