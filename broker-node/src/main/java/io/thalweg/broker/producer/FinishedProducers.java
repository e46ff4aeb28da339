package io.thalweg.broker.producer;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Chooses the transactional producers that a partition forgets before their expiry. Some applications, such as Flink,
 * use a new producer id for each transaction, and a week of those would make the table large.
 */
final class FinishedProducers {
    /** How many finished producers a partition keeps, whatever their age. */
    static final int KEPT = 1_000;

    /** A producer's row refuses batches that a coordinator accepted before the marker, which takes only seconds. */
    static final long MIN_AGE_MILLIS = 300_000;

    private FinishedProducers() {}

    /** How many producers may finish between two calls of {@link #surplus}, so that each has a constant share. */
    static int interval(int producers) {
        return Math.max(KEPT, producers) / 8;
    }

    /** The ids of the oldest finished producers beyond the limit, at the append time of a marker. */
    static List<Long> surplus(Map<Long, ProducerState> producers, long nowMillis) {
        if (producers.size() <= KEPT) {
            return List.of();
        }
        return producers.entrySet().stream()
                .filter(producer -> isFinished(producer.getValue()))
                .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(ProducerState::lastAppendMillis)
                        .reversed()))
                .skip(KEPT)
                .filter(producer -> nowMillis - producer.getValue().lastAppendMillis() >= MIN_AGE_MILLIS)
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Whether the remembered batches belong to one transaction, which has ended. A producer with batches of several
     * transactions continues its sequence across them, and would have to abort if the partition forgot it.
     */
    private static boolean isFinished(ProducerState state) {
        SequencedBatch last = state.last();
        if (last == null) {
            return true;
        }
        long number = last.transactionNumber();
        return number != 0
                && number <= state.ended().number()
                && number == state.batches().get(0).transactionNumber();
    }
}
