package io.thalweg.spring.autoconfigure;

import io.thalweg.client.api.producer.PreparedRecord;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serializer;
import io.thalweg.spring.ThalwegSerdes;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The producer of the template and the listeners. As a bean of its own type, it is not injected where the application
 * means a producer of its own.
 *
 * <p>It serializes a value by its class. The class of a generic value lacks the type arguments, so {@link #forValues}
 * passes the declared type to the serializer. It uses a thread-local variable, because a producer serializes on the
 * sending thread, and interceptors must see the value itself rather than a wrapper.
 */
final class SharedProducer {
    private static final ThreadLocal<Declared> SENDING = new ThreadLocal<>();

    private final ThalwegSerdes serdes;
    private final Producer<Object, Object> producer;
    private final Map<Type, Producer<Object, Object>> byType = new ConcurrentHashMap<>();

    private record Declared(@Nullable Object value, Serializer<Object> serializer) {}

    /** @param builder makes the producer from the serializers of keys and values */
    SharedProducer(
            ThalwegSerdes serdes,
            BiFunction<Serializer<Object>, Serializer<Object>, Producer<Object, Object>> builder) {
        Serializer<Object> byClass = serdes.serializer();
        this.serdes = serdes;
        this.producer = builder.apply(serdes.keySerializer(), (topic, value) -> {
            Declared declared = SENDING.get();
            // An interceptor may have replaced the value.
            return (declared != null && declared.value() == value ? declared.serializer() : byClass)
                    .serialize(topic, value);
        });
    }

    Producer<Object, Object> producer() {
        return producer;
    }

    /** Returns a view of the producer that serializes values as this type. */
    Producer<Object, Object> forValues(Type type) {
        return byType.computeIfAbsent(type, absent -> new View(producer, serdes.of(type)));
    }

    private record View(Producer<Object, Object> producer, Serializer<Object> serializer)
            implements Producer<Object, Object> {
        @Override
        public CompletableFuture<RecordMetadata> send(ProducerRecord<Object, Object> record) {
            return declaring(record, producer::send);
        }

        @Override
        public RecordMetadata sendAndWait(ProducerRecord<Object, Object> record) {
            return declaring(record, producer::sendAndWait);
        }

        @Override
        public PreparedRecord prepare(ProducerRecord<Object, Object> record) {
            return declaring(record, producer::prepare);
        }

        private <R> R declaring(
                ProducerRecord<Object, Object> record, Function<ProducerRecord<Object, Object>, R> send) {
            SENDING.set(new Declared(record.value(), serializer));
            try {
                return send.apply(record);
            } finally {
                SENDING.remove();
            }
        }

        @Override
        public CompletableFuture<Void> flush() {
            return producer.flush();
        }

        @Override
        public void close(Duration timeout) {
            producer.close(timeout);
        }

        @Override
        public void close() {
            producer.close();
        }
    }
}
