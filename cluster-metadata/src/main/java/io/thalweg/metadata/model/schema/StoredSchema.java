package io.thalweg.metadata.model.schema;

import java.util.List;
import java.util.UUID;

/**
 * A schema as its proposer has prepared it.
 *
 * @param hash the identity: 128 bits of a SHA-256 of the type, the reprinted text and the references
 * @param normalizedHash the same for the normalized text
 * @param depth the length of the longest chain of references
 */
public record StoredSchema(
        SchemaType type,
        CompressedText compressed,
        List<SchemaLink> references,
        UUID hash,
        UUID normalizedHash,
        int depth) {
    /** Copies the references. */
    public StoredSchema {
        references = List.copyOf(references);
    }

    /** Decompresses the text. */
    public String text() {
        return compressed.decompress();
    }
}
