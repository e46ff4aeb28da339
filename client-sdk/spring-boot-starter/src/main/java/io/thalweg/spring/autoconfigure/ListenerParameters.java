package io.thalweg.spring.autoconfigure;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.ConsumerRecords;
import io.thalweg.client.api.listener.Output;
import io.thalweg.spring.ThalwegBatch;
import io.thalweg.spring.ThalwegHeaders;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.util.ClassUtils;

/**
 * Maps a record, or a batch, to the parameters of a listener method, and derives the types of key and value. Each
 * parameter of a batch listener is a list of what a parameter of a record listener would be.
 */
final class ListenerParameters {
    private final Attributes attributes;
    private final String group;
    private final boolean batch;
    private final List<Argument> arguments = new ArrayList<>();
    private @Nullable Type keyType;
    private @Nullable Type valueType;
    private boolean hasValue;

    private interface Argument {
        @Nullable
        Object of(List<ConsumerRecord<Object, Object>> records, Output out);
    }

    /** The part of one record that a parameter receives. */
    private interface Part {
        @Nullable
        Object of(ConsumerRecord<Object, Object> record);
    }

    /** @throws IllegalArgumentException if a parameter cannot be filled */
    ListenerParameters(ListenerBean bean, Method method, Attributes attributes, String group) {
        this.attributes = attributes;
        this.group = group;
        List<ResolvableType> types = Stream.of(method.getGenericParameterTypes())
                .map(type -> bean.resolve(type, method))
                .toList();
        batch = AnnotatedElementUtils.hasAnnotation(method, ThalwegBatch.class)
                || types.stream().anyMatch(ListenerParameters::holdsRecords);
        if (types.stream().allMatch(type -> type.toClass() == Output.class || type.toClass() == Headers.class)) {
            throw new IllegalArgumentException("it needs a parameter for the value, the ConsumerRecord or the Message");
        }
        for (MethodParameter parameter : new AnnotatedMethod(method).getMethodParameters()) {
            try {
                arguments.add(argument(parameter, types.get(parameter.getParameterIndex())));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "parameter " + (parameter.getParameterIndex() + 1) + ": " + e.getMessage(), e);
            }
        }
    }

    boolean isBatch() {
        return batch;
    }

    /** What the method leaves open, it gets as bytes. */
    Type keyType() {
        return Objects.requireNonNullElse(keyType, byte[].class);
    }

    Type valueType() {
        return Objects.requireNonNullElse(valueType, byte[].class);
    }

    Object[] arguments(List<ConsumerRecord<Object, Object>> records, Output out) {
        return arguments.stream().map(argument -> argument.of(records, out)).toArray();
    }

    private static boolean holdsRecords(ResolvableType type) {
        Class<?> element = elementOf(type).map(ResolvableType::toClass).orElse(null);
        return type.toClass() == ConsumerRecords.class || element == ConsumerRecord.class || element == Message.class;
    }

    /** The element type of a parameter that can hold a batch. A set cannot, because it would drop duplicates. */
    private static Optional<ResolvableType> elementOf(ResolvableType type) {
        Class<?> raw = type.toClass();
        if (Object[].class.isAssignableFrom(raw)) {
            return Optional.of(type.getComponentType());
        }
        boolean list = Iterable.class.isAssignableFrom(raw) && raw.isAssignableFrom(ArrayList.class);
        return list || raw == Stream.class ? Optional.of(type.getGeneric(0)) : Optional.empty();
    }

    private Argument argument(MethodParameter parameter, ResolvableType type) {
        Class<?> raw = type.toClass();
        if (raw == Output.class) {
            return (records, out) -> out;
        } else if (!batch) {
            Part part = part(parameter, type);
            return (records, out) -> part.of(records.get(0));
        } else if (raw == ConsumerRecords.class) {
            readKeyAndValue(type);
            return (records, out) -> ConsumerRecords.of(records);
        }
        ResolvableType element = elementOf(type)
                .orElseThrow(() -> new IllegalArgumentException(type + " cannot hold a batch; use a List, Collection, "
                        + "Iterable, Stream or array with one element for each record, or ConsumerRecords"));
        Part part = part(parameter, element);
        return (records, out) -> {
            List<Object> parts = records.stream().map(part::of).collect(Collectors.toCollection(ArrayList::new));
            if (raw.isArray()) {
                return parts.toArray((Object[]) Array.newInstance(raw.getComponentType(), 0));
            }
            return raw == Stream.class ? parts.stream() : parts;
        };
    }

    private Part part(MethodParameter parameter, ResolvableType type) {
        Class<?> raw = type.toClass();
        Header header = parameter.getParameterAnnotation(Header.class);
        if (header != null) {
            return header(parameter, header, type);
        } else if (raw == Headers.class) {
            return ConsumerRecord::headers;
        } else if (raw == MessageHeaders.class
                || parameter.hasParameterAnnotation(org.springframework.messaging.handler.annotation.Headers.class)) {
            if (!raw.isAssignableFrom(MessageHeaders.class)
                    || type.asMap().getGeneric(1).toClass() != Object.class) {
                throw new IllegalArgumentException("@Headers needs Map<String, Object> or MessageHeaders, not " + type);
            }
            return record -> Messages.headersOf(record, group);
        } else if (raw == ConsumerRecord.class) {
            readKeyAndValue(type);
            return record -> record;
        } else if (raw == Message.class) {
            valueType = agree(valueType, type.getGeneric(0));
            return record -> Messages.of(record, group);
        }
        return value(parameter, type);
    }

    private Part header(MethodParameter parameter, Header header, ResolvableType type) {
        boolean optional = type.toClass() == Optional.class;
        ResolvableType wanted = optional ? type.getGeneric(0) : type;
        HeaderParameter reader = HeaderParameter.of(parameter, header, wanted, attributes, group);
        if (reader.name().equals(ThalwegHeaders.RECEIVED_KEY) && wanted.toClass() != Object.class) {
            keyType = agree(keyType, wanted);
        }
        return optional ? record -> Optional.ofNullable(reader.find(record)) : reader::require;
    }

    private Part value(MethodParameter parameter, ResolvableType type) {
        Payload payload = parameter.getParameterAnnotation(Payload.class);
        if (payload != null
                && !(payload.value().isEmpty() && payload.expression().isEmpty())) {
            throw new IllegalArgumentException("@Payload with an expression is not supported; take the whole value");
        }
        if (hasValue) {
            throw new IllegalArgumentException(type + " would be a second parameter for the value; the others must be "
                    + "ConsumerRecord, Message, Headers or Output, or have @Header or @Headers. "
                    + "The listener commits by itself, so there is no Acknowledgment or Consumer");
        }
        hasValue = true;
        if (type.toClass() == Optional.class) {
            valueType = agree(valueType, type.getGeneric(0));
            return record -> Optional.ofNullable(record.value());
        }
        valueType = agree(valueType, type);
        boolean primitive = type.toClass().isPrimitive();
        return record -> {
            if (primitive && record.value() == null) {
                throw new IllegalArgumentException(
                        "the record is a tombstone, which a parameter of type " + type + " cannot hold");
            }
            return record.value();
        };
    }

    private void readKeyAndValue(ResolvableType record) {
        keyType = agree(keyType, record.getGeneric(0));
        valueType = agree(valueType, record.getGeneric(1));
    }

    /** A record is deserialized once, so all parameters that name the type of its key, or of its value, must agree. */
    private static @Nullable Type agree(@Nullable Type known, ResolvableType named) {
        if (named.resolve() == null) {
            if (named.getType() instanceof TypeVariable<?> variable && !isOfContainer(variable)) {
                throw new IllegalArgumentException("the type variable " + variable
                        + " is not known at run time; declare the bean with its type argument, or use a subclass");
            }
            return known;
        }
        Type type = named.toClass().isPrimitive()
                ? ClassUtils.resolvePrimitiveIfNecessary(named.toClass())
                : Generics.resolve(named);
        if (known != null && !known.equals(type)) {
            throw new IllegalArgumentException("it has the type " + type.getTypeName()
                    + ", but an earlier parameter reads the same data as " + known.getTypeName());
        }
        return type;
    }

    /** Whether the variable is left over from a raw type, such as {@code ConsumerRecord} without type arguments. */
    private static boolean isOfContainer(TypeVariable<?> variable) {
        return variable.getGenericDeclaration() instanceof Class<?> owner
                && (owner.getName().startsWith("java.")
                        || List.of(ConsumerRecord.class, ConsumerRecords.class, Message.class)
                                .contains(owner));
    }
}
