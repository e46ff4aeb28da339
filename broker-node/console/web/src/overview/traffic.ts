// Rates and latency, from the difference of two readings of the brokers' counters.
import { sum } from "../core/format.ts";
import type { BrokerStatistics } from "../protos.d.ts";

type Counter = "recordsIn" | "recordsOut" | "bytesIn" | "bytesOut";
type Pair = [before: BrokerStatistics, now: BrokerStatistics];

/** Per second; null where nothing was measured. */
export type Traffic = Record<Counter | "p50" | "p99", number | null>;

export function trafficBetween(before: BrokerStatistics[], now: BrokerStatistics[]): Traffic {
  // Counters begin anew with each start of a broker.
  const pairs = now.flatMap((late): Pair[] => {
    const early = before.find(
      (each) => each.brokerId === late.brokerId && each.startedAtMillis === late.startedAtMillis,
    );
    return early && Number(late.uptimeMillis) > Number(early.uptimeMillis) ? [[early, late]] : [];
  });
  const rate = (counter: Counter) =>
    pairs.length ? sum(pairs, (pair) => (1000 * growth(pair, counter)) / growth(pair, "uptimeMillis")) : null;
  return {
    recordsIn: rate("recordsIn"),
    recordsOut: rate("recordsOut"),
    bytesIn: rate("bytesIn"),
    bytesOut: rate("bytesOut"),
    p50: quantileMillis(pairs, 0.5),
    p99: quantileMillis(pairs, 0.99),
  };
}

const growth = ([before, now]: Pair, of: Counter | "uptimeMillis" | "produceCount") =>
  Number(now[of]) - Number(before[of]);

/** Linear within a bucket, as Prometheus does it; the last bound for what is slower still. */
function quantileMillis(pairs: Pair[], quantile: number): number | null {
  const rank = quantile * sum(pairs, (pair) => growth(pair, "produceCount"));
  if (rank === 0) return null;
  let lower = { millis: 0, count: 0 };
  for (const [index, bucket] of (pairs[0]?.[1].produceLatency ?? []).entries()) {
    const within = (broker: BrokerStatistics) => Number(broker.produceLatency[index]?.count ?? 0);
    const upper = {
      millis: Number(bucket.upperBoundMicros) / 1000,
      count: sum(pairs, ([before, now]) => within(now) - within(before)),
    };
    if (upper.count >= rank)
      return lower.millis + ((upper.millis - lower.millis) * (rank - lower.count)) / (upper.count - lower.count);
    lower = upper;
  }
  return lower.millis;
}
