import { decodeBatches } from './batch.js';
import type { Bound } from './broker.js';
import type { Cluster } from './cluster.js';
import { FetchSize } from './fetch-size.js';
import type { FetchResponse__Output as Fetched } from './generated/thalweg/v1/FetchResponse.js';
import type { ListOffsetsResponse__Output as Listed } from './generated/thalweg/v1/ListOffsetsResponse.js';
import type { ConsumerRecord, Partition, Position } from './records.js';

export type End = 'earliest' | 'latest';

const MAX_WAIT_MILLIS = 5_000;

/** Reads one partition. It waits for an absent leader until the signal comes. */
export class PartitionReader {
  /** Behind the last record that the caller is done with. */
  position: Position = { offset: 0n };
  readonly #bound: Bound;
  readonly #size: FetchSize;

  constructor(
    private readonly cluster: Cluster,
    private readonly source: Partition,
    signal: AbortSignal,
  ) {
    this.#bound = { deadline: Infinity, signal };
    this.#size = new FetchSize(cluster.fetchPool);
  }

  close(): void {
    this.#size.release();
  }

  async seek(end: End): Promise<void> {
    const { topicId, partition } = this.source;
    const request = { topicId, partition, [end]: true };
    const { offset } = await this.cluster.atLeader(this.source, this.#bound, (leader) =>
      leader.call<Listed>(this.#bound, (...rest) => leader.fetch.listOffsets(request, ...rest)),
    );
    this.position = { offset: BigInt(offset) };
  }

  /** The records of one answer. The position passes a record when the next one is asked for. */
  async fetch(): Promise<Iterable<ConsumerRecord>> {
    const request = {
      topicId: this.source.topicId,
      partition: this.source.partition,
      offset: String(this.position.offset),
      positionEpoch: this.position.epoch?.toString(),
      maxWaitMillis: MAX_WAIT_MILLIS,
    };
    const { batches } = await this.cluster.atLeader(this.source, this.#bound, (leader) =>
      leader.call<Fetched>(this.#bound, (...rest) =>
        leader.fetch.fetch({ ...request, maxBytes: this.#size.next(performance.now()) }, ...rest),
      ),
    );
    this.#size.receivedBytes = batches.length;
    return this.#records(batches);
  }

  *#records(batches: Buffer): Generator<ConsumerRecord> {
    for (const { records, end } of decodeBatches(this.source, batches)) {
      for (const record of records) {
        if (this.#bound.signal?.aborted) return;
        if (record.offset < this.position.offset) continue;
        yield record;
        this.position = { offset: record.offset + 1n, epoch: end.epoch };
      }
      this.position = end;
    }
  }
}
