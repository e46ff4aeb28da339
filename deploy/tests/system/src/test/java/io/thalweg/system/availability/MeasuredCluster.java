package io.thalweg.system.availability;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** A running cluster of Thalweg or Kafka, with one topic and the system's own client. */
interface MeasuredCluster extends AutoCloseable {
    String TOPIC = "availability";
    int PARTITIONS = 6;
    Duration LIMIT = Duration.ofMinutes(3);

    /** Sends a value with an idempotent producer and acks {@code all}. */
    CompletableFuture<?> send(int partition, long value);

    /** Reads the topic from its start to its current end. */
    void readAll(LongConsumer values);

    int metadataLeader();

    /** Speeds up a recovery as an operator would. True if all replicas are in sync and the preferred leaders lead. */
    boolean restore();

    @Override
    void close();
}
