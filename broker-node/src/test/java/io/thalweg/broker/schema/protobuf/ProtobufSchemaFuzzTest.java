package io.thalweg.broker.schema.protobuf;

import static io.thalweg.broker.schema.protobuf.ProtobufSchemaTest.parse;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import io.thalweg.fuzzing.FuzzRules;
import io.thalweg.harness.Slow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Any text or descriptor is either rejected, or keeps its identity when it is stored and parsed again. */
@Slow
final class ProtobufSchemaFuzzTest implements FuzzRules {

    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        for (String name : List.of("legacy", "orders")) {
            seeds.add(ProtobufSchemaTest.resource("schema/protobuf/" + name + ".proto")
                    .getBytes(UTF_8));
            seeds.add(ProtobufSchemaTest.compiledByProtoc(name).toByteArray());
        }
        return seeds;
    }

    @Override
    public void feed(byte[] input) {
        boolean descriptor = input.length > 0 && input[0] == '\n';
        ParsedSchema schema;
        try {
            schema = parse(descriptor ? Base64.getEncoder().encodeToString(input) : new String(input, UTF_8));
        } catch (SchemaException rejected) {
            return;
        }
        ParsedSchema normalized = parse(schema.normalized());
        assertThat(parse(schema.text()).text()).isEqualTo(schema.text());
        assertThat(normalized.normalized()).isEqualTo(schema.normalized()).isEqualTo(normalized.text());
        assertThat(normalized.problemsReading(parse(schema.serialized()), () -> {}))
                .isEmpty();
    }
}
