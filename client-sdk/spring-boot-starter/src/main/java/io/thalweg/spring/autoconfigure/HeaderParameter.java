package io.thalweg.spring.autoconfigure;

import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.spring.ThalwegHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.ValueConstants;

/**
 * A parameter with {@code @Header}: metadata of the record, or one of its headers. A header is passed as bytes, or is
 * converted from UTF-8 text.
 */
record HeaderParameter(
        String name,
        TypeDescriptor type,
        boolean required,
        @Nullable Object fallback,
        String group) {
    private static final ConversionService CONVERSIONS = ApplicationConversionService.getSharedInstance();
    /** Names for which Spring for Apache Kafka has a value, and a record does not. */
    private static final Set<String> UNAVAILABLE = Set.of(
            "kafka_acknowledgment",
            "kafka_consumer",
            "kafka_data",
            "kafka_deliveryAttempt",
            "kafka_timestampType",
            "kafka_nativeHeaders",
            "kafka_batchConvertedHeaders",
            "kafka_conversionFailures");

    /** @throws IllegalArgumentException if no record could fill the parameter */
    static HeaderParameter of(
            MethodParameter parameter, Header header, ResolvableType wanted, Attributes attributes, String group) {
        String name = attributes
                .value("@Header", header.name().isEmpty() ? header.value() : header.name(), String.class)
                .orElseGet(() -> nameOf(parameter));
        if (UNAVAILABLE.contains(name) || Messages.ROUTING.contains(name)) {
            throw new IllegalArgumentException("a received record has no header " + name
                    + "; its metadata is in ThalwegHeaders.RECEIVED_*, OFFSET and GROUP_ID");
        }
        TypeDescriptor type = new TypeDescriptor(wanted, null, null);
        TypeDescriptor source = TypeDescriptor.valueOf(Messages.metadataType(name));
        if (!name.equals(ThalwegHeaders.RECEIVED_KEY) && !takesBytes(type) && !CONVERSIONS.canConvert(source, type)) {
            throw new IllegalArgumentException(
                    "the header " + name + " cannot be converted to " + wanted + "; take a String or byte[]");
        }
        Object fallback = header.defaultValue().equals(ValueConstants.DEFAULT_NONE)
                ? null
                : convertText(
                        attributes
                                .value("defaultValue", header.defaultValue(), String.class)
                                .orElse(""),
                        type);
        if (!header.required() && fallback == null && type.isPrimitive()) {
            throw new IllegalArgumentException(
                    "the header " + name + " is optional, but " + wanted + " cannot be null; add a defaultValue");
        }
        return new HeaderParameter(name, type, header.required(), fallback, group);
    }

    private static String nameOf(MethodParameter parameter) {
        if (!parameter.getParameter().isNamePresent()) {
            throw new IllegalArgumentException("@Header needs a name, unless the class is compiled with -parameters");
        }
        return parameter.getParameter().getName();
    }

    private static boolean takesBytes(TypeDescriptor type) {
        return type.getType() == byte[].class || type.getType() == Object.class;
    }

    private static @Nullable Object convertText(String text, TypeDescriptor type) {
        return takesBytes(type) ? text.getBytes(StandardCharsets.UTF_8) : CONVERSIONS.convert(text, type);
    }

    /** Returns the value, the default value, or null. */
    @Nullable
    Object find(ConsumerRecord<Object, Object> record) {
        if (Messages.isMetadata(name)) {
            Object value = Messages.metadata(name, record, group);
            if (value == null) {
                return fallback;
            }
            return name.equals(ThalwegHeaders.RECEIVED_KEY) ? value : CONVERSIONS.convert(value, type);
        }
        var header = record.headers().last(name);
        if (header == null) {
            return fallback;
        }
        return takesBytes(type) ? header.value() : convertText(header.text(), type);
    }

    /** As {@link #find}, but fails the attempt if a required header is missing. */
    @Nullable
    Object require(ConsumerRecord<Object, Object> record) {
        Object value = find(record);
        if (value == null && required) {
            throw new IllegalArgumentException("the record has no header " + name
                    + "; set required = false or a defaultValue in @Header if that is valid");
        }
        return value;
    }
}
