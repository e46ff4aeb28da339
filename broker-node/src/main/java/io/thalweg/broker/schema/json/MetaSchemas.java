package io.thalweg.broker.schema.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.SchemaLoader;
import io.thalweg.broker.schema.format.Deadline;
import io.thalweg.broker.schema.format.SchemaException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Validates a JSON Schema against the meta-schema of its draft. The library receives the user's schema only as data, so
 * it neither follows that schema's references nor runs its patterns.
 */
final class MetaSchemas {

    private static final Pattern BUILT_IN = Pattern.compile(
            "https?://json-schema\\.org/(draft-0[467]/schema|draft/(2019-09|2020-12)/(schema|meta/[a-z-]+))#?");

    private static final SchemaRegistry REGISTRY = SchemaRegistry.withDefaultDialect(
            SpecificationVersion.DRAFT_7,
            registry -> registry.schemaLoader(new BuiltInLoader())
                    .schemaRegistryConfig(SchemaRegistryConfig.builder()
                            .locale(Locale.ENGLISH)
                            .formatAssertionsEnabled(false)
                            .failFast(true)
                            .build()));

    private MetaSchemas() {}

    /** Returns the draft that {@code $schema} names; draft 7 if it is missing or unknown. */
    static SpecificationVersion draftOf(JsonNode document) {
        Matcher declared = BUILT_IN.matcher(document.path("$schema").asString(""));
        return Stream.of(SpecificationVersion.values())
                .filter(draft -> declared.matches() && draft.getDialectId().contains(declared.group(1)))
                .findFirst()
                .orElse(SpecificationVersion.DRAFT_7);
    }

    static void validate(JsonNode document, Deadline deadline) {
        if (document.path("type").asString("").equals("record")) {
            throw SchemaException.invalid(
                    "JSON Schema has no type 'record'. If this is an Avro schema, set the schema type to AVRO.");
        }
        String draft = draftOf(document).getDialectId();
        Schema metaSchema = REGISTRY.getSchema(SchemaLocation.of(draft));
        ExecutionContext context =
                new ExecutionContext(metaSchema.createExecutionContext().getExecutionConfig()) {
                    @Override
                    public void evaluationPathAddLast(String keyword) {
                        deadline.check();
                        super.evaluationPathAddLast(keyword);
                    }
                };
        JsonNode checked = document.deepCopy();
        removeHarmlessFlaws(checked);
        var errors = metaSchema.validate(context, checked, OutputFormat.DEFAULT);
        if (!errors.isEmpty()) {
            throw SchemaException.invalid("Invalid JSON Schema at #%s: %s (according to %s)"
                    .formatted(
                            errors.get(0).getInstanceLocation(), errors.get(0).getMessage(), draft));
        }
    }

    /** Other registries accept these flaws, and they constrain no value. */
    private static void removeHarmlessFlaws(JsonNode schema) {
        if (schema instanceof ObjectNode object) {
            object.remove("examples");
            if (object.path("required").isArray() && object.path("required").isEmpty()) {
                object.remove("required");
            }
            object.forEachEntry((keyword, value) -> {
                if (Keywords.WITH_SCHEMAS.contains(keyword)) {
                    Keywords.oneOrMany(value).forEach(MetaSchemas::removeHarmlessFlaws);
                } else if (Keywords.WITH_NAMED_SCHEMAS.contains(keyword) || Keywords.DEFINITIONS.contains(keyword)) {
                    value.forEach(MetaSchemas::removeHarmlessFlaws);
                }
            });
        }
    }

    /** Returns the library's copy of a meta-schema, or null for any other address. */
    static @Nullable String text(String address) {
        Matcher builtIn = BUILT_IN.matcher(address);
        if (!builtIn.matches()) {
            return null;
        }
        // The test kit's shading moves these resources from the root to the library's package.
        String path = builtIn.group(1);
        try (InputStream in =
                Schema.class.getResourceAsStream(Schema.class.getResource(path) != null ? path : "/" + path)) {
            return in == null ? null : new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class BuiltInLoader extends SchemaLoader {

        BuiltInLoader() {
            super(List.of(), List.of());
        }

        @Override
        public @Nullable InputStreamSource getSchemaResource(AbsoluteIri address) {
            String text = text(address.toString());
            return text == null ? null : () -> new ByteArrayInputStream(text.getBytes(UTF_8));
        }
    }
}
