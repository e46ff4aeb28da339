package io.thalweg.serde.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DoubleValue;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.StringValue;
import com.google.protobuf.TextFormat;
import io.thalweg.client.api.schema.RegistrySerde;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.testing.FakeSchemas;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProtobufRegistryTest {
    private final FakeSchemas registry = new FakeSchemas();

    /** The eighth message of its file. */
    private final RegistrySerde<StringValue> strings =
            ProtobufSerde.of(StringValue.parser()).registry(registry).preload("t");

    private static ByteBuffer hex(String text) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(text.replace(" ", "")));
    }

    @Test
    void shouldWriteTheIdAndTheIndexes() {
        var first = ProtobufSerde.of(DoubleValue.parser()).registry(registry);

        assertThat(strings.serialize("t", StringValue.of("a"))).asHexString().isEqualTo("0000000001020E0A0161");
        assertThat(first.serialize("t", DoubleValue.of(0))).asHexString().isEqualTo("000000000100");
        assertThat(first.deserialize("t", hex("0000000001 00"))).isEqualTo(DoubleValue.of(0));
    }

    @Test
    void shouldReadZigzagPlainAndMissingIndexesAndBareMessages() {
        for (String prefix : List.of("0000000001 020e", "0000000001 0107", "0000000001", "")) {
            assertThat(strings.deserialize("t", hex(prefix + "0a0161")))
                    .as(prefix)
                    .isEqualTo(StringValue.of("a"));
        }
    }

    @Test
    void shouldRejectAnotherMessageOfTheFile() {
        assertThatThrownBy(() -> strings.deserialize("t", hex("0000000001 0210 0a0161")))
                .hasMessageContaining("BytesValue");
        assertThatThrownBy(() -> strings.deserialize("t", hex("0000000001 0270 0a0161")))
                .hasMessageContaining("invalid message indexes");
    }

    @Test
    void shouldRegisterImportsAndIndexANestedMessage() throws Exception {
        FileDescriptor money = file("name: 'common/money.proto' message_type { name: 'Money' }");
        FileDescriptor orders = file("""
                name: 'orders.proto' dependency: ['common/money.proto', 'google/protobuf/wrappers.proto']
                message_type { name: 'Order'
                  nested_type { name: 'TagsEntry' options { map_entry: true } }
                  nested_type { name: 'Note' } nested_type { name: 'Line' } }
                """, money, StringValue.getDescriptor().getFile());
        var line = DynamicMessage.getDefaultInstance(
                orders.getMessageTypes().get(0).findNestedTypeByName("Line"));
        var serde = ProtobufSerde.of(line.getParserForType()).registry(registry);

        assertThat(serde.serialize("orders", line)).asHexString().isEqualTo("0000000003040002");
        assertThat(serde.deserialize("orders", hex("0000000003 040002"))).isEqualTo(line);
        assertThat(serde.deserialize("orders", hex("0000000003 020001"))).isEqualTo(line);
        assertThat(registry.resolve(3).join().schema().references())
                .containsExactly(new SchemaReference("common/money.proto", "common/money.proto", 1));
    }

    @Test
    void shouldCheckTheMessageThatAHeaderNamesUnlessTheDataHasAnId() {
        byte[] own = HexFormat.of().parseHex("0000000001020e");
        byte[] other = HexFormat.of().parseHex("00000000010210");

        assertThat(strings.deserializeWithSchemaHeader("t", hex("0a0161"), own)).isEqualTo(StringValue.of("a"));
        assertThat(strings.deserializeWithSchemaHeader("t", hex("0000000001 020e 0a0161"), other))
                .isEqualTo(StringValue.of("a"));
        assertThatThrownBy(() -> strings.deserializeWithSchemaHeader("t", hex("0a0161"), other))
                .hasMessageContaining("BytesValue");
        assertThat(strings.deserializeWithSchemaHeader("t", hex("0a0161"), new byte[] {0, 0, 0, 0, 9}))
                .isEqualTo(StringValue.of("a"));
        registry.available(false);
        assertThatThrownBy(() -> strings.deserializeWithSchemaHeader("t", hex("0a0161"), new byte[] {0, 0, 0, 0, 8}))
                .hasMessageContaining("outage");
    }

    @Test
    void shouldReadAndReportValuesWhoseWriterCountedAnUndeclaredEntry() throws Exception {
        String text = """
                name: 'e.proto' message_type { name: 'E' nested_type { name: 'MEntry' options { map_entry: true } }
                  nested_type { name: 'Credit' } nested_type { name: 'Debit' } }
                """;
        var debit = nested(text, "Debit").preload("e").deserialize("e", hex("0000000002 040004"));
        var credit = DynamicMessage.getDefaultInstance(
                file(text).getMessageTypes().get(0).findNestedTypeByName("Credit"));
        var accepting =
                ProtobufSerde.of(credit.getParserForType()).acceptAmbiguous().registry(registry);
        List<String> warnings = new ArrayList<>();
        var check = new MessageCheck(
                registry.resolve(2).join(), debit.getDescriptorForType(), IndexChoice.NONE, warnings::add);

        check.skipIndexes(hex("040002"));
        check.skipIndexes(hex("040002"));

        assertThat(warnings).singleElement().asString().contains("ambiguous, and is E.Credit");
        assertThatThrownBy(() -> nested(text, "Credit").deserialize("e", hex("0000000002 040002")))
                .hasMessageContaining("acceptAmbiguous");
        assertThat(accepting.deserialize("e", hex("0000000002 040002"))).isEqualTo(credit);
        assertThatThrownBy(() -> accepting.deserialize("e", hex("0000000002 040004")))
                .hasMessageContaining("E.Debit");
    }

    @Test
    void shouldNotTakeAnUnknownFieldForThatOfASibling() throws Exception {
        String text = """
                name: 'e.proto' message_type { name: 'E' nested_type { name: 'MEntry' options { map_entry: true } }
                  nested_type { name: 'Credit' field { name: 'a' number: 1 type: TYPE_INT32 } }
                  nested_type { name: 'Debit' } }
                """;
        var debit = nested(text, "Debit").preload("e").deserialize("e", hex("0000000002 040002 0805"));

        assertThat(debit.getUnknownFields().hasField(1)).isTrue();
        assertThatThrownBy(() -> nested(text, "Credit").deserialize("e", hex("0000000002 040002 0805")))
                .hasMessageContaining("belongs to message E.Debit");
    }

    @Test
    void shouldNotGuessIfTheSchemaHadBothKindsOfWriters() throws Exception {
        String text = """
                name: 'e.proto' message_type { name: 'E' nested_type { name: 'MEntry' options { map_entry: true } }
                  nested_type { name: 'Credit' field { name: 'a' number: 1 type: TYPE_INT32 } }
                  nested_type { name: 'Debit' field { name: 'b' number: 1 type: TYPE_INT32 }
                    field { name: 'c' number: 2 type: TYPE_INT32 } } }
                source_code_info { location { leading_comments: 'Message indexes count map entries.' }
                  location { leading_comments: 'Some writers skip map entries.' } }
                """;
        String descriptor =
                Base64.getEncoder().encodeToString(file(text).toProto().toByteArray());
        registry.register("mixed", new SchemaDefinition(SchemaType.PROTOBUF, descriptor))
                .join();
        String either = "0000000002 040002 0805";

        for (String name : List.of("Credit", "Debit")) {
            var serde = (ProtobufSerde<DynamicMessage>) nested(text, name).plain();
            boolean counted = name.equals("Credit");
            assertThatThrownBy(() -> serde.registry(registry).deserialize("t", hex(either)))
                    .hasMessageContainingAll("ambiguous", "E.Credit", "E.Debit", "mapEntriesCounted(2");
            for (var choosing : List.of(serde.acceptAmbiguous(), serde.mapEntriesCounted(2, counted))) {
                assertThat(choosing.registry(registry)
                                .deserialize("t", hex(either))
                                .getAllFields())
                        .containsValue(5);
            }
            assertThatThrownBy(() -> serde.mapEntriesCounted(2, !counted)
                            .registry(registry)
                            .deserialize("t", hex(either)))
                    .hasMessageContaining("belongs to message");
        }
        for (String debit : List.of("040004 0805", "040002 1005")) {
            assertThat(nested(text, "Debit")
                            .deserialize("t", hex("0000000002" + debit))
                            .getAllFields())
                    .containsValue(5);
        }
    }

    @Test
    void shouldRejectANestedSiblingHoweverTheSchemaCountsMapEntries() throws Exception {
        String text = """
                name: 'e.proto' message_type { name: 'E' nested_type { name: 'MEntry' options { map_entry: true } }
                  nested_type { name: 'Credit' field { name: 'a' number: 1 type: TYPE_INT32 } }
                  nested_type { name: 'Debit' field { name: 'b' number: 1 type: TYPE_INT32 }
                    field { name: 'c' number: 2 type: TYPE_INT32 } } }
                """;
        var debits = nested(text, "Debit").preload("skipping");
        var credits = nested(text, "Credit");
        var counting =
                file(text + "source_code_info { location { leading_comments: 'Message indexes count map entries.' } }");
        registry.register(
                        "counting",
                        new SchemaDefinition(
                                SchemaType.PROTOBUF,
                                Base64.getEncoder()
                                        .encodeToString(counting.toProto().toByteArray())))
                .join();

        for (String debit : List.of("02 040002 0805", "03 040004 0805", "03 040002 1005")) {
            assertThat(debits.deserialize("t", hex("00000000" + debit)).getAllFields())
                    .containsValue(5);
            assertThatThrownBy(() -> credits.deserialize("t", hex("00000000" + debit)))
                    .hasMessageContaining("belongs to message E.Debit");
        }
        for (String credit : List.of("02 040000 0805", "03 040002 0805", "03 040000 0805")) {
            assertThat(credits.deserialize("t", hex("00000000" + credit)).getAllFields())
                    .containsValue(5);
            assertThatThrownBy(() -> debits.deserialize("t", hex("00000000" + credit)))
                    .hasMessageContaining("belongs to message E.Credit");
        }
        assertThatThrownBy(() -> debits.deserialize("t", hex("0000000003 040002 0805")))
                .hasMessageContaining("ambiguous");

        var renamed = nested(text.replace("Debit", "Charge"), "Charge");
        assertThat(renamed.deserialize("t", hex("0000000002 040002 0805")).getAllFields())
                .containsValue(5);
        assertThatThrownBy(() -> renamed.deserialize("t", hex("0000000002 040000 0805")))
                .hasMessageContaining("E.Credit");
    }

    private RegistrySerde<DynamicMessage> nested(String text, String name) throws Exception {
        var type = file(text).getMessageTypes().get(0).findNestedTypeByName(name);
        return ProtobufSerde.of(DynamicMessage.getDefaultInstance(type).getParserForType())
                .registry(registry);
    }

    private static FileDescriptor file(String text, FileDescriptor... imports) throws Exception {
        return FileDescriptor.buildFrom(TextFormat.parse(text, FileDescriptorProto.class), imports);
    }
}
