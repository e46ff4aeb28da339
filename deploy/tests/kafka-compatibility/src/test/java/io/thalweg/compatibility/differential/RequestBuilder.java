package io.thalweg.compatibility.differential;

import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Builds a request from its description in a scenario. A field that is not described keeps its default, and a field
 * that the version lacks is omitted, so one description serves all versions.
 */
final class RequestBuilder {
    private final int version;
    private final Variables variables;

    RequestBuilder(int version, Variables variables) {
        this.version = version;
        this.variables = variables;
    }

    ApiMessage build(ApiKeys api, JsonNode description) {
        ApiMessage request = api.messageType.newRequest();
        try {
            fill(request, Field.ofMessage(api.name + "Request"), description);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot build " + description, e);
        }
        return request;
    }

    private Object fill(Object struct, List<Field> fields, JsonNode description) throws ReflectiveOperationException {
        for (Map.Entry<String, JsonNode> property : description.properties()) {
            Field field = fields.stream()
                    .filter(candidate -> candidate.name().equals(property.getKey()))
                    .findFirst()
                    .orElseThrow(() -> new NoSuchFieldException(property.getKey() + " in " + struct.getClass()));
            if (field.versions().contains(version)) {
                Method setter = Arrays.stream(struct.getClass().getMethods())
                        .filter(method -> method.getName().equalsIgnoreCase("set" + field.name()))
                        .findFirst()
                        .orElseThrow();
                setter.invoke(struct, new Object[] {argument(field, setter, property.getValue())});
            }
        }
        return struct;
    }

    private @Nullable Object argument(Field field, Method setter, JsonNode description)
            throws ReflectiveOperationException {
        Class<?> type = setter.getParameterTypes()[0];
        if (description.isNull()) {
            return null;
        }
        if (!field.array()) {
            return value(field, type, description);
        }
        boolean list = type == List.class;
        var generic = (ParameterizedType) (list ? setter.getGenericParameterTypes()[0] : type.getGenericSuperclass());
        Collection<Object> elements = new ArrayList<>();
        for (JsonNode element : description) {
            elements.add(value(field, (Class<?>) generic.getActualTypeArguments()[0], element));
        }
        if (list) {
            return elements;
        }
        Object keyed = type.getConstructor().newInstance();
        for (Object element : elements) {
            type.getMethod("mustAdd", ImplicitLinkedHashCollection.Element.class)
                    .invoke(keyed, element);
        }
        return keyed;
    }

    private Object value(Field field, Class<?> type, JsonNode description) throws ReflectiveOperationException {
        if (!field.fields().isEmpty()) {
            return fill(type.getConstructor().newInstance(), field.fields(), description);
        }
        return switch (field.type()) {
            case "bool" -> Boolean.valueOf(text(description));
            case "int8" -> Byte.valueOf(text(description));
            case "int16" -> Short.valueOf(text(description));
            case "int32" -> Integer.valueOf(text(description));
            case "int64" -> Long.valueOf(text(description));
            case "float64" -> Double.valueOf(text(description));
            case "string" -> text(description);
            case "uuid" -> Uuid.fromString(text(description));
            case "bytes" -> type == ByteBuffer.class ? ByteBuffer.wrap(bytes(description)) : bytes(description);
            case "records" -> Batches.build(description, variables);
            default -> throw new IllegalArgumentException("unsupported type " + field.type());
        };
    }

    /** A string, or {@code {repeat: x, times: 5000}}. */
    private String text(JsonNode description) {
        return description.isObject()
                ? description
                        .required("repeat")
                        .asString()
                        .repeat(description.required("times").asInt())
                : variables.expand(description.asString());
    }

    /** A text, or {@code {subscription: topic}} in the format of the classic consumer protocol. */
    private byte[] bytes(JsonNode description) {
        return description.has("subscription")
                ? Utils.toArray(ConsumerProtocol.serializeSubscription(
                        new Subscription(List.of(text(description.path("subscription"))))))
                : text(description).getBytes(StandardCharsets.UTF_8);
    }
}
