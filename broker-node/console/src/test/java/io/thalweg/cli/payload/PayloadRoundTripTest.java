package io.thalweg.cli.payload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.thalweg.client.api.schema.SchemaType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/** Random data that {@code consume} prints and {@code produce} writes again has the same bytes. */
final class PayloadRoundTripTest {
    private static final int ROUNDS = Integer.getInteger("rounds", 500);

    /** Texts and keys that resemble values or names of other branches. */
    private static final List<String> TEXTS =
            List.of("", "A", "a", "text", "NaN", "long", "map", "R1", "1970-01-01", "1.5", "ü<\n\0😀");

    private final Random random = new Random(1);
    private final ByteArrayOutputStream data = new ByteArrayOutputStream();
    private int names;

    private void start() {
        data.reset();
        data.writeBytes(new byte[] {0, 0, 0, 0, 7});
    }

    private void assertRoundTrip(PayloadCodec codec, Object schema) {
        String json = codec.decode(data.toByteArray(), Assertions::fail);
        assertThat(codec.encode(json.getBytes(UTF_8)))
                .as("%s with %s", json, schema)
                .isEqualTo(data.toByteArray());
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private long integer() {
        return any(List.of(0L, 5L, Long.MIN_VALUE, random.nextLong(), random.nextLong() >> random.nextInt(64)));
    }

    private double real() {
        return any(List.of(
                -0.0,
                5.0,
                0.1,
                Double.NaN,
                Double.NEGATIVE_INFINITY,
                Math.scalb(random.nextGaussian(), random.nextInt(-150, 150))));
    }

    @Test
    void shouldKeepAvroData() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            names = 0;
            Schema schema = union(2);
            var codec = PayloadCodecTest.codec(SchemaType.AVRO, schema.toString(), null);
            for (int value = 0; value < 10; value++) {
                start();
                write(schema, EncoderFactory.get().directBinaryEncoder(data, null));
                assertRoundTrip(codec, schema);
            }
        }
    }

    private Schema union(int depth) {
        Map<String, Schema> branches = new LinkedHashMap<>();
        for (int left = random.nextInt(1, 6); left > 0; left--) {
            Schema branch = branch(depth);
            branches.put(branch.getFullName(), branch);
        }
        return Schema.createUnion(List.copyOf(branches.values()));
    }

    private Schema branch(int depth) {
        String name = "R" + ++names;
        return switch (random.nextInt(depth == 0 ? 4 : 0, 15)) {
            case 0, 1 -> {
                List<Schema.Field> fields = new ArrayList<>();
                for (String field : any(List.of(List.of("a"), List.of("long"), List.of("R1"), List.of("a", "b")))) {
                    fields.add(new Schema.Field(field, random.nextBoolean() ? union(depth - 1) : branch(depth - 1)));
                }
                yield Schema.createRecord(name, null, null, false, fields);
            }
            case 2 -> Schema.createMap(union(depth - 1));
            case 3 -> Schema.createArray(union(depth - 1));
            case 4 -> Schema.createEnum(name, null, null, List.of("A", "text"));
            case 5 -> Schema.createFixed(name, null, null, 3);
            case 6 -> LogicalTypes.decimal(20, random.nextInt(9)).addToSchema(Schema.create(Schema.Type.BYTES));
            case 7 -> LogicalTypes.date().addToSchema(Schema.create(Schema.Type.INT));
            case 8 ->
                any(List.of(
                                LogicalTypes.timestampMillis(),
                                LogicalTypes.timestampMicros(),
                                LogicalTypes.localTimestampMillis()))
                        .addToSchema(Schema.create(Schema.Type.LONG));
            case 9 -> LogicalTypes.uuid().addToSchema(Schema.create(Schema.Type.STRING));
            default ->
                Schema.create(Schema.Type.valueOf(
                        any(List.of("NULL", "BOOLEAN", "INT", "LONG", "FLOAT", "DOUBLE", "BYTES", "STRING"))));
        };
    }

    private void write(Schema schema, Encoder out) throws IOException {
        switch (schema.getType()) {
            case NULL -> out.writeNull();
            case BOOLEAN -> out.writeBoolean(random.nextBoolean());
            case INT -> out.writeInt((int) integer());
            case LONG -> out.writeLong(integer());
            case FLOAT -> out.writeFloat((float) real());
            case DOUBLE -> out.writeDouble(real());
            case BYTES -> out.writeBytes(BigInteger.valueOf(integer()).toByteArray());
            case FIXED -> out.writeFixed(new byte[] {1, 2, (byte) integer()});
            case STRING ->
                out.writeString(schema.getLogicalType() == null ? any(TEXTS) : "0A111111-2222-4333-8444-55555555555f");
            case ENUM -> out.writeEnum(random.nextInt(2));
            case UNION -> {
                int index = random.nextInt(schema.getTypes().size());
                out.writeIndex(index);
                write(schema.getTypes().get(index), out);
            }
            case RECORD -> {
                for (Schema.Field field : schema.getFields()) {
                    write(field.schema(), out);
                }
            }
            case ARRAY -> {
                out.setItemCount(2);
                write(schema.getElementType(), out);
                write(schema.getElementType(), out);
                out.writeArrayEnd();
            }
            case MAP -> {
                out.setItemCount(1);
                out.writeString(any(TEXTS));
                write(schema.getValueType(), out);
                out.writeMapEnd();
            }
        }
    }

    @Test
    void shouldKeepProtobufData() throws IOException {
        var codec = PayloadCodecTest.codec(SchemaType.PROTOBUF, """
                syntax = "proto3"; import "google/protobuf/any.proto";
                message M { optional uint64 a = 1; optional double b = 2; optional float c = 3; optional string d = 4;
                  optional E e = 5; repeated google.protobuf.Any f = 6; enum E { Z = 0; } }""", null);
        for (int round = 0; round < ROUNDS; round++) {
            start();
            data.write(0);
            CodedOutputStream out = CodedOutputStream.newInstance(data);
            out.writeUInt64(1, integer());
            out.writeDouble(2, real());
            out.writeFloat(3, (float) real());
            out.writeString(4, any(TEXTS));
            out.writeEnum(5, random.nextInt(2));
            out.writeMessage(
                    6,
                    Any.newBuilder()
                            .setTypeUrl("x/Unknown")
                            .setValue(ByteString.copyFromUtf8(any(TEXTS)))
                            .build());
            out.flush();
            assertRoundTrip(codec, "M");
        }
    }

    @Test
    void shouldKeepJsonData() {
        var codec = PayloadCodecTest.codec(SchemaType.JSON, "{}", null);
        for (int round = 0; round < ROUNDS; round++) {
            start();
            var document = Map.of(
                    any(TEXTS),
                    List.of(
                            -0.0,
                            BigInteger.valueOf(integer()).pow(3),
                            BigDecimal.valueOf(integer(), random.nextInt(-400, 400))));
            data.writeBytes(ExactJson.MAPPER.writeValueAsString(document).getBytes(UTF_8));
            assertRoundTrip(codec, "{}");
        }
    }
}
