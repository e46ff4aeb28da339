package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.producer.PreparedRecord;
import io.thalweg.client.api.producer.ProducerSettings;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.batching.RawRecord;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A record for a {@link TransactionWriter}.
 *
 * @param client the client of the producer that serialized it
 * @param settings the settings of that producer; the writer uses its partitioning and compression
 * @param outcome what the interceptors wait for, or null if there are none
 */
public record SerializedRecord(
        ClientCore client,
        String topic,
        int partition,
        RawRecord raw,
        ProducerSettings<?, ?> settings,
        @Nullable CompletableFuture<RecordMetadata> outcome)
        implements PreparedRecord {

    /** Reports the outcome to the interceptors. Only the first report counts. */
    public void report(@Nullable RecordMetadata stored, @Nullable Throwable failure) {
        if (outcome == null) {
            return;
        }
        if (failure == null) {
            outcome.complete(stored);
        } else {
            outcome.completeExceptionally(failure);
        }
    }
}
