package io.thalweg.client.api.consumer;

import io.thalweg.client.api.serde.Deserializer;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Builds a consumer. Not thread-safe. */
public final class ConsumerBuilder<K, V> {
    private final Deserializer<? extends K> keyDeserializer;
    private final Deserializer<? extends V> valueDeserializer;
    private final BiFunction<ConsumerSettings<K, V>, Isolation, Consumer<K, V>> factory;
    private Isolation isolation;
    private int maxPollRecords = 1_000;
    private long bufferMemory = 32L << 20;
    private OffsetReset reset = OffsetReset.EARLIEST;
    private String group = "";
    private String staticId = "";
    private Duration sessionTimeout = Duration.ofSeconds(10);
    private Assignor assignor = Assignor.UNIFORM_STICKY;
    private Duration autoCommitInterval = Duration.ZERO;

    /** Creates a builder that only reads committed records; get a builder from {@code ThalwegClient.consumer}. */
    public ConsumerBuilder(
            Deserializer<? extends K> keyDeserializer,
            Deserializer<? extends V> valueDeserializer,
            Function<ConsumerSettings<K, V>, Consumer<K, V>> factory) {
        this(keyDeserializer, valueDeserializer, Isolation.READ_COMMITTED, (settings, isolation) -> {
            if (isolation != Isolation.READ_COMMITTED) {
                throw new UnsupportedOperationException("this builder does not support " + isolation);
            }
            return factory.apply(settings);
        });
    }

    /** Called by the client; get a builder from {@code ThalwegClient.consumer}. */
    public ConsumerBuilder(
            Deserializer<? extends K> keyDeserializer,
            Deserializer<? extends V> valueDeserializer,
            Isolation isolation,
            BiFunction<ConsumerSettings<K, V>, Isolation, Consumer<K, V>> factory) {
        this.isolation = isolation;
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
     * Sets where to start if there is no committed offset, or if the offset no longer exists. Default
     * {@link OffsetReset#EARLIEST}.
     */
    public ConsumerBuilder<K, V> reset(OffsetReset value) {
        reset = value;
        return this;
    }

    /** Sets which records of transactions the consumer reads. Default {@link Isolation#READ_COMMITTED}. */
    public ConsumerBuilder<K, V> isolation(Isolation value) {
        isolation = Objects.requireNonNull(value, "the isolation must not be null");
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
        GroupSettings membership = group.isEmpty()
                ? null
                : new GroupSettings(group, staticId, sessionTimeout, assignor, autoCommitInterval);
        FetchSettings fetch = new FetchSettings(maxPollRecords, bufferMemory, reset);
        return factory.apply(new ConsumerSettings<>(keyDeserializer, valueDeserializer, fetch, membership), isolation);
    }
}
