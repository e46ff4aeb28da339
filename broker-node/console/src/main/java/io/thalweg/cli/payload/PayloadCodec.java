package io.thalweg.cli.payload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.broker.schema.SchemaChecker;
import io.thalweg.broker.schema.SchemaFormat;
import io.thalweg.broker.schema.SchemaSource;
import io.thalweg.broker.schema.avro.AvroSchema;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import io.thalweg.broker.schema.json.JsonSchema;
import io.thalweg.broker.schema.json.JsonValidator;
import io.thalweg.broker.schema.protobuf.ProtobufSchema;
import io.thalweg.client.api.schema.ResolvedSchema;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.serde.Serdes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Converts between JSON and the registry's format for one schema: a zero, an id of four bytes, and the data. Methods
 * throw {@link IllegalArgumentException} if the input does not match the schema.
 */
public final class PayloadCodec {
    static final int HEADER_BYTES = 5;
    static final int BYTES_PER_STEP = 16;

    private final int id;
    private final Body body;

    /** Converts the data after the id. */
    interface Body {
        String read(byte[] data, Consumer<String> ambiguities) throws IOException;

        void write(JsonNode json, OutputStream out, EncodingBudget budget) throws IOException;

        Stream<String> recordNames();
    }

    /** Only writing needs the schema, so the data of an imported schema is readable even if the schema is invalid. */
    private static final class JsonBody implements Body {
        private final ResolvedSchema schema;
        private @Nullable JsonValidator validator;

        JsonBody(ResolvedSchema schema) {
            this.schema = schema;
        }

        @Override
        public String read(byte[] data, Consumer<String> ambiguities) {
            return ExactJson.parse(data).toString();
        }

        @Override
        public Stream<String> recordNames() {
            return ExactJson.parse(schema.schema().text().getBytes(UTF_8)).path("title").stringValueOpt().stream();
        }

        @Override
        public void write(JsonNode json, OutputStream out, EncodingBudget budget) throws IOException {
            if (validator == null) {
                validator = ((JsonSchema) parse(schema)).validator();
            }
            List<String> problems = validator.problems(json, () -> budget.spend(1));
            if (!problems.isEmpty()) {
                throw new IllegalArgumentException(String.join("; ", problems));
            }
            out.write(json.toString().getBytes(UTF_8));
        }
    }

    /** @param message the Protobuf message to write; null for the first one */
    public PayloadCodec(ResolvedSchema resolved, @Nullable String message) {
        this(resolved, message, MessageChoice.NONE);
    }

    PayloadCodec(ResolvedSchema resolved, @Nullable String message, MessageChoice choice) {
        SchemaType type = resolved.schema().type();
        if (message != null && type != SchemaType.PROTOBUF) {
            throw new IllegalArgumentException("only Protobuf has messages, but the schema's type is " + type);
        }
        id = resolved.id();
        body = switch (type) {
            case AVRO -> new AvroBody(((AvroSchema) parse(resolved)).schema());
            case PROTOBUF -> new ProtobufBody((ProtobufSchema) parse(resolved), resolved, message, choice);
            case JSON -> new JsonBody(resolved);
        };
    }

    /** Uses the brokers' parser, so that references and built-in imports resolve as they did at registration. */
    private static ParsedSchema parse(ResolvedSchema resolved) {
        Map<VersionName, SchemaSource> sources = new HashMap<>();
        for (SchemaVersion each : resolved.dependencies()) {
            sources.put(new VersionName(each.subject(), each.version()), source(each.schema(), sources));
        }
        try {
            return new SchemaChecker(() -> {}).parse(source(resolved.schema(), sources));
        } catch (SchemaException e) {
            throw new IllegalArgumentException("cannot parse schema " + resolved.id() + ": " + e.getMessage(), e);
        }
    }

    private static SchemaSource source(SchemaDefinition schema, Map<VersionName, SchemaSource> sources) {
        Map<String, SchemaSource> references = new LinkedHashMap<>();
        for (SchemaReference each : schema.references()) {
            references.put(
                    each.name(), Objects.requireNonNull(sources.get(new VersionName(each.subject(), each.version()))));
        }
        return SchemaSource.of(SchemaFormat.valueOf(schema.type().name()), schema.text(), references);
    }

    /** Returns the id at the start of a key or value, or 0 if there is none. */
    static int idOf(byte[] bytes) {
        return bytes.length >= HEADER_BYTES && bytes[0] == 0
                ? Math.max(0, ByteBuffer.wrap(bytes).getInt(1))
                : 0;
    }

    /** Returns the names that Confluent's record name strategies put into a subject. */
    Stream<String> recordNames() {
        return body.recordNames();
    }

    /** Returns JSON on one line, and reports if the data has a second meaning. */
    String decode(byte[] bytes, Consumer<String> ambiguities) {
        return decodeAfter(HEADER_BYTES, bytes, ambiguities);
    }

    String decodeAfter(int idBytes, byte[] bytes, Consumer<String> ambiguities) {
        try {
            return body.read(Arrays.copyOfRange(bytes, idBytes, bytes.length), ambiguities);
        } catch (IOException e) {
            throw new IllegalArgumentException(Objects.toString(e.getMessage(), "the data ends inside a field"), e);
        }
    }

    public byte[] encode(byte[] json) {
        return encode(json, EncodingBudget.unlimited());
    }

    public byte[] encode(byte[] json, EncodingBudget budget) {
        var out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(int oneByte) {
                budget.spend(1);
                super.write(oneByte);
            }

            @Override
            public synchronized void write(byte[] bytes, int from, int length) {
                budget.spend(1 + length / BYTES_PER_STEP);
                super.write(bytes, from, length);
            }
        };
        out.writeBytes(ByteBuffer.allocate(HEADER_BYTES).putInt(1, id).array());
        try {
            JsonNode document = ExactJson.parse(json);
            Serdes.string().serialize("", document.toString()); // Rejects an unpaired surrogate.
            body.write(document, out, budget);
        } catch (IOException | SchemaException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return out.toByteArray();
    }
}
