package io.thalweg.compatibility.differential;

import java.util.stream.IntStream;

/** A range of API versions, including both ends. */
record Versions(int oldest, int newest) {
    /** Reads the notation of Kafka's message definitions: {@code 3}, {@code 3-7} or {@code 3+}. */
    static Versions parse(String text) {
        if (text.endsWith("+")) {
            return new Versions(Integer.parseInt(text.substring(0, text.length() - 1)), Short.MAX_VALUE);
        }
        String[] ends = text.split("-", 2);
        return new Versions(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]));
    }

    boolean contains(int version) {
        return version >= oldest && version <= newest;
    }

    Versions intersect(Versions other) {
        return new Versions(Math.max(oldest, other.oldest), Math.min(newest, other.newest));
    }

    int[] all() {
        return IntStream.rangeClosed(oldest, newest).toArray();
    }
}
