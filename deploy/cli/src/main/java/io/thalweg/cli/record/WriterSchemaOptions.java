package io.thalweg.cli.record;

import io.thalweg.cli.payload.PayloadCodec;
import io.thalweg.cli.payload.VersionName;
import io.thalweg.client.api.schema.SchemaAdmin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The schemas with which {@code produce} encodes the format {@code schema}. */
final class WriterSchemaOptions {
    @Mixin
    private final KeySchemaOptions key = new KeySchemaOptions();

    @Option(
            names = "--value-schema",
            paramLabel = "SUBJECT[:VERSION]",
            description = "the schema for --value-format schema (default: the latest version of TOPIC-value)")
    private @Nullable String valueSchema;

    @Option(
            names = "--value-message",
            paramLabel = "NAME",
            description = "the Protobuf message of values (default: the first in the schema)")
    private @Nullable String valueMessage;

    void check(FormatOptions data) {
        if (data.prefersMessage()) {
            throw new IllegalArgumentException(
                    "--prefer-message and --map-entries-counted apply only to printing; use --value-message");
        }
        key.check(data);
        if (data.value() != DataFormat.SCHEMA && (valueSchema != null || valueMessage != null)) {
            throw new IllegalArgumentException("--value-schema and --value-message require --value-format schema");
        }
    }

    RecordFormats formats(FormatOptions data, SchemaAdmin registry, String topic) {
        return new RecordFormats(
                key.format(data, registry, topic),
                format(data.value(), registry, valueSchema == null ? topic + "-value" : valueSchema, valueMessage));
    }

    static FieldFormat format(DataFormat kind, SchemaAdmin registry, String schema, @Nullable String message) {
        if (kind != DataFormat.SCHEMA) {
            return FieldFormat.of(kind);
        }
        VersionName name = VersionName.parse(schema);
        int id = registry.get(name.subject(), name.version()).join().id();
        return FieldFormat.encoding(new PayloadCodec(registry.resolve(id).join(), message));
    }
}
