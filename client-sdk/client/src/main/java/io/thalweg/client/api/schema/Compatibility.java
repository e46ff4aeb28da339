package io.thalweg.client.api.schema;

/** What a new version must satisfy. A transitive level compares it with all versions, the others with the latest. */
public enum Compatibility {
    NONE,
    /** A reader with the new version can read old records. This is the default. */
    BACKWARD,
    BACKWARD_TRANSITIVE,
    /** A reader with an old version can read new records. */
    FORWARD,
    FORWARD_TRANSITIVE,
    /** Both backward and forward. */
    FULL,
    FULL_TRANSITIVE
}
