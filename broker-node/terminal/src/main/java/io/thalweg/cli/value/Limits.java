package io.thalweg.cli.value;

/**
 * Reads the limits of a quota. To the cluster 0 is no limit; a person who types 0 means the opposite, so it is
 * refused.
 */
public final class Limits {
    private static final String NONE = "none";

    private Limits() {}

    /** Bytes per second from {@code 5MiB}, {@code 1.5MB/s} or {@code 1000}; 0 for {@code none}. */
    public static long rate(String text) {
        if (text.equals(NONE)) {
            return 0;
        }
        return positive(ByteRates.parse(text));
    }

    /** A number; 0 for {@code none}. */
    public static int connections(String text) {
        if (text.equals(NONE)) {
            return 0;
        }
        if (!text.matches("\\d{1,9}")) {
            throw new IllegalArgumentException("'" + text + "' is not a number of connections or 'none'");
        }
        return (int) positive(Integer.parseInt(text));
    }

    private static long positive(long limit) {
        if (limit == 0) {
            throw new IllegalArgumentException("a limit must be greater than 0; use none to remove"
                    + " it, or `thalweg user disable` to block a user");
        }
        return limit;
    }
}
