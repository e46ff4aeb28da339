package io.thalweg.serde.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.testing.FakeTopics;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.SchemaNormalization;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.io.BinaryData;
import org.apache.avro.message.BinaryMessageDecoder;
import org.apache.avro.message.BinaryMessageEncoder;
import org.junit.jupiter.api.Test;

final class AvroSerdeTest {
    private static final Schema FIRST = order().requiredLong("cents").endRecord();
    private static final Schema SECOND =
            order().nullableLong("tip", 0).requiredLong("cents").endRecord();
    private static final GenericRecord ORDER =
            new GenericRecordBuilder(FIRST).set("cents", 1250L).build();

    private final ByteBuffer written = ByteBuffer.wrap(AvroSerde.of(FIRST).serialize("orders", ORDER));

    private static SchemaBuilder.FieldAssembler<Schema> order() {
        return SchemaBuilder.record("Order").fields();
    }

    @Test
    void shouldReadWhatItWrote() {
        assertThat(AvroSerde.of(FIRST).deserialize("orders", written.asReadOnlyBuffer()))
                .isEqualTo(ORDER);
    }

    @Test
    void shouldRejectANumberThatDoesNotFitItsField() {
        Schema schema = product("old", "['null',{'type':'array','items':{'type':'map','values':'int'}}]");
        Function<Number, byte[]> write = number -> AvroSerde.of(schema)
                .serialize(
                        "t",
                        new GenericRecordBuilder(schema)
                                .set("old", List.of(Map.of("a", number)))
                                .build());

        for (Number number : List.<Number>of(19.99, 1L << 31, Double.NaN, new BigDecimal("19.99"))) {
            assertThatThrownBy(() -> write.apply(number)).hasMessageContaining(number + " does not fit the int");
        }
        for (Number number : List.<Number>of(19.0, 19L, (short) 19, new BigDecimal("19.00"))) {
            assertThat(write.apply(number)).isEqualTo(write.apply(19));
        }
    }

    @Test
    void shouldRejectAChangedLogicalTypeAtAnyDepth() {
        String nested = "['null',{'type':'array','items':{'type':'map','values':@}}]";
        for (String shape : List.of("@", "['null','Product',@]", nested)) {
            for (List<String> change : List.of(
                    List.of(decimal(9, 2), decimal(9, 4)),
                    List.of(time("millis"), time("micros")),
                    List.of("{'type':'int','logicalType':'date'}", time("millis")))) {
                Schema before = product("old", shape.replace("@", change.get(0)));
                var serde = AvroSerde.of(product("renamed", shape.replace("@", change.get(1))));

                assertThatThrownBy(() -> serde.alsoReading(before)).hasMessageContaining("Product.renamed was written");
            }
        }
    }

    @Test
    void shouldRejectAChangedLogicalTypeFromAStore() {
        Schema before = product("old", time("millis"));
        byte[] value = AvroSerde.of(before)
                .serialize("t", new GenericRecordBuilder(before).set("old", 1L).build());
        for (String type : List.of(time("micros"), "['null'," + time("micros") + "]")) {
            var serde = AvroSerde.of(product("old", type)).alsoReading(fingerprint -> before);

            assertThatThrownBy(() -> serde.deserialize("t", ByteBuffer.wrap(value)))
                    .hasMessageContaining("misread");
        }
    }

    @Test
    void shouldRejectAChangedLogicalTypeWithoutKnowingTheWriter() {
        Schema cents = product("old", "['null'," + decimal(9, 2) + "]");
        byte[] value = AvroSerde.of(cents).serialize("t", price(cents));

        var rescaled = AvroSerde.of(product("old", "['null'," + decimal(9, 4) + "]"));
        var widened = AvroSerde.of(product("old", "['null'," + decimal(12, 2) + "]"));

        assertThatThrownBy(() -> rescaled.deserialize("t", ByteBuffer.wrap(value)))
                .hasMessageContaining("other logical types");
        assertThat(widened.deserialize("t", ByteBuffer.wrap(value)).get("old"))
                .isEqualTo(price(cents).get("old"));
    }

    @Test
    void shouldInteroperateWithAvrosOwnEncodingAndKeepTheBytesOfKeys() throws IOException {
        Schema cents = product("old", decimal(9, 2));
        var serde = AvroSerde.of(cents);
        ByteBuffer standard = new BinaryMessageEncoder<GenericRecord>(GenericData.get(), cents).encode(price(cents));
        var decoder = new BinaryMessageDecoder<GenericRecord>(GenericData.get(), cents);
        var topics = new FakeTopics().create("t", 1);
        topics.producer(serde, serde).sendAndWait(ProducerRecord.of("t", price(cents), price(cents)));
        var consumer = topics.consumer(Serdes.byteBuffer(), Serdes.bytes());
        consumer.assign(List.of(new TopicPartition("t", 0)));
        var stored = consumer.poll(Duration.ZERO).iterator().next();

        assertThat(stored.key()).isEqualTo(standard);
        assertThat(HexFormat.of().formatHex(stored.value())).endsWith("0407cf62645b50");
        assertThat(decoder.decode(stored.value())).isEqualTo(price(cents));
        assertThat(serde.deserialize("t", standard)).isEqualTo(price(cents));
    }

    private static GenericRecord price(Schema schema) {
        return new GenericRecordBuilder(schema)
                .set("old", ByteBuffer.wrap(new byte[] {0x07, (byte) 0xcf}))
                .build();
    }

