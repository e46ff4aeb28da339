package io.thalweg.client.api.producer;

import io.thalweg.client.api.serde.Serializer;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds a producer. Not thread-safe. Every setting has a default that fits most uses. */
public final class ProducerBuilder<K, V> {
    private final Serializer<? super K> keySerializer;
    private final Serializer<? super V> valueSerializer;
    private final Function<ProducerSettings<K, V>, Producer<K, V>> factory;
    private final TransactionalFactory<K, V> transactionalFactory;
    private Acks acks = Acks.ALL;
    private Compression compression = Compression.NONE;
    private Duration linger = Duration.ZERO;
    private int batchSize = 256 << 10;
    private long bufferMemory = 32L << 20;
    private BufferFull bufferFull = BufferFull.block(Duration.ofMinutes(1));
    private Duration deliveryTimeout = Duration.ofMinutes(2);
    private @Nullable Boolean idempotent;
    private Partitioner partitioner;
    private Keyless keyless = Keyless.ADAPTIVE;

    /** Internal, and not part of the API. Creates transactional producers. */
    @FunctionalInterface
    public interface TransactionalFactory<K, V> {
        /** @param timeout null for the cluster's default */
        TransactionalProducer<K, V> create(
                ProducerSettings<K, V> settings, String transactionalId, @Nullable Duration timeout);
    }

    /** Internal, and not part of the API. Get a builder from {@code ThalwegClient.producer}. */
    public ProducerBuilder(
            Serializer<? super K> keySerializer,
            Serializer<? super V> valueSerializer,
            Partitioner partitioner,
            Function<ProducerSettings<K, V>, Producer<K, V>> factory,
            TransactionalFactory<K, V> transactionalFactory) {
        this.transactionalFactory = transactionalFactory;
        this.keySerializer = keySerializer;
        this.valueSerializer = valueSerializer;
        this.partitioner = partitioner;
        this.factory = factory;
    }

    /** Sets when a record is acknowledged. Default {@link Acks#ALL}. */
    public ProducerBuilder<K, V> acks(Acks value) {
        acks = value;
        return this;
    }

    /**
     * Sets the compression codec. Default {@link Compression#NONE}. Under load, a {@code send} that is allowed to block
     * may compress a full batch.
     */
    public ProducerBuilder<K, V> compression(Compression value) {
        compression = value;
        return this;
    }

    /**
     * Sets how long a batch waits for more records. Default 0: a batch is sent as soon as the in-flight limits allow,
     * so batches grow automatically under load.
     */
    public ProducerBuilder<K, V> linger(Duration value) {
        linger = value;
        return this;
    }

    /**
     * Sets the size in bytes at which a batch is full. Default 256 KiB, maximum 8 MiB. A larger record is sent in a
     * batch of its own.
     *
     * <p>With compression, this is the compressed size, estimated from the ratio of earlier batches. The uncompressed
     * records may be up to four times the batch size. They never exceed the topic's {@code max.message.bytes}, or the
     * larger of the batch size and 1/128 of the buffer memory.
     */
    public ProducerBuilder<K, V> batchSize(int bytes) {
        batchSize = bytes;
        return this;
    }

    /** Sets the maximum size in bytes of the queued and in-flight records. Default 32 MiB. */
    public ProducerBuilder<K, V> bufferMemory(long bytes) {
        bufferMemory = bytes;
        return this;
    }

    /** Sets what {@code send} does when the buffer is full. Default: block for up to 60 s. */
    public ProducerBuilder<K, V> bufferFull(BufferFull value) {
        bufferFull = value;
        return this;
    }

    /**
     * Sets the maximum time from {@code send} to its outcome, including queueing, retries and leader changes. Default
     * 120 s.
     */
    public ProducerBuilder<K, V> deliveryTimeout(Duration value) {
        deliveryTimeout = value;
        return this;
    }

    /**
     * Enables idempotence, which prevents retries from duplicating or reordering records. Default true, or false with
     * {@link Acks#NONE}.
     */
    public ProducerBuilder<K, V> idempotent(boolean value) {
        idempotent = value;
        return this;
    }

    /** Sets how records without a key are spread over the partitions. Default {@link Keyless#ADAPTIVE}. */
    public ProducerBuilder<K, V> keyless(Keyless value) {
        keyless = Objects.requireNonNull(value, "the keyless setting must not be null");
        return this;
    }

    /**
     * Sets the partitioner. Default {@link Partitioner#murmur2()}. The {@link #keyless} setting applies to the records
     * for which it returns {@link Partitioner#STICKY}.
     */
    public ProducerBuilder<K, V> partitioner(Partitioner value) {
        partitioner = value;
        return this;
    }

    /**
     * Builds the producer. Does not wait for the cluster.
     *
     * @throws IllegalArgumentException if settings contradict each other
     */
    public Producer<K, V> build() {
        return factory.apply(settings());
    }

    /**
     * Builds a transactional producer with a transaction timeout of 60 s. Does not wait for the cluster.
     *
     * @param transactionalId a name that is stable across restarts, and that no other running producer has
     * @throws IllegalArgumentException if settings contradict each other
     */
    public TransactionalProducer<K, V> transactional(String transactionalId) {
        return transactionalFactory.create(transactionalSettings(transactionalId), transactionalId, null);
    }

    /**
     * Like {@link #transactional(String)}, with the time after which the cluster aborts an open transaction. The
     * maximum is the broker setting {@code transaction.max.timeout.ms}.
     */
    public TransactionalProducer<K, V> transactional(String transactionalId, Duration timeout) {
        Objects.requireNonNull(timeout, "the transaction timeout must not be null");
        if (timeout.compareTo(Duration.ofMillis(1)) < 0
                || timeout.compareTo(Duration.ofMillis(Integer.MAX_VALUE)) > 0) {
            throw new IllegalArgumentException("the transaction timeout must be 1 ms to 24 days, but is " + timeout);
        }
        return transactionalFactory.create(transactionalSettings(transactionalId), transactionalId, timeout);
    }

    private ProducerSettings<K, V> transactionalSettings(String transactionalId) {
        if (Objects.requireNonNull(transactionalId, "the transactional id must not be null")
                .isBlank()) {
            throw new IllegalArgumentException("the transactional id must not be blank");
        }
        if (acks != Acks.ALL || Boolean.FALSE.equals(idempotent)) {
            throw new IllegalArgumentException("a transactional producer needs acks ALL and idempotence");
        }
        return settings();
    }

    private ProducerSettings<K, V> settings() {
        boolean exactlyOnce = idempotent != null ? idempotent : acks != Acks.NONE;
        return new ProducerSettings<>(
                keySerializer,
                valueSerializer,
                partitioner,
                keyless,
                new BatchingSettings(linger, batchSize, bufferMemory, bufferFull, compression),
                new DeliverySettings(acks, deliveryTimeout, exactlyOnce));
    }
}
