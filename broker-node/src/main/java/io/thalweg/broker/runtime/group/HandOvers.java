package io.thalweg.broker.runtime.group;

import io.thalweg.metadata.model.PartitionId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The first ends of the partitions whose new owners are about to look up where they begin. A request for an offset
 * names no group, so every client with the owner's id is given the lowest first end, until shortly after the first such
 * request. A confused consumer thus gets more records, never fewer. Thread-safe.
 */
public final class HandOvers {
    private static final int MAX_ENTRIES = 20_000;

    /** Kafka's Java client may ask only in its next poll. */
    static final long UNASKED_MILLIS = 300_000;

    /** For retries, and for the owner if another client has asked first. */
    static final long ASKED_MILLIS = 5_000;

    private record Key(PartitionId partition, String clientId) {}

    private record Offer(long offset, long untilMillis) {}

    private final Map<Key, Offer> offers = new LinkedHashMap<>(16, 0.75f, true);
    private final LongSupplier clockMillis;

    public HandOvers(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    public synchronized void expect(PartitionId partition, String clientId, long firstEnd) {
        long now = clockMillis.getAsLong();
        var key = new Key(partition, clientId);
        Offer former = offers.get(key);
        long offset = former == null || former.untilMillis() <= now ? firstEnd : Math.min(firstEnd, former.offset());
        offers.put(key, new Offer(offset, now + UNASKED_MILLIS));
        if (offers.size() > MAX_ENTRIES) {
            offers.remove(offers.keySet().iterator().next());
        }
    }

    /**
     * Returns the offset to give to a client that has asked for the start or the end of a partition.
     *
     * @param found the true answer
     */
    public synchronized long answer(PartitionId partition, String clientId, long start, long found) {
        long now = clockMillis.getAsLong();
        Offer offer = offers.computeIfPresent(
                new Key(partition, clientId),
                (_, known) -> known.untilMillis() <= now
                        ? null
                        : new Offer(known.offset(), Math.min(known.untilMillis(), now + ASKED_MILLIS)));
        return offer == null ? found : Math.min(found, Math.max(start, offer.offset()));
    }
}
