import type { Cluster } from './cluster.ts';
import type { DescribeQueueResponse__Output as Queue } from './generated/thalweg/v1/DescribeQueueResponse.ts';
import type { QueueRecord } from './queue.ts';

/** Between the five deliveries that a queue with a dead-letter topic allows by default. */
const DELAYS_MILLIS = [1_000, 4_000, 16_000, 45_000];
const MAX_AGE_MILLIS = 30_000;
const LOOKUP_MILLIS = 10_000;

/**
 * With the broker's default back-off, five deliveries take 1.5 s, so a short outage would make good records dead
 * letters. A worker therefore asks for longer delays, unless the queue has its own back-off or delivery limit.
 */
export class QueueBackoff {
  #hasDefaults = Promise.resolve(false);
  #expires = -Infinity;
  private readonly cluster: Cluster;
  private readonly group: string;

  constructor(cluster: Cluster, group: string) {
    this.cluster = cluster;
    this.group = group;
  }

  /** Undefined for the queue's back-off. Never rejects. */
  async delayMillis({ attempt }: QueueRecord): Promise<number | undefined> {
    if (performance.now() > this.#expires) {
      this.#expires = performance.now() + MAX_AGE_MILLIS;
      const known = this.#hasDefaults;
      this.#hasDefaults = this.#lookUp().catch(() => known);
    }
    return (await this.#hasDefaults) ? DELAYS_MILLIS[attempt - 1] : undefined;
  }

  async #lookUp(): Promise<boolean> {
    const bound = { deadline: performance.now() + LOOKUP_MILLIS };
    const request = { group: this.group, skipFigures: true };
    const { storedSettings: stored } = await this.cluster.atAnyBroker(bound, (broker) =>
      broker.call<Queue>(bound, (...rest) => broker.queueAdmin.describeQueue(request, ...rest)),
    );
    // A native queue stores its defaults, 100 and auto. One that a Kafka client has created stores neither setting.
    const limit = stored['share.delivery.count.limit'];
    const hasDefaultLimit = limit === undefined || (limit === 'auto' && !!stored['errors.deadletterqueue.topic.name']);
    return hasDefaultLimit && (stored['retry.backoff.ms'] ?? '100') === '100' && !('retry.backoff.max.ms' in stored);
  }
}
