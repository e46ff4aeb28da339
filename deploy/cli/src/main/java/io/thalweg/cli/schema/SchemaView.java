package io.thalweg.cli.schema;

import io.thalweg.cli.payload.ExactJson;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Schemas as JSON output and as text. */
final class SchemaView {
    private SchemaView() {}

    static Map<String, @Nullable Object> json(SchemaVersion version) {
        var json =
                Json.object("subject", version.subject(), "version", version.version(), "deleted", version.deleted());
        json.putAll(json(version.id(), version.schema()));
        return json;
    }

    static Map<String, @Nullable Object> json(int id, SchemaDefinition schema) {
        var references = schema.references().stream()
                .map(each -> Json.object("name", each.name(), "subject", each.subject(), "version", each.version()))
                .toList();
        return Json.object("id", id, "type", schema.type(), "schema", schema.text(), "references", references);
    }

    /** Indents JSON for a terminal. A file or pipe receives the stored text. */
    static String text(SchemaDefinition schema, Terminal terminal) {
        if (terminal.outIsTerminal() && schema.type() != SchemaType.PROTOBUF) {
            return ExactJson.parse(schema.text().getBytes(StandardCharsets.UTF_8))
                            .toPrettyString() + "\n";
        }
        return schema.text().stripTrailing() + "\n";
    }
}
