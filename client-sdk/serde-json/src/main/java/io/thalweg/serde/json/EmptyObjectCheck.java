package io.thalweg.serde.json;

import java.util.List;
import java.util.stream.StreamSupport;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.impl.UnknownSerializer;

/** Rejects an object that has fields, but would be written as {@code {}}. A class without fields is a valid event. */
final class EmptyObjectCheck extends ValueSerializerModifier {
    private EmptyObjectCheck() {}

    static JacksonModule module() {
        return new SimpleModule(EmptyObjectCheck.class.getName()).setSerializerModifier(new EmptyObjectCheck());
    }

    @Override
    public ValueSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription.Supplier description, ValueSerializer<?> serializer) {
        if (!(serializer instanceof UnknownSerializer || serializer instanceof BeanSerializerBase)) {
            return serializer;
        }
        BeanDescription bean = description.get();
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
                        .anyMatch(method -> config.getAnnotationIntrospector().hasIgnoreMarker(config, method));
    }

    /** Fails only for an actual value, because Jackson also creates serializers for properties that are null. */
    private static final class Rejection extends ValueSerializer<Object> {
        private final String message;

        Rejection(String message) {
            this.message = message;
        }

        @Override
        public void serialize(Object value, JsonGenerator json, SerializationContext context) {
            context.reportBadDefinition(value.getClass(), message);
        }

        @Override
        public void serializeWithType(
                Object value, JsonGenerator json, SerializationContext context, TypeSerializer types) {
            serialize(value, json, context);
        }
    }
}
