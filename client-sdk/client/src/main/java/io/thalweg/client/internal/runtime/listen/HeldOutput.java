package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.listener.Output;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Holds what one attempt sends until it is known to have succeeded. Thread-safe. */
final class HeldOutput implements Output {
    private final List<Send<?, ?>> sends = new ArrayList<>();
    private boolean sealed;

    @Override
    public synchronized <K, V> void send(Producer<K, V> producer, ProducerRecord<K, V> record) {
        Objects.requireNonNull(producer, "the producer must not be null");
        Objects.requireNonNull(record, "the record must not be null");
        if (sealed) {
            throw new IllegalStateException("the output cannot be used after the handler has returned");
        }
        sends.add(new Send<>(producer, record));
    }

    synchronized List<Send<?, ?>> seal() {
        sealed = true;
        return sends;
    }
}
