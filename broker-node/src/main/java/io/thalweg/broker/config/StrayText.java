package io.thalweg.broker.config;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds what was probably not meant as part of a value: properties files, environment files and flags take quotes,
 * comments and variables as they stand. Pure.
 */
final class StrayText {

    private static final String QUOTES = "\"'`\u201C\u201D\u201E\u2018\u2019\u00AB\u00BB";
    private static final Pattern COMMENT = Pattern.compile(".*\\s(#.*|(//|;|!)(\\s.*|$))", Pattern.DOTALL);
    private static final Pattern VARIABLE =
            Pattern.compile(".*(\\$[A-Za-z_{(]|\\{\\{|%[A-Za-z_]+%|<[A-Za-z][^<>]*>).*", Pattern.DOTALL);

    private StrayText() {}

    /** Returns what is strange about the value, one sentence, or null when nothing is. */
    static @Nullable String in(String value) {
        if (value.isEmpty()) {
            return null;
        }
        String invisible = invisible(value);
        if (invisible != null) {
            return invisible;
        }
        if (isQuote(value.charAt(0)) || isQuote(value.charAt(value.length() - 1))) {
            return "Quotes are treated as part of the value.";
        }
        if (COMMENT.matcher(value).matches()) {
            return "A comment after a value is treated as part of the value; put it on a separate line.";
        }
        if (value.contains("://")) {
            return "The host must not have a prefix such as a protocol.";
        }
        if (VARIABLE.matcher(value).matches()) {
            return "Variables and placeholders are not expanded.";
        }
        char last = value.charAt(value.length() - 1);
        return last == ';' || last == ',' ? "The trailing '" + last + "' is treated as part of the value." : null;
    }

    /** As {@link #in}, for the path of a file. */
    static @Nullable String inPath(String path) {
        return path.startsWith("~") ? "'~' is expanded only by shells, not in settings." : in(path);
    }

    /** Returns which invisible character the text has, one sentence, or null when it has none. */
    static @Nullable String invisible(String text) {
        return text.codePoints()
                .filter(StrayText::isInvisible)
                .mapToObj(c -> String.format("It contains the invisible character U+%04X.", c))
                .findFirst()
                .orElse(null);
    }

    private static boolean isInvisible(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
            case Character.SPACE_SEPARATOR -> character != ' ';
            default -> false;
        };
    }

    private static boolean isQuote(char character) {
        return QUOTES.indexOf(character) >= 0;
    }
}
