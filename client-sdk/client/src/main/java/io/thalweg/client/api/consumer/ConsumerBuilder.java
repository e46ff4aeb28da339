package io.thalweg.client.api.consumer;

import io.thalweg.client.api.serde.Deserializer;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds a consumer. Not thread-safe. */
public final class ConsumerBuilder<K, V> {
    private final Deserializer<? extends K> keyDeserializer;
    private final Deserializer<? extends V> valueDeserializer;
    private final Function<ConsumerSettings<K, V>, Consumer<K, V>> factory;
    private Isolation isolation = Isolation.READ_COMMITTED;
    private int maxPollRecords = 1_000;
    private long bufferMemory = 32L << 20;
    private @Nullable OffsetReset reset;
    private String group = "";
    private String staticId = "";
    private Duration sessionTimeout = Duration.ofSeconds(10);
    private Assignor assignor = Assignor.UNIFORM_STICKY;
    private Duration autoCommitInterval = Duration.ZERO;
    private @Nullable Duration maxPollInterval;
    private boolean leaveOnThreadExit = true;
    private boolean includeRedeliveries;

    /** Internal, and not part of the API. Get a builder from {@code ThalwegClient.consumer}. */
    public ConsumerBuilder(
            Deserializer<? extends K> keyDeserializer,
            Deserializer<? extends V> valueDeserializer,
            Function<ConsumerSettings<K, V>, Consumer<K, V>> factory) {
        this.keyDeserializer = keyDeserializer;
        this.valueDeserializer = valueDeserializer;
        this.factory = factory;
    }

    /** Sets the maximum number of records that one poll returns. Default 1000. */
    public ConsumerBuilder<K, V> maxPollRecords(int records) {
        maxPollRecords = records;
        return this;
    }

    /** Sets the maximum number of bytes to prefetch. A single batch may exceed it. Default 32 MiB. */
    public ConsumerBuilder<K, V> bufferMemory(long bytes) {
        bufferMemory = bytes;
        return this;
    }

    /**
     * Sets where to start if there is no committed offset, or if the offset no longer exists. Without a policy, reading
     * starts at the earliest record, and a poll fails with {@code OFFSET_OUT_OF_RANGE} if unread records have expired.
     */
    public ConsumerBuilder<K, V> reset(OffsetReset value) {
        reset = Objects.requireNonNull(value, "reset must not be null");
        return this;
    }

    /** Sets which records of transactions the consumer reads. Default {@link Isolation#READ_COMMITTED}. */
    public ConsumerBuilder<K, V> isolation(Isolation value) {
        isolation = Objects.requireNonNull(value, "the isolation must not be null");
        return this;
    }

    /**
     * Returns every redelivered dead letter, for a tool that inspects the log. By default, a consumer gets only those
     * of its own group, and a consumer without a group gets none.
     */
    public ConsumerBuilder<K, V> includeRedeliveries() {
        includeRedeliveries = true;
        return this;
    }

    /** Sets the consumer group, which is required for subscribing and committing. Default none. */
    public ConsumerBuilder<K, V> group(String name) {
        group = name;
        return this;
    }

    /**
     * Enables static membership: a consumer that joins with the same id, for example after a restart, takes over this
     * member's partitions immediately. Default none.
     */
    public ConsumerBuilder<K, V> staticId(String name) {
        staticId = name;
        return this;
    }

    /**
     * Sets how long the coordinator waits for an unresponsive member before removing it. A background thread keeps the
     * session alive, so slow processing does not cause a timeout. Default 10 s.
     */
    public ConsumerBuilder<K, V> sessionTimeout(Duration value) {
        sessionTimeout = value;
        return this;
    }

    /**
     * Sets how long a subscribed consumer may go without polling, at least 1 s. After that, it leaves its group and its
     * commits fail with {@code PartitionsLostException}. The next poll calls {@link RebalanceListener#onLost} and joins
     * again. Time in a rebalance listener or a deserializer counts; waiting for records does not. Default none: a slow
     * consumer keeps its partitions.
     */
    public ConsumerBuilder<K, V> maxPollInterval(Duration value) {
        maxPollInterval = Objects.requireNonNull(value, "maxPollInterval must not be null; leave it out for none");
        return this;
    }

    /**
     * Sets whether a subscribed consumer leaves its group, as with {@link #maxPollInterval}, if the thread that polled
     * last has ended. It first waits one session timeout, and at least 5 s, for another thread to poll or to commit new
     * offsets. A consumer that has shown that it moves between threads does not leave. Turn this off if short-lived
     * threads poll and other threads process slowly. Default true.
     */
    public ConsumerBuilder<K, V> leaveOnThreadExit(boolean value) {
        leaveOnThreadExit = value;
        return this;
    }

    /** Sets the partition assignment strategy. Default {@link Assignor#UNIFORM_STICKY}. */
    public ConsumerBuilder<K, V> assignor(Assignor value) {
        assignor = value;
        return this;
    }

    /**
     * Enables automatic commits, which {@code poll} performs at most once per interval and {@code close} performs once.
     * They exclude the records of the last poll. Default off: the application commits after processing.
     */
    public ConsumerBuilder<K, V> autoCommit(Duration interval) {
        autoCommitInterval = interval;
        return this;
    }

    /**
     * Builds the consumer. Does not wait for the cluster.
     *
     * @throws IllegalArgumentException if settings contradict each other
     */
    public Consumer<K, V> build() {
        if (group.isEmpty() && !(staticId.isEmpty() && autoCommitInterval.isZero())) {
            throw new IllegalArgumentException("staticId and autoCommit need a group; call group(name)");
        }
        if (group.isEmpty() && maxPollInterval != null) {
            throw new IllegalArgumentException("maxPollInterval needs a group; call group(name)");
        }
        GroupSettings membership = group.isEmpty()
                ? null
                : new GroupSettings(
                        group,
                        staticId,
                        sessionTimeout,
                        assignor,
                        autoCommitInterval,
                        maxPollInterval,
                        leaveOnThreadExit);
        FetchSettings fetch = new FetchSettings(maxPollRecords, bufferMemory, reset, includeRedeliveries);
        return factory.apply(new ConsumerSettings<>(keyDeserializer, valueDeserializer, fetch, isolation, membership));
    }
}
