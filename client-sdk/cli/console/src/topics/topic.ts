import { call } from "../core/api";
import type { PartitionInfo, TopicInfo } from "../protos";

export interface Partition extends PartitionInfo {
  /** What can be read; absent if no leader answers. */
  log?: { start: number; end: number };
  /** Of one replica; absent if the leader does not tell. */
  sizeBytes?: string;
}

export interface Topic extends TopicInfo {
  partitions: Partition[];
}

/** A topic with the positions of its logs beside its partitions. */
export async function describeTopic(name: string, signal: AbortSignal): Promise<Topic> {
  const { topic, positions } = await call("AdminService/DescribeTopic", { name }, signal);
  if (!topic) throw new Error("the response has no topic");
  const partitions = topic.partitions.map((partition, index) => {
    const at = positions[index];
    return at && !at.error
      ? { ...partition, sizeBytes: at.sizeBytes, log: { start: Number(at.logStart), end: Number(at.highWatermark) } }
      : partition;
  });
  return { ...topic, partitions };
}
