package io.thalweg.client.api.schema;

/** The changes that a subject or the registry accepts. */
public enum SchemaMode {
    READWRITE,
    READONLY,
    /** Only versions that bring their ids, as from a mirror. */
    IMPORT
}
