const MIN_BYTES = 1 << 20;
const MAX_BYTES = 6 << 20;
/** Well below the timeout of an attempt. */
const TARGET_MILLIS = 3_000;

/** What the readers of a client may hold in addition to their minimum. */
export class FetchPool {
  freeBytes = 12 << 20;
}

/** Enlarges a reader's fetches while the link and the application keep up, because each fetch takes a round trip. */
export class FetchSize {
  /** The size of the last response. */
  receivedBytes = 0;
  #borrowedBytes = 0;
  #startMillis = 0;
  private readonly pool: FetchPool;

  constructor(pool: FetchPool) {
    this.pool = pool;
  }

  /** The limit for an attempt that starts now. The caller is done with the previous response. */
  next(nowMillis: number): number {
    this.release();
    if (this.receivedBytes >= MIN_BYTES / 2) {
      const feasible = Math.floor((this.receivedBytes * TARGET_MILLIS) / (nowMillis - this.#startMillis));
      this.#borrowedBytes = Math.max(0, Math.min(Math.min(feasible, MAX_BYTES) - MIN_BYTES, this.pool.freeBytes));
      this.pool.freeBytes -= this.#borrowedBytes;
    }
    this.receivedBytes = 0;
    this.#startMillis = nowMillis;
    return MIN_BYTES + this.#borrowedBytes;
  }

  release(): void {
    this.pool.freeBytes += this.#borrowedBytes;
    this.#borrowedBytes = 0;
  }
}
