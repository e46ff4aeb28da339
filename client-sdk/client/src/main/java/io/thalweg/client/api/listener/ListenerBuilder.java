package io.thalweg.client.api.listener;

import io.thalweg.client.api.consumer.OffsetReset;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;

/**
 * Builds a listener. The group and the topics are required. Not thread-safe. Applications must not implement this
 * interface.
 */
public interface ListenerBuilder<K, V> {
    /** Sets the consumer group, or the share group of a {@link #queue}. */
    ListenerBuilder<K, V> group(String name);

    /** Sets the topics to consume. They do not have to exist yet. */
    ListenerBuilder<K, V> topics(Collection<String> names);

    /** Sets the topics to consume. They do not have to exist yet. */
    default ListenerBuilder<K, V> topics(String... names) {
        return topics(Arrays.asList(names));
    }

    /** Sets the ordering guarantee. Default {@link Ordering#BY_KEY}. */
    ListenerBuilder<K, V> ordered(Ordering value);

    /** Sets the number of worker threads, from 1 to 10,000, independently of the number of partitions. Default 16. */
    ListenerBuilder<K, V> concurrency(int workers);

    /**
     * Sets the maximum number of records that are polled but not finished. Each partition gets an equal share, of at
     * least one record. Default 10,000.
     */
    ListenerBuilder<K, V> maxInFlight(int records);

    /**
     * Sets the retry policy for handler exceptions. Default {@link Retry#backoff(Duration)} with 100 ms, which makes 11
     * attempts in 81 s.
     */
    ListenerBuilder<K, V> retry(Retry value);

    /**
     * Sets how long one call of the handler may take, for a record or for a whole batch. After that, the handler is
     * interrupted. When it returns or throws, its output is discarded, and the attempt fails with a
     * {@link java.util.concurrent.TimeoutException}. A handler that ignores the interrupt keeps its worker and its
     * record until it returns, so that neither a retry nor the next record of the key overlaps with it. Default none.
     */
    default ListenerBuilder<K, V> handlerTimeout(Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " does not support a handler timeout");
    }

    /**
     * Sets the dead-letter topic for records that cannot be deserialized or have exhausted their attempts. The topic is
     * created if it does not exist. Default none: such a record stops the listener, and is redelivered after a restart.
     */
    ListenerBuilder<K, V> deadLetters(String topic);

    /**
     * Sets how long running handlers may take to finish when their partition is revoked or the listener is closed.
     * Default 20 s.
     */
    ListenerBuilder<K, V> drain(Duration timeout);

    /**
     * Sets how often finished records are committed. After a crash, records finished since the last commit are
     * redelivered. Default 200 ms.
     */
    ListenerBuilder<K, V> commitInterval(Duration interval);

    /**
     * Sets where to start if there is no committed offset, or if the offset no longer exists. Without a policy, the
     * listener starts at the earliest record, and stops with {@code OFFSET_OUT_OF_RANGE} if unread records expire.
     */
    ListenerBuilder<K, V> reset(OffsetReset value);

    /** Sets the time after which an unresponsive member is removed from the group, from 1 s to 5 min. Default 10 s. */
    ListenerBuilder<K, V> sessionTimeout(Duration timeout);

    /**
     * Enables static membership: a listener that joins with the same id, for example after a restart, takes over this
     * member's partitions immediately. Default none.
     */
    ListenerBuilder<K, V> staticId(String name);

    /**
     * Writes the handlers' {@link Output}, the dead letters and the offsets in transactions, so that consumers see the
     * output of each record exactly once. A handler may still be called again after a failure, so its other side
     * effects can repeat. Default off.
     *
     * <p>The producers that are passed to the output must belong to the listener's client. Only their serializers,
     * partitioner and compression are used. Transactions commit as soon as possible, regardless of the commit
     * interval.
     */
    default ListenerBuilder<K, V> exactlyOnce() {
        throw new UnsupportedOperationException(getClass().getName() + " does not support transactions");
    }

    /**
     * Reads the topics as a work queue: the group is a share group, any listener receives any record, and each record
     * is acknowledged separately. There can be more listeners than partitions, and the brokers count the attempts.
     * Default off.
     *
     * <p>{@link #ordered}, {@link #retry}, {@link #deadLetters}, {@link #reset} and {@link #scheduled} become the
     * settings of a new group. If the group exists, its ordering and each option that you set must match, or the
     * listener fails with {@code INVALID_CONFIG}. Leave out the options that operators should be able to change.
     * Without {@code retry} and a dead-letter topic, a record is retried until it succeeds.
     *
     * <p>The start rejects {@link Ordering#BY_PARTITION}, {@link OffsetReset#FAIL}, {@link #exactlyOnce},
     * {@link #staticId}, {@link #sessionTimeout} and {@link #commitInterval}.
     */
    default ListenerBuilder<K, V> queue() {
        throw new UnsupportedOperationException(getClass().getName() + " does not support queues");
    }

    /**
     * Delivers no record before its create time, which producers set with {@code ProducerRecord.createdAt}. Requires
     * {@link #queue}. Default off.
     */
    default ListenerBuilder<K, V> scheduled() {
        throw new UnsupportedOperationException(getClass().getName() + " does not support queues");
    }

    /**
     * Starts the listener. Does not wait for the cluster.
     *
     * @throws IllegalArgumentException if a setting is missing or wrong
     */
    Listener start(RecordHandler<K, V> handler);

    /**
     * Starts a listener that passes its handler up to {@code maxRecords} records of one partition at a time. It does
     * not wait for a batch to fill. Batches of a partition run in order, which satisfies every {@link Ordering}. In
     * a {@link #queue}, they run concurrently, and only {@link #ordered} determines the order.
     *
     * @throws IllegalArgumentException if a setting is missing or wrong
     */
    default Listener startBatches(int maxRecords, BatchHandler<K, V> handler) {
        throw new UnsupportedOperationException(getClass().getName() + " does not support batches");
    }
}
