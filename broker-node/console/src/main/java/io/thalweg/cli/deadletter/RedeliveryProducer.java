package io.thalweg.cli.deadletter;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Header;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerBuilder;
import io.thalweg.client.api.producer.ProducerRecord;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends redelivered records in order. Compresses only a record that does not fit into its topic otherwise, because the
 * topic's consumers may lack a codec. Not thread-safe.
 */
public final class RedeliveryProducer implements AutoCloseable {
    /** More than the encoding adds to a record or to one of its headers, including the batch header. */
    private static final int OVERHEAD_BYTES = 128;

    private final ProducerBuilder<byte[], byte[]> builder;
    private final Map<Compression, Producer<byte[], byte[]>> producers = new EnumMap<>(Compression.class);

    public RedeliveryProducer(ProducerBuilder<byte[], byte[]> builder) {
        this.builder = builder;
    }

    /** Waits for a record that may be too large, so that no later record overtakes its next attempt. */
    CompletableFuture<?> send(ProducerRecord<byte[], byte[]> record, long maxMessageBytes) {
        CompletableFuture<?> outcome = producer(Compression.NONE).send(record);
        if (maxSize(record) > maxMessageBytes) {
            producer(Compression.NONE).flush().exceptionally(_ -> null).join(); // The caller checks each outcome.
            for (Compression codec : List.of(Compression.GZIP, Compression.ZSTD)) {
                if (outcome.handle((stored, failure) -> isTooLarge(failure)).join()) {
                    outcome = producer(codec).send(record);
                    producer(codec).flush().exceptionally(_ -> null).join();
                }
            }
        }
        return outcome;
    }

    private static boolean isTooLarge(@Nullable Throwable failure) {
        return failure != null && ThalwegException.from(failure).reason() == ErrorReason.RECORD_TOO_LARGE;
    }

    private static long maxSize(ProducerRecord<byte[], byte[]> record) {
        long size = OVERHEAD_BYTES + length(record.key()) + length(record.value());
        for (Header header : record.headers()) {
            size += OVERHEAD_BYTES + length(header.name().getBytes(StandardCharsets.UTF_8)) + length(header.value());
        }
        return size;
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    private Producer<byte[], byte[]> producer(Compression compression) {
        return producers.computeIfAbsent(
                compression, codec -> builder.compression(codec).build());
    }

    @Override
    public void close() {
        producers.values().forEach(Producer::close);
    }
}
