// The first import must stay first.
import { removeGlobalRequire } from './bundle-require.js';

export { ThalwegClient, type ClientOptions, type ReadOptions } from './client.js';
export type { Compression } from './compression.js';
export { ThalwegError } from './errors.js';
export type { GroupConsumer, GroupHandler, GroupOptions, Handler } from './group.js';
export type { HandlerOptions } from './handler-monitor.js';
export type { KeylessRouting } from './keyless-router.js';
export type { SeekTarget } from './partition-reader.js';
export { murmur2, partitionOf, type Partitioner } from './partitioner.js';
export type { ProducerRecord } from './producer.js';
export type { AcknowledgeOptions, Outcome, QueueOptions, QueueRecord, ReceiveOptions } from './queue.js';
export { RejectRecord, type QueueHandler, type WorkOptions } from './queue-worker.js';
export type { ConsumerRecord, Partition, RecordMetadata, TopicPartition } from './records.js';
export { Serdes, type Deserializer, type Serde, type Serializer } from './serdes.js';
export type { TlsOptions } from './tls.js';
export type { CreatedTopic, NewTopic, PartitionDescription, TopicDescription } from './topics.js';

removeGlobalRequire();
