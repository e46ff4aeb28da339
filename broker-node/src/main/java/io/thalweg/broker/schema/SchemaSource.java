package io.thalweg.broker.schema;

import java.util.Map;

/** An unparsed schema. Implementations should be lazy: the parser visits each reference name only once. */
public interface SchemaSource {

    SchemaFormat format();

    String text();

    /** Returns the direct references in their declared order, by the name that the text uses for them. */
    Map<String, SchemaSource> references();

    static SchemaSource of(SchemaFormat format, String text, Map<String, SchemaSource> references) {
        record Given(SchemaFormat format, String text, Map<String, SchemaSource> references) implements SchemaSource {}
        return new Given(format, text, references);
    }
}
