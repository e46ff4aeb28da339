package io.thalweg.serde.avro;

import io.thalweg.client.api.schema.ResolvedSchema;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaFormat;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.serde.Deserializer;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serializer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaNormalization;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.IndexedRecord;
import org.apache.avro.io.BinaryData;
import org.apache.avro.io.DatumReader;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.message.RawMessageEncoder;

/** Avro's binary encoding after a schema id. */
final class AvroFormat<T extends IndexedRecord> implements SchemaFormat<T> {
    private static final int INITIAL_BYTES = 128;
    private static final int MAX_VARINT_BYTES = 5;

    private final AvroSerde<T> plain;
    private final GenericData model;
    private final Schema schema;
    private final SchemaDefinition definition;

    AvroFormat(AvroSerde<T> plain, GenericData model, Schema schema, List<SchemaReference> references) {
        this.plain = plain;
        this.model = model;
        this.schema = schema;
        this.definition = new SchemaDefinition(SchemaType.AVRO, print(schema, references), references);
    }

    @SuppressWarnings("deprecation") // No other method of Avro prints a type by its name alone.
    private static String print(Schema schema, List<SchemaReference> references) {
        List<Schema> external = new ArrayList<>();
        for (SchemaReference reference : references) {
            Schema type = namedTypes(schema).get(reference.name());
            if (type == null || reference.name().equals(schema.getFullName())) {
                throw new IllegalArgumentException(
                        schema.getFullName() + " uses no other type with the full name " + reference.name());
            }
            external.addAll(namedTypes(type).values());
        }
        return schema.toString(external, false);
    }

    private static Map<String, Schema> namedTypes(Schema schema) {
        Schema.Parser parser = parser();
        parser.parse(schema.toString());
        return parser.getTypes();
    }

    /** Lenient, because the registry may have imported schemas that another registry accepted. */
    private static Schema.Parser parser() {
        return new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
    }

    private static Schema parse(ResolvedSchema resolved) {
        Schema.Parser parser = parser();
        resolved.dependencies()
                .forEach(each -> parser.parse(LegacySyntax.rewrite(each.schema().text())));
        return parser.parse(LegacySyntax.rewrite(resolved.schema().text()));
    }

    @Override
    public SchemaType type() {
        return SchemaType.AVRO;
    }

    @Override
    public Serde<T> plain() {
        return plain;
    }

    @Override
    public SchemaDefinition definition(BiFunction<String, SchemaDefinition, SchemaVersion> dependencies) {
        return definition;
    }

    @Override
    public Serializer<T> writer(byte[] header) {
        var encoder = new RawMessageEncoder<T>(model, schema);
        return (topic, value) -> {
            plain.requireWritable(value);
            var bytes = new ByteArrayOutputStream(INITIAL_BYTES);
            bytes.writeBytes(header);
            try {
                encoder.encode(value, bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
            return bytes.toByteArray();
        };
    }

    /** The registered schema, or a branch of it, must have the same encoding as this one. */
    @Override
    public Serializer<T> writer(byte[] header, ResolvedSchema registered) {
        Schema root = parse(registered);
        List<Schema> types = root.isUnion() ? root.getTypes() : List.of(root);
        int branch = types.stream()
                .map(SchemaNormalization::toParsingForm)
                .toList()
                .indexOf(SchemaNormalization.toParsingForm(schema));
        if (branch < 0) {
            throw new IllegalArgumentException("it has no record " + schema.getFullName() + " with the same fields");
        }
        LogicalTypeCheck.require(types.get(branch), schema);
        byte[] prefix = Arrays.copyOf(header, header.length + MAX_VARINT_BYTES);
        int indexBytes = root.isUnion() ? BinaryData.encodeInt(branch, prefix, header.length) : 0;
        return writer(Arrays.copyOf(prefix, header.length + indexBytes));
    }

    @Override
    public Deserializer<T> reader(ResolvedSchema resolved) {
        return newReader(resolved, false);
    }

    @Override
    public Deserializer<T> exactReader(ResolvedSchema resolved) {
        return newReader(resolved, true);
    }

    private Deserializer<T> newReader(ResolvedSchema resolved, boolean exact) {
        Schema writer = parse(resolved);
        LogicalTypeCheck.require(schema, writer);
        @SuppressWarnings("unchecked") // The model creates the records of the reader's schema.
        DatumReader<T> reader = model.createDatumReader(writer, schema);
        return (topic, data) -> {
            // Avro's thread-local resolver would hold on to the client's buffer.
            byte[] copy = new byte[data.remaining()];
            data.get(copy);
            LengthCheck.require(writer, copy, 0);
            try {
                var decoder = DecoderFactory.get().binaryDecoder(copy, null);
                T value = reader.read(null, decoder);
                if (exact && !decoder.isEnd()) {
                    throw new IllegalArgumentException("the data is longer than a value of schema " + resolved.id());
                }
                return value;
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        };
    }

    @Override
    public Deserializer<T> plainReader(Supplier<List<ResolvedSchema>> versions) {
        long own = SchemaNormalization.parsingFingerprint64(schema);
        return plain.withLookup(
                fingerprint -> fingerprint == own ? List.of() : withFingerprint(versions.get(), fingerprint));
    }

    /** Versions that differ only in logical types share a fingerprint, and any of them may have written a value. */
    private static List<Schema> withFingerprint(List<ResolvedSchema> versions, long fingerprint) {
        List<Schema> found = versions.stream()
                .map(AvroFormat::parse)
                .filter(version -> SchemaNormalization.parsingFingerprint64(version) == fingerprint)
                .toList();
        if (found.isEmpty()) {
            throw new IllegalArgumentException("no version of the subject has the fingerprint " + fingerprint
                    + "; register the writer's schema, or give it to alsoReading");
        }
        return found;
    }
}
