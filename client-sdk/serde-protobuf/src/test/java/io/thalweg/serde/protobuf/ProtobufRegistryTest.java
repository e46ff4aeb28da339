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
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.testing.FakeSchemas;
import java.nio.ByteBuffer;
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

    private static FileDescriptor file(String text, FileDescriptor... imports) throws Exception {
        return FileDescriptor.buildFrom(TextFormat.parse(text, FileDescriptorProto.class), imports);
    }
}
