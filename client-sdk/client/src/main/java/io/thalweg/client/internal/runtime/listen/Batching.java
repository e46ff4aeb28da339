package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.BatchHandler;
import io.thalweg.client.api.listener.Output;
import io.thalweg.client.api.listener.RecordHandler;
import java.util.List;
import java.util.Objects;

/** The handler in the settings of a batch listener. {@link Batches} passes it more than one record. */
record Batching<K, V>(int maxRecords, BatchHandler<K, V> handler) implements RecordHandler<K, V> {
    Batching {
        Objects.requireNonNull(handler, "the handler must not be null");
        if (maxRecords < 1) {
            throw new IllegalArgumentException("the size of a batch must be positive, but is " + maxRecords);
        }
    }

    @Override
    public void handle(ConsumerRecord<K, V> record, Output out) throws Exception {
        handler.handle(List.of(record), out);
    }
}