    @Test
    void shouldReplaceNoCharacter() {
        Schema schema = product("old", "['null',{'type':'map','values':'string'}]");
        var serde = AvroSerde.of(schema);
        Function<Map<String, String>, byte[]> write = map -> serde.serialize(
                "t", new GenericRecordBuilder(schema).set("old", map).build());
        String half = Character.toString(0xD83D);
        byte[] value = write.apply(Map.of("a", "ü" + Character.toString(0x1F600)));

        assertThatThrownBy(() -> write.apply(Map.of("a", half))).hasMessageContaining("unpaired surrogate");
        assertThatThrownBy(() -> write.apply(Map.of(half, "a"))).hasMessageContaining("unpaired surrogate");
        assertThat(serde.deserialize("t", ByteBuffer.wrap(value)).toString()).contains("ü");
        value[value.length - 2] = 'x';
        assertThatThrownBy(() -> serde.deserialize("t", ByteBuffer.wrap(value)))
                .hasMessageContaining("not valid UTF-8");
    }

    @Test
    void shouldReadADecimalWithAHigherPrecision() {
        Schema before = product("old", decimal(9, 2));
        ByteBuffer digits = ByteBuffer.wrap(new byte[] {7});
        byte[] value = AvroSerde.of(before)
                .serialize(
                        "t", new GenericRecordBuilder(before).set("old", digits).build());

        var serde = AvroSerde.of(product("old", decimal(12, 2))).alsoReading(before);

        assertThat(serde.deserialize("t", ByteBuffer.wrap(value)).get("old")).isEqualTo(digits);
    }

    @Test
    void shouldReadANumberThatGainedALogicalType() {
        Schema before = product("old", "'long'");
        byte[] value = AvroSerde.of(before)
                .serialize("t", new GenericRecordBuilder(before).set("old", 7L).build());

        var serde = AvroSerde.of(product("renamed", time("millis"))).alsoReading(before);

        assertThat(serde.deserialize("t", ByteBuffer.wrap(value)).get("renamed"))
                .isEqualTo(7L);
    }

    private static Schema product(String field, String type) {
        String json = "{'type':'record','name':'Product','fields':[{'name':'%s','aliases':['%s'],'type':%s}]}"
                .formatted(field, field.equals("old") ? "older" : "old", type);
        return new Schema.Parser().parse(json.replace('\'', '"'));
    }

    private static String decimal(int precision, int scale) {
        return "{'type':'bytes','logicalType':'decimal','precision':" + precision + ",'scale':" + scale + "}";
    }

    private static String time(String unit) {
        return "{'type':'long','logicalType':'timestamp-" + unit + "'}";
    }

    @Test
    void shouldResolveEachVersionThatItWasGiven() {
        Schema third = order().requiredInt("cents").endRecord();

        GenericRecord read =
                AvroSerde.of(SECOND).alsoReading(FIRST).alsoReading(third).deserialize("orders", written);

        assertThat(read)
                .isEqualTo(new GenericRecordBuilder(SECOND).set("cents", 1250L).build());
    }

    @Test
    void shouldRefuseAnUnknownVersion() {
        assertThatThrownBy(() -> AvroSerde.of(SECOND).deserialize("orders", written))
                .hasMessageContaining("alsoReading");
    }

    @Test
    void shouldRefuseAVersionThatCannotBeResolvedBeforeAnyRecord() {
        AvroSerde<GenericRecord> serde =
                AvroSerde.of(order().requiredString("customer").endRecord());

        assertThatThrownBy(() -> serde.alsoReading(FIRST)).hasMessageContaining("MISSING_DEFAULT_VALUE customer");
    }

    @Test
    void shouldRefuseToWriteARecordOfAnotherSchema() {
        GenericRecord other = new GenericRecordBuilder(SECOND).set("cents", 1L).build();

        assertThatThrownBy(() -> AvroSerde.of(FIRST).serialize("orders", other)).hasMessageContaining("schema differs");
    }

    @Test
    void shouldRefuseAValueThatIsCutOff() {
        written.limit(written.limit() - 1);

        assertThatThrownBy(() -> AvroSerde.of(FIRST).deserialize("orders", written))
                .isInstanceOf(AvroRuntimeException.class);
    }

    /** Running out of memory would end the consumer at this record, again after each restart. */
    @Test
    void shouldRefuseALengthThatTheValueCannotHold() {
        var builder = SchemaBuilder.builder();
        for (Schema type : List.of(
                builder.stringType(),
                builder.bytesType(),
                builder.array().items().longType(),
                builder.map().values().longType())) {
            Schema schema = SchemaBuilder.record("Note")
                    .fields()
                    .name("text")
                    .type(type)
                    .noDefault()
                    .endRecord();
            ByteBuffer value = ByteBuffer.allocate(32)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .put(written.array(), 0, 2)
                    .putLong(SchemaNormalization.parsingFingerprint64(schema));
            BinaryData.encodeLong(2_000_000_000, value.array(), value.position());

            assertThatThrownBy(() -> AvroSerde.of(schema).deserialize("orders", value.clear()))
                    .as("%s", type)
                    .isInstanceOf(RuntimeException.class);
        }
    }

    @Test
    void shouldReadNestedCollections() {
        Schema schema = order().name("lines")
                .type()
                .optional()
                .map()
                .values()
                .array()
                .items()
                .doubleType()
                .endRecord();
        GenericRecord order = new GenericRecordBuilder(schema)
                .set("lines", Map.of("tea", List.of(1.5, 2.0)))
                .build();
        var serde = AvroSerde.of(schema);

        assertThat(serde.deserialize("orders", ByteBuffer.wrap(serde.serialize("orders", order))))
                .hasToString(order.toString());
    }
}
