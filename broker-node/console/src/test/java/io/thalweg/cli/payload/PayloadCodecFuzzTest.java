package io.thalweg.cli.payload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.fuzzing.FuzzRules;
import java.util.List;

final class PayloadCodecFuzzTest implements FuzzRules {
    private final PayloadCodec avro = PayloadCodecTest.codec(SchemaType.AVRO, PayloadCodecTest.AVRO, null);
    private final PayloadCodec protobuf = PayloadCodecTest.codec(SchemaType.PROTOBUF, PayloadCodecTest.PROTOBUF, null);
    private final PayloadCodec json = PayloadCodecTest.codec(SchemaType.JSON, "{}", null);

    @Override
    public void feed(byte[] input) {
        for (PayloadCodec codec : List.of(avro, protobuf, json)) {
            try {
                assertThat(codec.decode(PayloadCodec.idOf(input) == 0 ? codec.encode(input) : input, note -> {}))
                        .isNotEmpty()
                        .doesNotContain("\n");
            } catch (IllegalArgumentException e) {
                assertThat(e.getMessage()).isNotBlank();
            }
        }
    }

    @Override
    public List<byte[]> seeds() {
        byte[] order = PayloadCodecTest.ORDER.getBytes(UTF_8);
        byte[] message = "{\"item_count\":7,\"at\":\"2026-01-02T03:04:05Z\"}".getBytes(UTF_8);
        return List.of(order, message, avro.encode(order), protobuf.encode(message), json.encode(order));
    }
}
