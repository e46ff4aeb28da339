import { randomUUID } from 'node:crypto';
import { Metadata } from '@grpc/grpc-js';
import { isRecord, requireInt32, requireText, typeOf } from './checks.ts';
import type { Cluster } from './cluster.ts';
import { isRetriable, ThalwegError } from './errors.ts';
import type { CreateTopicResponse__Output as Created } from './generated/thalweg/v1/CreateTopicResponse.ts';
import type { DescribeTopicResponse__Output as Described } from './generated/thalweg/v1/DescribeTopicResponse.ts';

export interface NewTopic {
  name: string;
  /** The cluster's default if absent. */
  partitions?: number;
  /** By default 3, or the number of brokers if that is lower. */
  replicas?: number;
  /** Settings such as `retention.ms`. */
  config?: Record<string, string>;
}

export interface CreatedTopic {
  readonly name: string;
  readonly topicId: Buffer;
  readonly partitions: number;
  readonly replicas: number;
  /** For the operator, for example about too few replicas. */
  readonly warnings: string[];
}

export interface TopicDescription {
  readonly name: string;
  readonly topicId: Buffer;
  /** The settings that differ from their defaults. */
  readonly config: Record<string, string>;
  readonly partitions: PartitionDescription[];
}

export interface PartitionDescription {
  readonly partition: number;
  /** Null while the partition has no leader. */
  readonly leader: number | null;
  readonly replicas: number[];
  readonly inSync: number[];
  /** Null, like `highWatermark`, if the leader did not respond. */
  readonly logStart: bigint | null;
  readonly highWatermark: bigint | null;
}

/** How long a broker waits for the leaders of the partitions. */
const WAIT_MILLIS = 10_000;

export async function createTopic(cluster: Cluster, topic: NewTopic): Promise<CreatedTopic> {
  if (!isRecord(topic as unknown)) throw new TypeError(`expected { name, partitions }, not ${typeOf(topic)}`);
  const { name, partitions, replicas, config = {}, ...others } = topic;
  const [unknown] = Object.keys(others);
  if (unknown) throw new TypeError(`${unknown} is unknown; a topic has name, partitions, replicas and config`);
  requireText('name', name);
  requireInt32({ partitions, replicas }, 1);
  if (!isRecord(config)) throw new TypeError(`config must be a plain object, not ${typeOf(config)}`);
  for (const [setting, value] of Object.entries(config)) requireText(`the setting ${setting}`, value);
  const request = { name, partitions, replicas, config: { ...config } };
  const bound = { ...cluster.bound(), waitMillis: WAIT_MILLIS };
  // With the id, a retry gets the result of an attempt that took effect: see "Retried calls" in design/metadata.md.
  const callId = randomUUID();
  let [attempts, mayExist] = [0, false];
  try {
    const created = await cluster.atAnyBroker(bound, async (broker) => {
      const headers = new Metadata();
      headers.set('thalweg-attempt', `${callId}/${++attempts}`);
      try {
        return await broker.call<Created>(bound, (...rest) => broker.admin.createTopic(request, headers, ...rest));
      } catch (error) {
        mayExist ||= error instanceof ThalwegError && error.outcomeUnknown;
        throw error;
      }
    });
    cluster.requireMetadata(BigInt(created.metadataIndex), name);
    const { topicId, warnings } = created;
    return { name, topicId, partitions: created.partitions, replicas: created.replicas, warnings };
  } catch (error) {
    if (!mayExist || !(error instanceof ThalwegError)) throw error;
    // Only a broker that has examined the request knows the result of the earlier attempts.
    const unexamined = isRetriable(error) || error.reason === 'CLOSED' || error.reason === 'UNAUTHENTICATED';
    throw new ThalwegError(error.reason, error.message, error.metadata, error.outcomeUnknown || unexamined);
  }
}

export async function describeTopic(cluster: Cluster, name: string): Promise<TopicDescription> {
  requireText('the name of the topic', name);
  const bound = { ...cluster.bound(), waitMillis: WAIT_MILLIS };
  const { topic, positions } = await cluster.atCurrentBroker(bound, (broker) =>
    broker.call<Described>(bound, (...rest) => broker.admin.describeTopic({ name }, ...rest)),
  );
  if (!topic) throw new ThalwegError('UNKNOWN', `the broker did not describe topic ${name}`);
  const partitions = topic.partitions.map(({ partition, leader, replicas, inSync }) => {
    const known = positions[partition]?.error ? undefined : positions[partition];
    const [logStart, highWatermark] = known ? [BigInt(known.logStart), BigInt(known.highWatermark)] : [null, null];
    return { partition, leader: leader || null, replicas, inSync, logStart, highWatermark };
  });
  return { name, topicId: topic.topicId, config: topic.config, partitions };
}
