package io.thalweg.client.internal.batching;

import io.thalweg.client.api.Header;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.serde.Deserializer;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The key or the value of a record, with the header that can name its schema. */
public enum RecordPart {
    KEY("__key_schema_id"),
    VALUE("__value_schema_id");

    private final String schemaHeader;

    RecordPart(String schemaHeader) {
        this.schemaHeader = schemaHeader;
    }

    /** Returns null for null data. */
    public <T> @Nullable T read(
            Deserializer<? extends T> deserializer, String topic, Headers headers, @Nullable ByteBuffer data) {
        if (data == null) {
            return null;
        }
        Header header = headers.last(schemaHeader);
        return header == null
                ? deserializer.deserialize(topic, data)
                : deserializer.deserializeWithSchemaHeader(topic, data, header.value());
    }
}
