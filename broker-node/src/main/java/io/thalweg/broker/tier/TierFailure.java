package io.thalweg.broker.tier;

import org.jspecify.annotations.Nullable;

/** A request to the bucket failed, or returned wrong bytes. It says nothing about the local log. */
public sealed class TierFailure extends RuntimeException permits DamagedSegment {

    private static final long serialVersionUID = 1L;

    private final Kind kind;

    public TierFailure(Kind kind, String message) {
        this(kind, message, null);
    }

    public TierFailure(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    /** Whether the bucket has responded, but the object is missing, corrupt or archived. */
    public boolean isDamage() {
        return kind == Kind.MISSING || kind == Kind.CORRUPT || kind == Kind.ARCHIVED;
    }

    /** The cause of a failure. */
    public enum Kind {
        /** The object does not exist. */
        MISSING,
        /** The object is too short, or fails a checksum. */
        CORRUPT,
        /** The object is in a storage class from which it cannot be read. */
        ARCHIVED,
        /** The credentials are missing or wrong, or lack a permission. */
        DENIED,
        /** Any other failure, such as a timeout. */
        UNAVAILABLE
    }
}
