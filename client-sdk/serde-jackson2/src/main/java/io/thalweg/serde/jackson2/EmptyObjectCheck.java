package io.thalweg.serde.jackson2;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import java.io.IOException;
import java.util.List;
import java.util.stream.StreamSupport;

/** Rejects an object that has fields, but would be written as {@code {}}. A class without fields is a valid event. */
final class EmptyObjectCheck extends BeanSerializerModifier {
    private EmptyObjectCheck() {}

    static Module module() {
        return new SimpleModule(EmptyObjectCheck.class.getName()).setSerializerModifier(new EmptyObjectCheck());
    }

    @Override
    public JsonSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription bean, JsonSerializer<?> serializer) {
        if (!(serializer instanceof UnknownSerializer || serializer instanceof BeanSerializerBase)) {
            return serializer;
        }
        if (serializer.properties().hasNext() || bean.findAnyGetter() != null || omitsOnPurpose(config, bean)) {
            return serializer;
        }
        List<String> lost = WrittenField.stateOf(config, bean.getClassInfo()).stream()
                .map(AnnotatedField::getName)
                .toList();
        return lost.isEmpty()
                ? serializer
                : new Rejection(bean.getBeanClass().getName() + " would be written without its fields " + lost
                        + "; add public getters or @JsonProperty, or mark the fields @JsonIgnore");
    }

    private static boolean omitsOnPurpose(SerializationConfig config, BeanDescription bean) {
        return !bean.findProperties().isEmpty()
                || StreamSupport.stream(bean.getClassInfo().memberMethods().spliterator(), false)
                        .anyMatch(method -> config.getAnnotationIntrospector().hasIgnoreMarker(method));
    }

    /** Fails only for an actual value, because Jackson also creates serializers for properties that are null. */
    private static final class Rejection extends JsonSerializer<Object> {
        private final String message;

        Rejection(String message) {
            this.message = message;
        }

        @Override
        public void serialize(Object value, JsonGenerator json, SerializerProvider context) throws IOException {
            context.reportBadDefinition(value.getClass(), message);
        }

        @Override
        public void serializeWithType(
                Object value, JsonGenerator json, SerializerProvider context, TypeSerializer types) throws IOException {
            serialize(value, json, context);
        }
    }
}
