package io.thalweg.serde.avro;

import java.math.BigDecimal;
import java.util.Collection;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.IndexedRecord;
import org.apache.avro.util.Utf8;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a value that Avro would alter. It accepts any {@link Number}, and writes 19.99 as the long 19. It writes an
 * unpaired surrogate as a question mark.
 */
final class ValueCheck {
    private ValueCheck() {}

    /** Leaves other mismatches to Avro. */
    static void require(GenericData model, Schema schema, @Nullable Object value, String field) {
        Schema.Type type = schema.getType();
        if (value instanceof Number number) {
            if ((type == Schema.Type.INT || type == Schema.Type.LONG) && !fits(number, type)) {
                throw new IllegalArgumentException(number + " does not fit the " + type.getName() + " of the field "
                        + field + "; round the value, or change the field's type");
            }
        } else if (value instanceof CharSequence text) {
            requireText(text, field);
        } else if (type == Schema.Type.UNION) {
            if (value instanceof IndexedRecord || value instanceof Collection || value instanceof Map) {
                require(model, schema.getTypes().get(model.resolveUnion(schema, value)), value, field);
            }
        } else if (type == Schema.Type.ARRAY && value instanceof Collection<?> elements) {
            elements.forEach(element -> require(model, schema.getElementType(), element, field));
        } else if (type == Schema.Type.MAP && value instanceof Map<?, ?> map) {
            map.forEach((key, element) -> {
                requireText(key, field);
                require(model, schema.getValueType(), element, field);
            });
        } else if (type == Schema.Type.RECORD && value instanceof IndexedRecord record) {
            for (Schema.Field next : schema.getFields()) {
                require(model, next.schema(), record.get(next.pos()), next.name());
            }
        }
    }

    /** A {@link Utf8} is written as the bytes that it holds. */
    private static void requireText(@Nullable Object value, String field) {
        if (value instanceof CharSequence text && !(value instanceof Utf8)) {
            for (int i = 0; i < text.length(); ) {
                int point = Character.codePointAt(text, i);
                if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                    throw new IllegalArgumentException("the field " + field + " has an unpaired surrogate, which UTF-8"
                            + " cannot represent; cut text only between code points");
                }
                i += Character.charCount(point);
            }
        }
    }

    private static boolean fits(Number number, Schema.Type type) {
        long written = type == Schema.Type.INT ? number.intValue() : number.longValue();
        if (number instanceof Integer || number instanceof Long) {
            return written == number.longValue();
        }
        if (number instanceof Double || number instanceof Float) {
            double value = number.doubleValue();
            return Double.isFinite(value) && new BigDecimal(value).compareTo(BigDecimal.valueOf(written)) == 0;
        }
        return new BigDecimal(number.toString()).compareTo(BigDecimal.valueOf(written)) == 0;
    }
}
