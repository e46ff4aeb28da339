package io.thalweg.client.api.schema;

/**
 * A version of a subject.
 *
 * @param id the number that records carry; equal schemas share it across subjects
 * @param deleted whether the version is soft-deleted
 */
public record SchemaVersion(String subject, int version, int id, SchemaDefinition schema, boolean deleted) {
    /** Selects the latest version of a subject. */
    public static final int LATEST = -1;
}
