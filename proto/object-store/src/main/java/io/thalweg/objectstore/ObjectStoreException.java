package io.thalweg.objectstore;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** A request to a store failed. A write or deletion may still take effect. The message contains no secret. */
public final class ObjectStoreException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The cause, as far as callers treat causes differently. */
    public enum Kind {
        /** The server rejected the credentials, or their source provided none. */
        DENIED,
        /** A credentials file cannot be read. */
        INVALID_CONFIG,
        /** The server did not respond. */
        UNREACHABLE,
        /** The object is in a storage class from which it cannot be read. */
        ARCHIVED,
        FAILED
    }

    private final Kind kind;
    private final String remedy;

    ObjectStoreException(Kind kind, String message, String remedy) {
        super(message);
        this.kind = kind;
        this.remedy = remedy;
    }

    static ObjectStoreException ofFile(Kind kind, String verb, Path path, IOException cause, String remedy) {
        return new ObjectStoreException(kind, "cannot " + verb + " " + path + ": " + describe(cause), remedy);
    }

    /** The message of these exceptions is only a path. */
    private static String describe(IOException cause) {
        if (cause instanceof NoSuchFileException) {
            return "no such file";
        }
        if (cause instanceof FileAlreadyExistsException) {
            return cause.getMessage() + " is in the way";
        }
        return cause instanceof AccessDeniedException ? "permission denied" : String.valueOf(cause.getMessage());
    }

    public Kind kind() {
        return kind;
    }

    /** What the operator should try. */
    public String remedy() {
        return remedy;
    }
}
