package io.thalweg.cli.terminal;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Values as commands print them. */
public final class Words {
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");
    private static final Pattern INVISIBLE_IN_LINES = Pattern.compile("(?![\\n\\t])" + INVISIBLE.pattern());

    private Words() {}

    /** A constant as it is typed: {@code alter-configs}. */
    public static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** ISO-8601 in UTC, to the second; null for null. */
    public static @Nullable String time(@Nullable Instant time) {
        return time == null ? null : time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** The time, or {@code never}. */
    public static String expiry(@Nullable Instant time) {
        return Objects.requireNonNullElse(time(time), "never");
    }

    public static String yesOrNo(boolean truth) {
        return truth ? "yes" : "no";
    }

    /** One word for a shell, in a command that the user is meant to copy. */
    public static String quoted(String word) {
        return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /** Text that a stranger chose, without characters that would steer the terminal. */
    public static String printable(String text) {
        return INVISIBLE.matcher(text).replaceAll("?");
    }

    /** Replaces control, format and line separator characters with their Unicode escape sequences. */
    static String escaped(String text) {
        return escape(INVISIBLE, text);
    }

    /** As {@link #escaped}, but keeps line feeds and tabs. */
    public static String escapedLines(String text) {
        return escape(INVISIBLE_IN_LINES, text);
    }

    private static String escape(Pattern characters, String text) {
        return characters
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(found.group()
                        .chars()
                        .mapToObj(unit -> "\\u" + HexFormat.of().toHexDigits((char) unit))
                        .collect(Collectors.joining())));
    }
}
