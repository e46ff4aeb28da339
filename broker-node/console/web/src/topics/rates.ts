// Sizes and rates of topics, from successive responses of DescribeTopicUsage.
import type { DescribeTopicUsageResponse, TopicUsage } from "../protos.d.ts";

const COUNTERS = ["recordsIn", "bytesIn", "recordsOut", "bytesOut"] as const;

export interface Usage {
  countedPartitions: number;
  bytes: number;
  records: number;
  /** Per second; absent until there are two comparable responses. */
  rates?: Record<(typeof COUNTERS)[number], number>;
}

export interface Sample {
  millis: number;
  /** Identifies the broker processes whose counters were summed. */
  brokers: string;
  topics: Map<string, Usage & { counters: TopicUsage }>;
}

function ratesBetween(before: TopicUsage | undefined, now: TopicUsage, seconds: number): Usage["rates"] {
  if (!before) return undefined;
  const rates = COUNTERS.map((name) => [name, (Number(now[name]) - Number(before[name])) / seconds] as const);
  // The counters of a recreated topic start again.
  return rates.some(([, rate]) => rate < 0) ? undefined : (Object.fromEntries(rates) as Usage["rates"]);
}

export function sampleOf(
  { topics, startedAtMillis }: DescribeTopicUsageResponse,
  millis: number,
  last?: Sample,
): Sample {
  const brokers = startedAtMillis.join();
  const before = last?.brokers === brokers && last.millis < millis ? last : undefined;
  const usage = (counters: TopicUsage) => ({
    counters,
    countedPartitions: counters.countedPartitions,
    bytes: Number(counters.sizeBytes),
    records: Number(counters.records),
    rates:
      before && ratesBetween(before.topics.get(counters.topic)?.counters, counters, (millis - before.millis) / 1000),
  });
  return { millis, brokers, topics: new Map(topics.map((each) => [each.topic, usage(each)])) };
}
