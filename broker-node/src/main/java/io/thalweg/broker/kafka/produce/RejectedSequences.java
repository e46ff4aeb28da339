package io.thalweg.broker.kafka.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.record.KafkaHeader.Sequence;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The lowest sequence that one connection had rejected, for each producer and partition that had no batch accepted
 * since. Thread-safe.
 *
 * <p>A leader that does not know a producer cannot tell why: it has forgotten the producer, or it has rejected the
 * first batch and sees those that were sent after it. Clients need a different error for each. After {@code
 * UNKNOWN_PRODUCER_ID} they renumber all pending batches, which is right only in the first case. After {@code
 * OUT_OF_ORDER_SEQUENCE_NUMBER} for its oldest pending batch, librdkafka gives up.
 */
final class RejectedSequences {

    /** A batch that was not retried for this long was given up, or stored through another connection. */
    static final long RETENTION_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Clients choose the keys, so their number and size are limited. */
    static final int MAX_ENTRIES = 1_000;

    private static final int MAX_TOPIC_CHARS = 249;

    private record Key(String topic, int partition, long producerId) implements Comparable<Key> {
        private static final Comparator<Key> ORDER = Comparator.comparing(Key::topic)
                .thenComparingInt(Key::partition)
                .thenComparingLong(Key::producerId);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    private record Rejected(Sequence sequence, long nanos) {}

    private final LongSupplier nanos;
    private final Object lock = new Object();

    /** The oldest first. */
    @GuardedBy("lock")
    private final Map<Key, Rejected> lowest = new LinkedHashMap<>();

    RejectedSequences(LongSupplier nanos) {
        this.nanos = nanos;
    }

    void onRejected(String topic, int partition, Sequence sequence) {
        synchronized (lock) {
            Sequence known = lowest(topic, partition, sequence);
            boolean replaces = known == null
                    ? lowest.size() < MAX_ENTRIES && topic.length() <= MAX_TOPIC_CHARS
                    : sequence.epoch() > known.epoch()
                            || (sequence.epoch() == known.epoch() && sequence.first() <= known.first());
            if (replaces) {
                var key = new Key(topic, partition, sequence.producerId());
                lowest.remove(key);
                lowest.put(key, new Rejected(sequence, nanos.getAsLong()));
            }
        }
    }

    void onAccepted(String topic, int partition, Sequence sequence) {
        synchronized (lock) {
            if (!lowest.isEmpty()) {
                lowest.remove(new Key(topic, partition, sequence.producerId()));
            }
        }
    }

    /** Whether the batch follows a rejected batch with sequence 0. */
    boolean followsRejectedStart(String topic, int partition, Sequence sequence) {
        Sequence known = lowest(topic, partition, sequence);
        return known != null && known.first() == 0;
    }

    /** Whether the batch repeats a rejected one, and no earlier batch was rejected. */
    boolean retriesLowest(String topic, int partition, Sequence sequence) {
        return sequence.equals(lowest(topic, partition, sequence));
    }

    private @Nullable Sequence lowest(String topic, int partition, Sequence sequence) {
        synchronized (lock) {
            if (lowest.isEmpty()) {
                return null;
            }
            var oldestFirst = lowest.values().iterator();
            while (oldestFirst.hasNext()
                    && nanos.getAsLong() - oldestFirst.next().nanos() >= RETENTION_NANOS) {
                oldestFirst.remove();
            }
            Rejected known = lowest.get(new Key(topic, partition, sequence.producerId()));
            return known == null ? null : known.sequence();
        }
    }
}
