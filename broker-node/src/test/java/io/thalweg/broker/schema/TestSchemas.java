package io.thalweg.broker.schema;

import io.thalweg.broker.schema.format.Incompatibility;
import io.thalweg.broker.schema.format.ParsedSchema;
import java.util.List;
import java.util.Map;

/** Builds schemas from JSON that is written with single quotes. */
final class TestSchemas {

    static final SchemaChecker CHECKER = new SchemaChecker(() -> {});

    private TestSchemas() {}

    static SchemaSource source(SchemaFormat format, String text) {
        return source(format, text, Map.of());
    }

    static SchemaSource source(SchemaFormat format, String text, Map<String, SchemaSource> references) {
        return SchemaSource.of(format, text.replace('\'', '"'), references);
    }

    static ParsedSchema parse(SchemaFormat format, String text) {
        return CHECKER.parse(source(format, text));
    }

    /** Returns "ok", or the problems. */
    static String problems(SchemaFormat format, String reader, String writer) {
        List<Incompatibility> problems = CHECKER.check(parse(format, reader), parse(format, writer));
        return problems.isEmpty() ? "ok" : problems.toString();
    }

    static String record(String name, String fields) {
        return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
    }
}
