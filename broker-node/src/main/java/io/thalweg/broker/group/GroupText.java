package io.thalweg.broker.group;

import java.nio.charset.StandardCharsets;

/** What clients may write into the coordinator's table: short text that a log line can show. */
public final class GroupText {
    private static final int MAX_BYTES = 249;

    private GroupText() {}

    /** @throws IllegalArgumentException if the text is too long or has control characters; empty text is fine */
    public static void require(String what, String value) {
        int bytes = value.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_BYTES) {
            throw new IllegalArgumentException(what + " must have at most " + MAX_BYTES + " bytes, but has " + bytes);
        }
        if (value.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(what + " must not contain control characters");
        }
    }

    /** Any text as one that may be stored: its first {@code maxBytes}, with '?' for each control character. */
    public static String shortened(String value, int maxBytes) {
        var kept = new StringBuilder();
        int bytes = 0;
        for (int at = 0; at < value.length(); at = value.offsetByCodePoints(at, 1)) {
            int point = value.codePointAt(at);
            String next = Character.isISOControl(point) ? "?" : Character.toString(point);
            bytes += next.getBytes(StandardCharsets.UTF_8).length;
            if (bytes > maxBytes) {
                break;
            }
            kept.append(next);
        }
        return kept.toString();
    }
}
