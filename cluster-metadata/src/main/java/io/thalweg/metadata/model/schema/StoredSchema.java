package io.thalweg.metadata.model.schema;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A schema as its proposer has prepared it.
 *
 * @param hash the identity: 128 bits of a SHA-256 of the type, the reprinted text and the references
 * @param normalizedHash the same for the normalized text
 * @param depth the length of the longest chain of references
 * @param sourceGuid the GUID that another registry gave the schema, unless it follows from the text and references
 */
public record StoredSchema(
        SchemaType type,
        CompressedText compressed,
        List<SchemaLink> references,
        UUID hash,
        UUID normalizedHash,
        int depth,
        @Nullable UUID sourceGuid) {
    private static final long COUNTING_WRITERS = 0x636f756e74696e67L;

    /** Copies the references. */
    public StoredSchema {
        references = List.copyOf(references);
    }

    public StoredSchema(
            SchemaType type,
            CompressedText compressed,
            List<SchemaLink> references,
            UUID hash,
            UUID normalizedHash,
            int depth) {
        this(type, compressed, references, hash, normalizedHash, depth, null);
    }

    public StoredSchema withSourceGuid(@Nullable UUID guid) {
        return new StoredSchema(type, compressed, references, hash, normalizedHash, depth, guid);
    }

    /** The mark is part of the normalized hash, so that release 0.4.0 preserves it. */
    public static UUID markCountingWriters(UUID normalizedHash) {
        return new UUID(normalizedHash.getMostSignificantBits(), COUNTING_WRITERS);
    }

    public StoredSchema withCountingWriters() {
        return new StoredSchema(
                type, compressed, references, hash, markCountingWriters(normalizedHash), depth, sourceGuid);
    }

    /** Whether this Protobuf schema was registered for writers whose message indexes count its map entries. */
    public boolean hasCountingWriters() {
        return normalizedHash.getLeastSignificantBits() == COUNTING_WRITERS;
    }

    /** Decompresses the text. */
    public String text() {
        return compressed.decompress();
    }
}
