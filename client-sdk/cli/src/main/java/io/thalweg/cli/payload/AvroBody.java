package io.thalweg.cli.payload;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Conversions;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Avro data as plain JSON. It accepts the output of {@link AvroPrinter}, and gives missing fields their defaults. */
record AvroBody(Schema root) implements PayloadCodec.Body {
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    @Override
    public Stream<String> recordNames() {
        return Stream.of(root.getFullName());
    }

    @Override
    public String read(byte[] data) throws IOException {
        return new AvroPrinter(data).print(root);
    }

    @Override
    public void write(JsonNode json, OutputStream out) throws IOException {
        Object datum = datum(root, json, "$");
        if (root.getType() == Schema.Type.BYTES) {
            // Confluent's serializers write top-level bytes without their length.
            out.write(bytes(root, json));
        } else {
            new GenericDatumWriter<@Nullable Object>(root)
                    .write(datum, EncoderFactory.get().directBinaryEncoder(out, null));
        }
    }

    private static @Nullable Object datum(Schema schema, JsonNode json, String path) throws IOException {
        if (!hasShape(schema, json)) {
            throw mismatch(schema, path);
        }
        try {
            return switch (schema.getType()) {
                case NULL -> null;
                case BOOLEAN -> json.booleanValue();
                case INT -> Math.toIntExact(integer(schema, json));
                case LONG -> integer(schema, json);
                case FLOAT -> json.isString() ? Float.parseFloat(json.stringValue()) : json.floatValue();
                case DOUBLE -> json.isString() ? Double.parseDouble(json.stringValue()) : json.doubleValue();
                case STRING ->
                    schema.getLogicalType() instanceof LogicalTypes.Uuid
                            ? UUID.fromString(json.stringValue()).toString()
                            : json.stringValue();
                case ENUM -> new GenericData.EnumSymbol(schema, json.stringValue());
                case BYTES -> ByteBuffer.wrap(bytes(schema, json));
                case FIXED -> new GenericData.Fixed(schema, bytes(schema, json));
                case UNION -> union(schema, json, path);
                case RECORD -> record(schema, json, path);
                case ARRAY -> {
                    List<@Nullable Object> items = new ArrayList<>();
                    for (JsonNode item : json) {
                        items.add(datum(schema.getElementType(), item, path + "[" + items.size() + "]"));
                    }
                    yield items;
                }
                case MAP -> {
                    Map<String, @Nullable Object> entries = new LinkedHashMap<>();
                    for (String name : json.propertyNames()) {
                        entries.put(name, datum(schema.getValueType(), json.get(name), path + "." + name));
                    }
                    yield entries;
                }
            };
        } catch (ArithmeticException
                | DateTimeException
                | IllegalArgumentException
                | JacksonException
                | AvroRuntimeException e) {
            throw new IOException(path + " is not a valid " + describe(schema) + ": " + e.getMessage(), e);
        }
    }

    private static boolean hasShape(Schema schema, JsonNode json) {
        return switch (schema.getType()) {
            case NULL -> json.isNull();
            case BOOLEAN -> json.isBoolean();
            case INT ->
                json.isIntegralNumber() || (json.isString() && schema.getLogicalType() instanceof LogicalTypes.Date);
            case LONG -> json.isIntegralNumber() || (json.isString() && AvroPrinter.timestampUnit(schema) != null);
            case FLOAT, DOUBLE -> json.isNumber() || (json.isString() && NOT_FINITE.contains(json.stringValue()));
            case STRING -> json.isString();
            case ENUM -> json.isString() && schema.hasEnumSymbol(json.stringValue());
            case BYTES, FIXED ->
                schema.getLogicalType() instanceof LogicalTypes.Decimal ? json.isNumber() : json.isString();
            case RECORD, MAP -> json.isObject();
            case ARRAY -> json.isArray();
            case UNION -> true;
        };
    }

    private static Object record(Schema schema, JsonNode json, String path) throws IOException {
        for (String name : json.propertyNames()) {
            if (schema.getField(name) == null) {
                throw new IOException(path + "." + name + " is not a field of " + schema.getFullName());
            }
        }
        var record = new GenericData.Record(schema);
        for (Schema.Field field : schema.getFields()) {
            JsonNode value = json.get(field.name());
            String fieldPath = path + "." + field.name();
            if (value == null && !field.hasDefaultValue()) {
                throw new IOException(fieldPath + " is missing, and has no default");
            }
            record.put(
                    field.pos(),
                    value == null ? GenericData.get().getDefaultValue(field) : datum(field.schema(), value, fieldPath));
        }
        return record;
    }

    /** Takes the first branch that accepts the value, or else the branch that {@code {"TYPE": value}} names. */
    private static @Nullable Object union(Schema schema, JsonNode json, String path) throws IOException {
        IOException failure = null;
        for (Schema branch : schema.getTypes()) {
            boolean losesDigits = branch.getType() == Schema.Type.FLOAT && schema.getIndexNamed("double") != null;
            try {
                if (hasShape(branch, json) && !losesDigits) {
                    return datum(branch, json, path);
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        for (Schema branch : schema.getTypes()) {
            if (json.size() == 1 && json.has(branch.getFullName())) {
                return datum(branch, json.get(branch.getFullName()), path);
            }
        }
        throw failure == null ? mismatch(schema, path) : failure;
    }

    private static long integer(Schema schema, JsonNode json) {
        if (json.isNumber()) {
            return json.bigIntegerValue().longValueExact();
        }
        ChronoUnit unit = AvroPrinter.timestampUnit(schema);
        if (unit == null) {
            return LocalDate.parse(json.stringValue()).toEpochDay();
        }
        Instant time = Instant.parse(json.stringValue());
        if (!time.truncatedTo(unit).equals(time)) {
            throw new IllegalArgumentException("it has too many fractional digits");
        }
        return Duration.between(Instant.EPOCH, time).dividedBy(unit.getDuration());
    }

    private static byte[] bytes(Schema schema, JsonNode json) {
        boolean fixed = schema.getType() == Schema.Type.FIXED;
        if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            BigDecimal value = json.decimalValue().stripTrailingZeros();
            if (value.scale() > decimal.getScale() || value.scale() < -decimal.getPrecision()) {
                throw new IllegalArgumentException(
                        "the precision is " + decimal.getPrecision() + ", and the scale " + decimal.getScale());
            }
            var conversion = new Conversions.DecimalConversion();
            ByteBuffer buffer = fixed
                    ? ByteBuffer.wrap(conversion.toFixed(value, schema, decimal).bytes())
                    : conversion.toBytes(value, schema, decimal);
            byte[] bytes = new byte[buffer.remaining()];
            buffer.get(bytes);
            return bytes;
        }
        byte[] bytes = Base64.getDecoder().decode(json.stringValue());
        if (fixed && bytes.length != schema.getFixedSize()) {
            throw new IllegalArgumentException("it must have " + schema.getFixedSize() + " bytes");
        }
        return bytes;
    }

    private static IOException mismatch(Schema schema, String path) {
        return new IOException(path + " must have the type " + describe(schema));
    }

    private static String describe(Schema schema) {
        return switch (schema.getType()) {
            case UNION -> schema.getTypes().stream().map(AvroBody::describe).collect(Collectors.joining(" or "));
            case ENUM -> schema.getFullName() + " " + schema.getEnumSymbols();
            default ->
                schema.getLogicalType() == null
                        ? schema.getFullName()
                        : schema.getLogicalType().getName();
        };
    }
}
