package io.thalweg.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.thalweg.cli.terminal.Json;
import io.thalweg.proto.console.ScanResponse;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ScanJsonTest {
    private final Random random = new Random(1);

    @Test
    void shouldWriteEveryFieldAsProtobufDoes() throws InvalidProtocolBufferException {
        for (int round = 0; round < 200; round++) {
            var response = (ScanResponse) filled(ScanResponse.newBuilder());
            String expected =
                    JsonFormat.printer().alwaysPrintFieldsWithNoPresence().print(response);

            assertThat(Json.parse(ScanJson.write(response).getBytes(UTF_8)))
                    .isEqualTo(Json.parse(expected.getBytes(UTF_8)));
        }
    }

    /** Follows the descriptors, so that it also sets a field that the writer does not know. */
    private Message filled(Message.Builder message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            for (int count = random.nextInt(3); count > 0; count--) {
                if (field.isRepeated()) {
                    message.addRepeatedField(field, valueOf(message, field));
                } else {
                    message.setField(field, valueOf(message, field));
                }
            }
        }
        return message.build();
    }

    private Object valueOf(Message.Builder message, FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case INT -> random.nextInt();
            case LONG -> random.nextLong();
            case BOOLEAN -> random.nextBoolean();
            case STRING -> "<\"é\\\n\0😀" + random.nextInt();
            case BYTE_STRING -> {
                byte[] bytes = new byte[random.nextInt(3) * random.nextInt(100)];
                random.nextBytes(bytes);
                yield ByteString.copyFrom(bytes);
            }
            case MESSAGE -> filled(message.newBuilderForField(field));
            default -> throw new AssertionError("no value for " + field);
        };
    }
}
