package io.thalweg.broker.group;

import java.util.function.IntPredicate;

/**
 * Recognizes the groups of an application that generates its group names. The pattern of a name is its text before the
 * first number or random word: {@code request-7f3a09bc} and {@code request-12} both have the pattern {@code request-*}.
 * Unlike a client's identity, the pattern follows from the stored rows, so it survives a failover.
 */
public final class NamePattern {
    /** Shorter words, such as {@code k8s}, are not random. */
    private static final int MIN_RANDOM_CHARS = 6;

    private NamePattern() {}

    /** Returns the name itself if no part of it looks generated. */
    public static String of(String name) {
        int start = 0;
        while (start < name.length()) {
            int end = skip(name, start, Character::isLetterOrDigit);
            int letters = skip(name, start, Character::isLetter);
            boolean longWord = end - start >= MIN_RANDOM_CHARS;
            boolean hex = longWord && skip(name, start, c -> Character.digit(c, 16) >= 0) == end;
            boolean numbered = !hex && letters < end && skip(name, letters, Character::isDigit) == end;
            if (hex || numbered || (longWord && letters < end)) {
                return name.substring(0, numbered ? letters : start) + "*";
            }
            start = end + 1;
        }
        return name;
    }

    private static int skip(String name, int from, IntPredicate skipped) {
        int at = from;
        while (at < name.length() && skipped.test(name.charAt(at))) {
            at++;
        }
        return at;
    }
}
