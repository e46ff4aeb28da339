package io.thalweg.cli.payload;

import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Avro data as plain JSON.  */
record AvroBody(Schema root) implements PayloadCodec.Body {

    @Override
    public Stream<String> recordNames() {
        return Stream.of(root.getFullName());
    }

    @Override
    public String read(byte[] data, Consumer<String> ambiguities) throws IOException {
        return new AvroPrinter(data).print(root);
    }

    @Override
    public void write(JsonNode json, OutputStream out, EncodingBudget budget) throws IOException {
        Object datum = new AvroReader(budget).read(root, json);
        if (root.getType() == Schema.Type.BYTES) {
            // Confluent's serializers write top-level bytes without their length.
            out.write(AvroReader.bytes(root, json));
        } else {
            new GenericDatumWriter<@Nullable Object>(root)
                    .write(datum, EncoderFactory.get().directBinaryEncoder(out, null));
        }
    }
}
