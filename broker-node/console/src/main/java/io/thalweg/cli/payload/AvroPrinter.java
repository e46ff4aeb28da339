package io.thalweg.cli.payload;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;

/**
 * Prints one Avro datum as plain JSON. Avro's own JSON encoding wraps each union value in an object, and its generic
 * reader allocates any length that damaged data claims.
 */
final class AvroPrinter {
    /** A few bytes can claim any number of nulls. */
    private static final int MAX_VALUES_PER_BYTE = 100;

    private static final int MAX_DECIMAL_BYTES = 64;
    private static final int MAX_PLAIN_SCALE = 200;
    private static final int MAX_JSON_BYTES = 64 << 20;

    private static final int MAX_DEPTH = 1_000;

    private ByteArrayOutputStream text = new ByteArrayOutputStream();
    private JsonGenerator out = ExactJson.MAPPER.createGenerator(text);
    private int depth;
    private final byte[] data;
    private final BinaryDecoder in;
    private long remainingValues;

    AvroPrinter(byte[] data) {
        this.data = data;
        in = DecoderFactory.get().binaryDecoder(data, null);
        remainingValues = MAX_VALUES_PER_BYTE * (data.length + 100L);
    }

    String print(Schema schema) throws IOException {
        try {
            if (schema.getType() == Schema.Type.BYTES) {
                bytes(schema, take(data.length));
            } else {
                value(schema);
            }
            out.close();
        } catch (AvroRuntimeException | JacksonException | UnsupportedOperationException e) {
            throw new IOException(e.getMessage(), e);
        }
        if (!in.isEnd()) {
            throw new IOException("bytes are left after the last field");
        }
        return text.toString(UTF_8);
    }

    private void value(Schema schema) throws IOException {
        if (--remainingValues < 0 || text.size() > MAX_JSON_BYTES || ++depth > MAX_DEPTH) {
            throw new IOException("the data has too many values");
        }
        switch (schema.getType()) {
            case NULL -> out.writeNull();
            case BOOLEAN -> out.writeBoolean(at(List.of(false, true), take(1)[0]));
            case INT -> integer(schema, in.readInt());
            case LONG -> integer(schema, in.readLong());
            case FLOAT -> out.writeNumber(in.readFloat());
            case DOUBLE -> out.writeNumber(in.readDouble());
            case STRING -> out.writeString(ExactJson.text(take(in.readLong())));
            case BYTES -> bytes(schema, take(in.readLong()));
            case FIXED -> bytes(schema, take(schema.getFixedSize()));
            case ENUM -> out.writeString(at(schema.getEnumSymbols(), in.readEnum()));
            case UNION -> union(schema, at(schema.getTypes(), in.readIndex()));
            case RECORD -> {
                out.writeStartObject();
                for (Schema.Field field : schema.getFields()) {
                    out.writeName(field.name());
                    value(field.schema());
                }
                out.writeEndObject();
            }
            case ARRAY -> {
                out.writeStartArray();
                for (long left = in.readArrayStart(); left > 0; left = left > 1 ? left - 1 : in.arrayNext()) {
                    value(schema.getElementType());
                }
                out.writeEndArray();
            }
            case MAP -> {
                out.writeStartObject();
                for (long left = in.readMapStart(); left > 0; left = left > 1 ? left - 1 : in.mapNext()) {
                    out.writeName(ExactJson.text(take(in.readLong())));
                    value(schema.getValueType());
                }
                out.writeEndObject();
            }
        }
        depth--;
    }

    /** Names the branch only if {@link AvroReader} would select another for the plain value. */
    private void union(Schema union, Schema branch) throws IOException {
        if (branch.getType() == Schema.Type.NULL || union.getTypes().size() <= (union.isNullable() ? 2 : 1)) {
            value(branch);
            return;
        }
        byte[] plain = separately(branch);
        boolean named = !new AvroReader().implies(union, branch, ExactJson.parse(plain));
        if (named) {
            out.writeStartObject().writeName(branch.getFullName());
        }
        out.writeRawValue(new String(plain, UTF_8));
        if (named) {
            out.writeEndObject();
        }
    }

    private byte[] separately(Schema schema) throws IOException {
        ByteArrayOutputStream outerText = text;
        JsonGenerator outer = out;
        text = new ByteArrayOutputStream();
        out = ExactJson.MAPPER.createGenerator(text);
        value(schema);
        out.close();
        byte[] printed = text.toByteArray();
        text = outerText;
        out = outer;
        return printed;
    }

    private void integer(Schema schema, long value) {
        ChronoUnit unit = timestampUnit(schema);
        if (unit != null) {
            out.writeString(Instant.EPOCH.plus(value, unit).toString());
        } else if (schema.getLogicalType() instanceof LogicalTypes.Date) {
            out.writeString(LocalDate.ofEpochDay(value).toString());
        } else {
            out.writeNumber(value);
        }
    }

    static @Nullable ChronoUnit timestampUnit(Schema schema) {
        if (schema.getLogicalType() instanceof LogicalTypes.TimestampMillis) {
            return ChronoUnit.MILLIS;
        }
        return schema.getLogicalType() instanceof LogicalTypes.TimestampMicros ? ChronoUnit.MICROS : null;
    }

    private void bytes(Schema schema, byte[] bytes) throws IOException {
        if (!(schema.getLogicalType() instanceof LogicalTypes.Decimal decimal)) {
            out.writeString(Base64.getEncoder().encodeToString(bytes));
        } else if (bytes.length > MAX_DECIMAL_BYTES) {
            throw new IOException("a decimal has more than " + MAX_DECIMAL_BYTES + " bytes");
        } else {
            var value = new BigDecimal(new BigInteger(bytes), decimal.getScale());
            out.writeNumber(value.scale() <= MAX_PLAIN_SCALE ? value.toPlainString() : value.toString());
        }
    }

    private byte[] take(long length) throws IOException {
        if (length < 0 || length > data.length) {
            throw new IOException("the data ends inside a field");
        }
        byte[] bytes = new byte[(int) length];
        in.readFixed(bytes);
        return bytes;
    }

    private static <T> T at(List<T> choices, int index) throws IOException {
        if (index < 0 || index >= choices.size()) {
            throw new IOException("a union, enum or boolean has no index " + index);
        }
        return choices.get(index);
    }
}
