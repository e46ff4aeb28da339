package io.thalweg.broker.security.audit;

import java.util.HexFormat;

/** Escapes the characters with which a client's text could start a log line, reorder it or control a terminal. Pure. */
public final class LogText {
    private LogText() {}

    /**
     * Replaces control characters, line and paragraph separators, format characters such as bidirectional overrides,
     * and unpaired surrogates with their JSON escape sequences. The content of a JSON string keeps its meaning.
     */
    public static String escape(String text) {
        if (text.codePoints().noneMatch(LogText::needsEscape)) {
            return text;
        }
        StringBuilder escaped = new StringBuilder();
        text.codePoints().forEach(point -> {
            if (!needsEscape(point)) {
                escaped.appendCodePoint(point);
            } else if (point == '\n') {
                escaped.append("\\n");
            } else {
                for (char unit : Character.toChars(point)) {
                    escaped.append("\\u").append(HexFormat.of().toHexDigits(unit));
                }
            }
        });
        return escaped.toString();
    }

    private static boolean needsEscape(int point) {
        return switch (Character.getType(point)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE -> true;
            default -> false;
        };
    }
}
