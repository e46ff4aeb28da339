package io.thalweg.broker.schema.format;

/** Aborts the parsing or comparison of a schema, also from within a library. The message is for the user. */
public final class SchemaException extends RuntimeException {

    private static final long serialVersionUID = 1L;
    private static final int MAX_MESSAGE_CHARS = 1_000;

    /** Why the task was aborted. Only {@code BUSY} is retriable. */
    public enum Kind {
        INVALID,
        TOO_LARGE,
        TOO_SLOW,
        BUSY
    }

    private final Kind kind;

    public SchemaException(Kind kind, String message) {
        super(abbreviate(message), null, false, false);
        this.kind = kind;
    }

    public static SchemaException invalid(String message) {
        return new SchemaException(Kind.INVALID, message);
    }

    public static SchemaException tooDeep() {
        return invalid("The schema is nested more than " + ParsedSchema.MAX_DEPTH + " levels deep. Flatten it.");
    }

    public static SchemaException tooComplex() {
        return new SchemaException(
                Kind.TOO_SLOW, "The schemas have too many combinations of types to compare. Simplify them.");
    }

    /** Omits the middle of a long message, because libraries quote whole schemas. */
    public static String abbreviate(String message) {
        int half = MAX_MESSAGE_CHARS / 2;
        return message.length() <= MAX_MESSAGE_CHARS
                ? message
                : message.substring(0, half) + " ... " + message.substring(message.length() - half);
    }

    public Kind kind() {
        return kind;
    }
}
