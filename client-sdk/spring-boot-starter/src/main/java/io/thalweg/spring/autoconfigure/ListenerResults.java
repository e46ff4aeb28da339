package io.thalweg.spring.autoconfigure;

import io.thalweg.client.api.listener.Output;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.spring.ThalwegSerdes;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.messaging.Message;

/**
 * Sends what a listener method returns.
 *
 * <ul>
 *   <li>Null and an empty {@code Optional} send nothing.
 *   <li>A {@code ProducerRecord} or {@code Message} is one record, also as an element of a sequence. A sequence is a
 *       collection, iterable, iterator, stream or array.
 *   <li>Any other sequence is one record, or one record for each element if {@code split} is set.
 *   <li>Anything else is the value of one record.
 * </ul>
 */
record ListenerResults(
        ResolvableType declared,
        Optional<String> sendTo,
        boolean split,
        SharedProducer producer,
        ThalwegSerdes serdes) {

    /** @throws IllegalArgumentException if the result cannot be sent, or the attributes do not fit it */
    static ListenerResults of(
            ResolvableType declared,
            Optional<String> sendTo,
            Optional<Boolean> split,
            boolean batch,
            SharedProducer producer,
            ThalwegSerdes serdes) {
        ListenerResults results = new ListenerResults(declared, sendTo, split.orElse(batch), producer, serdes);
        Class<?> raw = declared.toClass();
        if (sendTo.isPresent() && (raw == void.class || raw == ProducerRecord.class)) {
            throw new IllegalArgumentException("it has sendTo; let it return the value to send");
        }
        if (raw != void.class && raw != Void.class) {
            results.check(declared, results.split());
        }
        return results;
    }

    static IllegalArgumentException asynchronous() {
        return new IllegalArgumentException(
                "a record counts as handled when the method returns, so it must not be asynchronous; let it block, and raise concurrency");
    }

    private void check(ResolvableType type, boolean splitting) {
        Class<?> raw = type.toClass();
        if (JsonTypes.isAsynchronous(raw)) {
            throw asynchronous();
        } else if (raw == Optional.class) {
            check(type.getGeneric(0), splitting);
        } else if (raw == ProducerRecord.class) {
            checkFormat(type.getGeneric(0));
            checkFormat(type.getGeneric(1));
        } else if (Message.class.isAssignableFrom(raw)) {
            checkFormat(type.as(Message.class).getGeneric(0));
        } else if (isSequence(type) && (splitting || holdsRecords(type))) {
            check(elementOf(type), false);
        } else {
            checkFormat(asValue(type));
            if (sendTo.isEmpty()) {
                throw new IllegalArgumentException("it returns a value; name its topic with sendTo");
            }
        }
    }

    /** The format of an abstract type is chosen for each value, because its subtypes may have their own serdes. */
    private void checkFormat(ResolvableType type) {
        if (type.toClass() == Object.class) {
            return;
        }
        if (isSpecific(type) || !Modifier.isAbstract(type.toClass().getModifiers())) {
            serdes.of(Generics.resolve(type));
        } else {
            JsonTypes.requireData(Generics.resolve(type));
        }
    }

    /** Whether the type has type arguments, and none of them is left open. */
    private static boolean isSpecific(ResolvableType type) {
        return type.hasGenerics() && Generics.classesIn(Generics.resolve(type)).noneMatch(Object.class::equals);
    }

    /** Other classes that implement {@code Iterable}, such as a JSON node or a page of results, are values. */
    private static boolean isSequence(ResolvableType type) {
        Class<?> raw = type.toClass();
        return raw == Iterable.class
                || Stream.of(Collection.class, Stream.class, Iterator.class, Object[].class)
                        .anyMatch(sequence -> sequence.isAssignableFrom(raw))
                || Iterable.class.isAssignableFrom(raw)
                        && isRecord(elementOf(type).toClass());
    }

    private static ResolvableType elementOf(ResolvableType sequence) {
        if (sequence.isArray()) {
            return sequence.getComponentType();
        }
        return Stream.of(Iterable.class, Stream.class, Iterator.class, Optional.class)
                .filter(container -> container.isAssignableFrom(sequence.toClass()))
                .findFirst()
                .map(container -> sequence.as(container).getGeneric(0))
                .orElse(ResolvableType.NONE);
    }

    private static boolean isRecord(Class<?> type) {
        return type == ProducerRecord.class || Message.class.isAssignableFrom(type);
    }

    private static boolean holdsRecords(ResolvableType sequence) {
        ResolvableType element = elementOf(sequence);
        return isRecord((element.toClass() == Optional.class ? element.getGeneric(0) : element).toClass());
    }

    /** A sequence that can be read only once is sent as a list. */
    private static ResolvableType asValue(ResolvableType type) {
        Class<?> raw = type.toClass();
        if (raw != Iterable.class && !Stream.class.isAssignableFrom(raw) && !Iterator.class.isAssignableFrom(raw)) {
            return type;
        }
        return ResolvableType.forClassWithGenerics(
                List.class, ResolvableType.forType(Generics.resolve(elementOf(type))));
    }

    /** @param key the key for results that do not have their own */
    void send(@Nullable Object result, @Nullable Object key, Output out) {
        send(result, declared, split, key, out);
    }

    @SuppressWarnings("unchecked") // The producer serializes any key and value.
    private void send(
            @Nullable Object result, ResolvableType type, boolean splitting, @Nullable Object key, Output out) {
        if (result instanceof Optional<?> optional) {
            send(optional.orElse(null), elementOf(type), splitting, key, out);
        } else if (result instanceof ProducerRecord<?, ?> whole) {
            sendRecord(
                    (ProducerRecord<Object, Object>) whole,
                    type.as(ProducerRecord.class).getGeneric(1),
                    out);
        } else if (result instanceof Message<?> message) {
            sendRecord(
                    Messages.toRecord(message, sendTo, key, serdes.headerSerializer()),
                    type.as(Message.class).getGeneric(0),
                    out);
        } else if (result != null) {
            List<?> elements = elements(result, type);
            if (elements != null && (splitting || holdsRecords(type) || hasRecord(elements))) {
                elements.forEach(element -> send(element, elementOf(type), false, key, out));
                return;
            }
            boolean consumed = elements != null && !(result instanceof Collection || result instanceof Object[]);
            String topic = sendTo.orElseThrow(
                    () -> new IllegalArgumentException("the method returned a value, but has no sendTo"));
            sendRecord(ProducerRecord.of(topic, key, consumed ? elements : result), asValue(type), out);
        }
    }

    private static boolean hasRecord(List<?> elements) {
        return elements.stream().anyMatch(element -> element != null && isRecord(element.getClass()));
    }

    /** Returns null if the result is not a sequence. */
    private static @Nullable List<?> elements(Object result, ResolvableType type) {
        List<Object> elements = new ArrayList<>();
        if (result instanceof Stream<?> stream) {
            try (stream) {
                stream.forEachOrdered(elements::add);
            }
        } else if (result instanceof Iterator<?> iterator) {
            iterator.forEachRemaining(elements::add);
        } else if (result instanceof Object[] array) {
            Collections.addAll(elements, array);
        } else if (result instanceof Iterable<?> iterable && (result instanceof Collection || isSequence(type))) {
            iterable.forEach(elements::add);
        } else {
            return null;
        }
        return elements;
    }

    private void sendRecord(ProducerRecord<Object, Object> record, ResolvableType valueType, Output out) {
        Object value = record.value();
        boolean erased = value != null
                && (value instanceof Collection
                        || value instanceof Map
                        || value.getClass().getTypeParameters().length > 0);
        out.send(
                erased && isSpecific(valueType) ? producer.forValues(Generics.resolve(valueType)) : producer.producer(),
                record);
    }
}
