package io.thalweg.client.api.listener;

import io.thalweg.client.api.consumer.OffsetReset;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;

/** Builds a listener. It needs a group and topics. Not thread-safe. Implemented by the library only. */
public interface ListenerBuilder<K, V> {
    /** Name of the group. */
    ListenerBuilder<K, V> group(String name);

    /** The topics to read. They may be created later. */
    ListenerBuilder<K, V> topics(Collection<String> names);

    /** The topics to read. They may be created later. */
    default ListenerBuilder<K, V> topics(String... names) {
        return topics(Arrays.asList(names));
    }

    /** Which records wait for each other. Default {@link Ordering#BY_KEY}. */
    ListenerBuilder<K, V> ordered(Ordering value);

    /** Worker threads, 1 to 10,000, however many partitions there are. Default 16. */
    ListenerBuilder<K, V> concurrency(int workers);

    /** Records that are taken and not finished. Each partition has an equal share, at least one. Default 10,000. */
    ListenerBuilder<K, V> maxInFlight(int records);

    /** What follows when the handler throws. Default 5 attempts, with a first delay of 100 ms. */
    ListenerBuilder<K, V> retry(Retry value);

    /**
     * The topic for records that cannot be deserialized or have used up their attempts. It is created if it is missing.
     * Default none: such a record ends the listener, and comes again after the next start.
     */
    ListenerBuilder<K, V> deadLetters(String topic);

    /** How long running records may take to finish when their partition is revoked, and on close. Default 20 s. */
    ListenerBuilder<K, V> drain(Duration timeout);

    /** How often finished records are committed. After a crash, those since then come again. Default 200 ms. */
    ListenerBuilder<K, V> commitInterval(Duration interval);

    /** Where to start without a committed offset, or when it is deleted. Default {@link OffsetReset#EARLIEST}. */
    ListenerBuilder<K, V> reset(OffsetReset value);

    /** Others take over when nothing was heard from this member for so long, 1 s to 5 min. Default 10 s. */
    ListenerBuilder<K, V> sessionTimeout(Duration timeout);

    /** A name that survives restarts: whoever joins with it takes over the partitions at once. Default none. */
    ListenerBuilder<K, V> staticId(String name);

    /**
     * Starts the listener. Does not wait for the cluster.
     *
     * @throws IllegalArgumentException if a setting is missing or wrong
     */
    Listener start(RecordHandler<K, V> handler);

    /**
     * Starts a listener that passes its handler up to {@code maxRecords} records of one partition at a time. It does
     * not wait for a batch to fill. Batches of a partition run in order, which satisfies every {@link Ordering}.
     *
     * @throws IllegalArgumentException if a setting is missing or wrong
     */
    default Listener startBatches(int maxRecords, BatchHandler<K, V> handler) {
        throw new UnsupportedOperationException(getClass().getName() + " does not support batches");
    }
}
