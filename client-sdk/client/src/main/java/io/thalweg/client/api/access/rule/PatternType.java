package io.thalweg.client.api.access.rule;

/** Determines how the resource name in an ACL is matched. */
public enum PatternType {
    /** Matches the exact name. {@code *} matches every name. */
    LITERAL,
    /** Matches every name that starts with this prefix. */
    PREFIXED
}
