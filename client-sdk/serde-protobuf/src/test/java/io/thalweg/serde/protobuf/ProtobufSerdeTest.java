package io.thalweg.serde.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.thalweg.client.api.serde.Serializer;
import io.thalweg.client.testing.FakeSchemas;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class ProtobufSerdeTest {
    private static final BytesValue OAR = BytesValue.of(ByteString.copyFromUtf8("oar"));

    private final ProtobufSerde<BytesValue> serde = ProtobufSerde.of(BytesValue.parser());

    @Test
    void shouldWriteTheBareMessage() {
        assertThat(serde.serialize("items", OAR)).containsExactly(0x0a, 3, 'o', 'a', 'r');
    }

    @Test
    void shouldKeepNothingOfTheBuffer() {
        byte[] batch = {-1, 0x0a, 3, 'o', 'a', 'r', -1};

        BytesValue read = serde.deserialize("items", ByteBuffer.wrap(batch, 1, 5));
        Arrays.fill(batch, (byte) 0);

        assertThat(read).isEqualTo(OAR);
    }

    @Test
    void shouldRefuseAMessageThatIsCutOff() {
        assertThatThrownBy(() -> serde.deserialize("items", ByteBuffer.wrap(new byte[] {0x0a, 3, 'o'})))
                .isInstanceOf(UncheckedIOException.class);
    }

    @Test
    void shouldRejectAnUnpairedSurrogate() {
        var structs = ProtobufSerde.of(Struct.parser());
        Function<String, Struct> note = text -> Struct.newBuilder()
                .putFields("note", Value.newBuilder().setStringValue(text).build())
                .build();

        for (Serializer<Struct> writer : List.<Serializer<Struct>>of(structs, structs.registry(new FakeSchemas()))) {
            assertThat(writer.serialize("notes", note.apply("why?"))).endsWith('?');
            assertThatThrownBy(() -> writer.serialize("notes", note.apply(Character.toString(0xD83D))))
                    .hasMessageContaining("unpaired surrogate");
        }
    }
}
