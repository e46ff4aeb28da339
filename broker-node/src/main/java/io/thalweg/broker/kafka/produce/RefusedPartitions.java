package io.thalweg.broker.kafka.produce;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The partitions for which one connection had a producer's first batch refused, and none taken since. Thread-safe.
 *
 * <p>A leader that does not know a producer cannot tell why: it has forgotten it, or it has refused its first batch and
 * now sees those that were sent behind. Clients need another error for each. After {@code UNKNOWN_PRODUCER_ID} they
 * number all open batches anew, which is right for the first case only, and after {@code OUT_OF_ORDER_SEQUENCE_NUMBER}
 * for its oldest open batch librdkafka gives up.
 */
final class RefusedPartitions {

    /** Clients choose the names, so a connection cannot be allowed to keep any number. */
    private static final int MOST_PARTITIONS = 1_000;

    /** Numbers in place of names, which can be long. */
    private final Set<Long> refused = ConcurrentHashMap.newKeySet();

    void onRefused(String topic, int partition) {
        if (refused.size() >= MOST_PARTITIONS) {
            refused.clear();
        }
        refused.add(number(topic, partition));
    }

    void onTaken(String topic, int partition) {
        if (!refused.isEmpty()) {
            refused.remove(number(topic, partition));
        }
    }

    boolean contains(String topic, int partition) {
        return refused.contains(number(topic, partition));
    }

    private static long number(String topic, int partition) {
        return (long) topic.hashCode() << Integer.SIZE | Integer.toUnsignedLong(partition);
    }
}
