package io.thalweg.cli.value;

import io.thalweg.codec.time.Durations;
import java.time.Duration;

/** Reads {@code 30s}, {@code 15m}, {@code 12h}, {@code 90d}. A bare number is refused: other tools take it for days. */
public final class Lifetimes {
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private Lifetimes() {}

    /** Throws {@code IllegalArgumentException} for any other text. */
    public static Duration parse(String text) {
        Duration lifetime = Durations.parse(text, "");
        if (lifetime == null) {
            throw new IllegalArgumentException("'" + text + "' is not a duration such as 15m, 12h or 90d");
        }
        if (lifetime.toSeconds() < 1 || lifetime.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("the duration must be between 1s and " + LONGEST.toDays() + "d");
        }
        return lifetime;
    }
}
