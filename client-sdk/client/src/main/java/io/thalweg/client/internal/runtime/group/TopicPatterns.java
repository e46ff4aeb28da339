package io.thalweg.client.internal.runtime.group;

import java.util.regex.Pattern;

/**
 * Java's patterns as RE2 expressions, which the coordinator evaluates: flags become part of the expression, and what
 * RE2 would silently read in another way is refused. What RE2 cannot read at all the coordinator refuses itself. Names
 * of topics are letters, digits, dots, underscores and dashes of ASCII, so flags that matter for other characters and
 * for line ends have no effect here either.
 */
public final class TopicPatterns {
    private TopicPatterns() {}

    /**
     * The expression that matches the same names.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static String toRe2(Pattern pattern) {
        String text = pattern.pattern();
        if (text.isEmpty()) {
            throw new IllegalArgumentException("an empty pattern matches no topic");
        }
        boolean literal = isSet(pattern, Pattern.LITERAL);
        if (!literal && hasSetOperation(text)) {
            throw new IllegalArgumentException("the pattern " + text
                    + " has a character class within another one, or an intersection; RE2, which the brokers use, supports neither:"
                    + " write one class");
        }
        // Flags within the expression are reported as well; those stay where they are.
        int given = literal
                ? pattern.flags()
                : pattern.flags() & ~Pattern.compile(text).flags();
        if (!literal && (given & Pattern.COMMENTS) != 0) {
            throw new IllegalArgumentException(
                    "RE2, which the brokers use, does not support the flag COMMENTS: write the pattern " + text
                            + " without spaces and comments");
        }
        return ((given & Pattern.CASE_INSENSITIVE) == 0 ? "" : "(?i)") + (literal ? Pattern.quote(text) : text);
    }

    private static boolean isSet(Pattern pattern, int flag) {
        return (pattern.flags() & flag) != 0;
    }

    /**
     * Whether there is a class such as {@code [a-z&&[^b]]} or {@code [a-c[x-z]]}. {@code [[:alpha:]]} is one of RE2.
     */
    private static boolean hasSetOperation(String text) {
        boolean inClass = false;
        for (int i = 0; i < text.length(); i++) {
            if (text.startsWith("\\Q", i)) {
                int end = text.indexOf("\\E", i);
                i = end < 0 ? text.length() : end + 1;
            } else if (text.charAt(i) == '\\') {
                i++;
            } else if (inClass && text.startsWith("[:", i) && text.indexOf(":]", i) > 0) {
                i = text.indexOf(":]", i) + 1;
            } else if (inClass && (text.charAt(i) == '[' || text.startsWith("&&", i))) {
                return true;
            } else if (text.charAt(i) == '[') {
                inClass = true;
            } else if (text.charAt(i) == ']') {
                inClass = false;
            }
        }
        return false;
    }
}
