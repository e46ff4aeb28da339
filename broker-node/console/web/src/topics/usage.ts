// How large and how busy topics are. It is a call of its own, so that a slow broker does not hold up a list.
import { call } from "../core/api.ts";
import { count, size } from "../core/format.ts";
import { usePoll } from "../core/poll.ts";
import type { TopicRow } from "../protos.d.ts";
import { type Sample, sampleOf, type Usage } from "./rates.ts";

export type WithUsage = TopicRow & { usage?: Usage };

/** Of one topic, or of all. */
export const useUsage = (topic = "") =>
  usePoll<Sample>(
    async (signal, last) =>
      sampleOf(await call("StatisticsService/DescribeTopicUsage", { topic }, signal), performance.now(), last),
    5000,
  );

export const withUsage = (rows: TopicRow[], sample?: Sample): WithUsage[] =>
  rows.map((row) => ({ ...row, usage: sample?.topics.get(row.name) }));

/** Marks a sum that lacks some partitions, or has counted one at both its old and its new leader. */
export function precision({ countedPartitions }: Usage, partitions: number): string {
  if (countedPartitions === partitions) return "";
  return countedPartitions < partitions ? "≥ " : "≈ ";
}

const figure =
  (text: (usage: Usage) => string) =>
  ({ usage, partitions }: WithUsage) =>
    usage?.countedPartitions ? precision(usage, partitions) + text(usage) : "–";

export const sizeText = figure(({ bytes }) => size(bytes));
export const recordsText = figure(({ records }) => count(records));
