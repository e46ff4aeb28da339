package io.thalweg.serde.jackson2;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.ClassUtil;

/**
 * Keeps the default of an absent primitive, which {@code FAIL_ON_NULL_FOR_PRIMITIVES} would reject like a null, so that
 * the records of an older writer stay readable.
 */
final class AbsentPrimitives extends BeanDeserializerModifier {
    private AbsentPrimitives() {}

    /** Add it before other modules that wrap deserializers: Jackson applies the first modifier last. */
    static Module module() {
        return new SimpleModule(AbsentPrimitives.class.getName()).setDeserializerModifier(new AbsentPrimitives());
    }

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> deserializer) {
        // The description does not distinguish int from Integer.
        Class<?> type = deserializer.handledType();
        return type != null && type.isPrimitive() && type != void.class
                ? new DefaultIfAbsent(deserializer)
                : deserializer;
    }

    private static final class DefaultIfAbsent extends DelegatingDeserializer {
        DefaultIfAbsent(JsonDeserializer<?> deserializer) {
            super(deserializer);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> deserializer) {
            return new DefaultIfAbsent(deserializer);
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) {
            return ClassUtil.defaultValue(handledType());
        }
    }
}
