package io.thalweg.serde.json;

import java.math.BigInteger;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.ArrayType;
import tools.jackson.databind.util.ClassUtil;

/**
 * Rejects 19.99 for an integer type. Disabling {@code ACCEPT_FLOAT_AS_INT} would also reject 19.0, which writers in
 * other languages produce for whole numbers.
 */
final class NumberCheck extends ValueDeserializerModifier {
    private static final Set<Class<?>> INTEGERS = Set.of(
            byte.class,
            short.class,
            int.class,
            long.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            BigInteger.class,
            AtomicInteger.class,
            AtomicLong.class);

    private NumberCheck() {}

    static JacksonModule module() {
        return new SimpleModule(NumberCheck.class.getName()).setDeserializerModifier(new NumberCheck());
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
        return INTEGERS.contains(description.getBeanClass()) ? new WholeNumbers(deserializer) : deserializer;
    }

    /** Jackson reads the elements of a primitive array without their deserializer. */
    @Override
    public ValueDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config,
            ArrayType type,
            BeanDescription.Supplier description,
            ValueDeserializer<?> deserializer) {
        Class<?> element = type.getContentType().getRawClass();
        return element.isPrimitive() && INTEGERS.contains(element) ? new WholeNumbers(deserializer) : deserializer;
    }

    private static final class WholeNumbers extends DelegatingDeserializer {
        WholeNumbers(ValueDeserializer<?> deserializer) {
            super(deserializer);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
            return new WholeNumbers(deserializer);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) {
            if (!json.hasToken(JsonToken.VALUE_NUMBER_FLOAT) && !json.hasToken(JsonToken.START_ARRAY)) {
                return super.deserialize(json, context);
            }
            requireWhole(json, context);
            JsonParser checked = new JsonParserDelegate(json) {
                @Override
                public JsonToken nextToken() {
                    JsonToken token = json.nextToken();
                    requireWhole(json, context);
                    return token;
                }

                @Override
                public long getValueAsLong() {
                    long rounded = json.getValueAsLong(); // Checks the range, but converts through a double.
                    return json.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                            ? json.getDecimalValue().longValueExact()
                            : rounded;
                }
            };
            return super.deserialize(checked, context);
        }

        private void requireWhole(JsonParser json, DeserializationContext context) {
            if (json.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                    && json.getDecimalValue().stripTrailingZeros().scale() > 0) {
                context.reportInputMismatch(
                        this,
                        "%s would lose its fraction as %s; declare a BigDecimal or a double, or correct the writer",
                        json.getString(),
                        ClassUtil.nameOf(handledType()));
            }
        }
    }
}
