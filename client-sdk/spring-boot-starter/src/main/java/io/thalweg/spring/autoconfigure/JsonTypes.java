package io.thalweg.spring.autoconfigure;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.ConsumerRecords;
import io.thalweg.client.api.listener.Output;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serde;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.support.MessageHeaderAccessor;

/** Rejects types that Jackson accepts, but that are not data, or that it could not create for any record. */
final class JsonTypes {
    private static final List<Class<?>> ASYNCHRONOUS =
            List.of(Future.class, CompletionStage.class, Flow.Publisher.class);
    private static final List<Class<?>> NOT_DATA = List.of(
            ProducerRecord.class,
            ConsumerRecord.class,
            ConsumerRecords.class,
            Headers.class,
            Output.class,
            Consumer.class,
            Producer.class,
            Message.class,
            MessageHeaders.class,
            MessageHeaderAccessor.class);
    private static final List<String> PACKAGES_WITHOUT_DATA = List.of(
            "java.util.concurrent.Callable",
            "java.util.function.",
            "kotlin.coroutines.",
            "org.apache.kafka.clients.",
            "org.apache.kafka.common.header.",
            "org.reactivestreams.",
            "org.springframework.kafka.");

    private JsonTypes() {}

    static boolean isAsynchronous(Class<?> type) {
        return ASYNCHRONOUS.stream().anyMatch(known -> known.isAssignableFrom(type))
                || type != Object.class
                        && ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
    }

    /** @throws IllegalArgumentException if the type, or one of its type arguments, is not data */
    static void requireData(Type type) {
        Generics.classesIn(type).forEach(part -> {
            if (isAsynchronous(part)
                    || NOT_DATA.stream().anyMatch(known -> known.isAssignableFrom(part))
                    || PACKAGES_WITHOUT_DATA.stream().anyMatch(part.getName()::startsWith)) {
                throw new IllegalArgumentException(
                        part.getName()
                                + " is not supported here, and would be treated as JSON data; use the type of the value itself");
            }
        });
    }

    /** @throws IllegalArgumentException if the serde is one of the JSON serdes, and cannot create the type */
    static void requireReadable(Type type, Serde<?> serde) {
        if (!serde.getClass().getName().matches("io\\.thalweg\\.serde\\.(json|jackson2)\\..*")) {
            return;
        }
        Class<?> raw = ResolvableType.forType(type).toClass();
        if (BaseStream.class.isAssignableFrom(raw) || Iterator.class.isAssignableFrom(raw)) {
            throw new IllegalArgumentException(raw.getName()
                    + " cannot be read from JSON; take a List, or add @ThalwegBatch for a batch of records");
        }
        boolean list =
                Iterable.class.isAssignableFrom(raw) && raw.getPackageName().startsWith("java.") || raw.isArray();
        ResolvableType whole = ResolvableType.forType(type);
        Class<?> created = !list ? raw : (raw.isArray() ? whole.getComponentType() : whole.getGeneric(0)).toClass();
        // Only an abstract type is tried, so that no constructor of the application is called with made-up data.
        if (Modifier.isAbstract(created.getModifiers())) {
            tryToRead(type, serde, list ? "[{}]" : "{}");
        }
    }

    private static void tryToRead(Type type, Serde<?> serde, String json) {
        try {
            serde.deserialize("", ByteBuffer.wrap(json.getBytes(StandardCharsets.UTF_8)));
        } catch (RuntimeException e) {
            // Any other exception is about the made-up input, not about the type.
            Throwable cause = NestedExceptionUtils.getMostSpecificCause(e);
            if (cause.getClass().getSimpleName().equals("InvalidDefinitionException")) {
                throw new IllegalArgumentException("Jackson cannot create " + type.getTypeName()
                        + "; use a concrete type, add @JsonTypeInfo, or declare a Serde bean: " + cause.getMessage());
            }
        }
    }
}
