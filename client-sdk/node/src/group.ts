// What an application sees of a consumer group.
import type { ThalwegError } from './errors.ts';
import type { HandlerOptions } from './handler-monitor.ts';
import type { End, SeekTarget } from './partition-reader.ts';
import type { ConsumerRecord, Partition, RecordMetadata, TopicPartition } from './records.ts';
import type { Running } from './running.ts';
import type { Deserializers } from './serdes.ts';

export interface GroupOptions<K = Buffer, V = Buffer> extends HandlerOptions, Deserializers<K, V> {
  group: string;
  topics: string[];
  /**
   * Where to begin without a committed offset, and where to continue if unread records have expired. By default, a
   * member begins at `earliest`, and fails with OFFSET_OUT_OF_RANGE after such a loss.
   */
  from?: End;
  /** 10 000 by default. A handler must not block the event loop for so long. */
  sessionTimeoutMillis?: number;
  /** By default, finished records are committed every 200 ms and before a partition is given up. */
  autoCommit?: boolean;
  /** Hears of all partitions that the member owns from now on. */
  onAssignment?: (partitions: Partition[]) => void;
  /** Awaited after the handlers of these partitions have ended and before they are given up. It may commit. */
  onRevoke?: (partitions: Partition[]) => unknown;
  /**
   * Called in place of a process warning when the member has lost its partitions, which others may own already. Their
   * uncommitted records are handled again. The member rejoins.
   */
  onLost?: (partitions: Partition[], error: ThalwegError) => void;
  signal?: AbortSignal;
}

export type Handler<K = Buffer, V = Buffer> = (record: ConsumerRecord<K, V>) => unknown;

/** `signal` is aborted if the partition is lost, the handler times out, or `close` stops waiting for it. */
export type GroupHandler<K = Buffer, V = Buffer> = (record: ConsumerRecord<K, V>, signal: AbortSignal) => unknown;

/** Controls a member, also from its handler and callbacks. */
export interface GroupConsumer extends Running {
  /** Starts no more handlers for these partitions; by default for all, including those that are assigned later. */
  pause(partitions?: readonly TopicPartition[]): void;
  resume(partitions?: readonly TopicPartition[]): void;
  /** Continues an assigned partition at an offset, an end of the log or a time, after its running handler. */
  seek(partition: TopicPartition, to: SeekTarget): void;
  /** Commits the finished records of all partitions, or the partition of `record` up to and including it. */
  commit(record?: RecordMetadata): Promise<void>;
}
