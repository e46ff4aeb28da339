package io.thalweg.broker.schema.json;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Two schemas, compared by identity: equal JSON can mean different things, depending on where its references lead. */
record NodePair(JsonNode reader, JsonNode writer) {

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean equals(@Nullable Object other) {
        return other instanceof NodePair pair && reader == pair.reader && writer == pair.writer;
    }

    @Override
    public int hashCode() {
        return 31 * System.identityHashCode(reader) + System.identityHashCode(writer);
    }
}
