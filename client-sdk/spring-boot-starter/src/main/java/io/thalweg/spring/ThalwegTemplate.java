package io.thalweg.spring;

import io.thalweg.client.api.listener.Output;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends records with the application's producer. Inject it with any types: {@link ThalwegSerdes} chooses the format by
 * the class of each key and value. Thread-safe.
 *
 * <p>The elements of a generic value such as {@code List<Event>} keep their JSON type ids. A listener takes the element
 * type from its return type. The template infers it from {@code @JsonTypeInfo} on the elements' classes, and does not
 * see Jackson mix-ins.
 */
public final class ThalwegTemplate<K, V> {
    private final Producer<K, V> producer;

    /** Creates a template. In a unit test, pass a {@code FakeProducer}. */
    public ThalwegTemplate(Producer<K, V> producer) {
        this.producer = Objects.requireNonNull(producer, "the producer must not be null");
    }

    /** Asynchronously sends a record without a key. */
    public CompletableFuture<RecordMetadata> send(String topic, @Nullable V value) {
        return producer.send(topic, null, value);
    }

    /** Asynchronously sends a record whose partition is determined by its key. */
    public CompletableFuture<RecordMetadata> send(String topic, @Nullable K key, @Nullable V value) {
        return producer.send(topic, key, value);
    }

    /** See {@link Producer#send(ProducerRecord)}. */
    public CompletableFuture<RecordMetadata> send(ProducerRecord<K, V> record) {
        return producer.send(record);
    }

    /** Sends from a listener method: the input counts as finished only when this record is acknowledged. */
    public void send(Output out, String topic, @Nullable K key, @Nullable V value) {
        out.send(producer, topic, key, value);
    }

    /** Sends a record and waits until it is acknowledged. */
    public RecordMetadata sendAndWait(String topic, @Nullable K key, @Nullable V value) {
        return producer.sendAndWait(ProducerRecord.of(topic, key, value));
    }

    /** See {@link Producer#flush}, which fails for failed sends whose futures the application has ignored. */
    public CompletableFuture<Void> flush() {
        return producer.flush();
    }

    /** Returns the underlying producer. It is closed with the client. */
    public Producer<K, V> producer() {
        return producer;
    }
}
