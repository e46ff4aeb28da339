package io.thalweg.serde.jackson2;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Rejects 19.99 for an integer type. Disabling {@code ACCEPT_FLOAT_AS_INT} would also reject 19.0, which writers in
 * other languages produce for whole numbers.
 *
 * <p>Also keeps the default of an absent primitive, which {@code FAIL_ON_NULL_FOR_PRIMITIVES} would reject like a null,
 * so that the records of an older writer stay readable.
 */
final class NumberCheck extends BeanDeserializerModifier {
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

    static Module module() {
        return new SimpleModule(NumberCheck.class.getName()).setDeserializerModifier(new NumberCheck());
    }

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> deserializer) {
        // The description does not distinguish int from Integer.
        Class<?> type = Objects.requireNonNullElse(deserializer.handledType(), Object.class);
        JsonDeserializer<?> checked = INTEGERS.contains(type) ? new WholeNumbers(deserializer) : deserializer;
        return type.isPrimitive() && type != void.class ? new DefaultIfAbsent(checked) : checked;
    }

    /** Jackson reads the elements of a primitive array without their deserializer. */
    @Override
    public JsonDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config, ArrayType type, BeanDescription bean, JsonDeserializer<?> deserializer) {
        Class<?> element = type.getContentType().getRawClass();
        return element.isPrimitive() && INTEGERS.contains(element) ? new WholeNumbers(deserializer) : deserializer;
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

    private static final class WholeNumbers extends DelegatingDeserializer {
        WholeNumbers(JsonDeserializer<?> deserializer) {
            super(deserializer);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> deserializer) {
            return new WholeNumbers(deserializer);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
            if (!json.hasToken(JsonToken.VALUE_NUMBER_FLOAT) && !json.hasToken(JsonToken.START_ARRAY)) {
                return super.deserialize(json, context);
            }
            requireWhole(json, context);
            JsonParser checked = new JsonParserDelegate(json) {
                @Override
                public JsonToken nextToken() throws IOException {
                    JsonToken token = json.nextToken();
                    requireWhole(json, context);
                    return token;
                }

                @Override
                public long getValueAsLong() throws IOException {
                    long rounded = json.getValueAsLong(); // Checks the range, but converts through a double.
                    return json.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                            ? json.getDecimalValue().longValueExact()
                            : rounded;
                }
            };
            return super.deserialize(checked, context);
        }

        private void requireWhole(JsonParser json, DeserializationContext context) throws IOException {
            if (json.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                    && json.getDecimalValue().stripTrailingZeros().scale() > 0) {
                context.reportInputMismatch(
                        this,
                        "%s would lose its fraction as %s; declare a BigDecimal or a double, or correct the writer",
                        json.getText(),
                        ClassUtil.nameOf(handledType()));
            }
        }
    }
}
