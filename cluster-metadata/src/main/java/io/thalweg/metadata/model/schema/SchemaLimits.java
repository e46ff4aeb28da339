package io.thalweg.metadata.model.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The limits of the registry. They are part of the state machine: a different value needs a new feature level.
 *
 * <p>The size of an entry includes an estimate for its objects and indexes, so that {@link #MAX_BYTES} bounds the
 * memory of many small schemas as well as that of a few large ones.
 */
public final class SchemaLimits {
    public static final int MAX_VERSIONS = 100_000;
    public static final long MAX_BYTES = 64L << 20;
    public static final int MAX_IMPORT_ENTRIES = 500;

    /** Tombstones do not count toward {@link #MAX_BYTES}, because no deletion could free their space. */
    public static final int MAX_TOMBSTONES = MAX_VERSIONS;

    private static final int ENTRY_BYTES = 200;
    private static final int GUID_BYTES = 100;

    private SchemaLimits() {}

    public static int bytes(StoredSchema schema) {
        int bytes = ENTRY_BYTES + schema.compressed().size() + (schema.sourceGuid() == null ? 0 : GUID_BYTES);
        for (SchemaLink link : schema.references()) {
            bytes += bytes(link.subject()) + link.name().getBytes(UTF_8).length;
        }
        return bytes;
    }

    /** The size of a subject, and of each of its versions. */
    public static int bytes(String subject) {
        return ENTRY_BYTES + subject.getBytes(UTF_8).length;
    }
}
