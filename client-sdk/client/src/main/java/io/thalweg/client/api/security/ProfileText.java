package io.thalweg.client.api.security;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the values of a profile as people and configuration tools write them. */
final class ProfileText {
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");
    private static final Pattern OUTER_BLANKS = Pattern.compile("\\A\\h+|\\h+\\z");

    private ProfileText() {}

    /** Removes surrounding blanks, including no-break spaces, and then one pair of quotes. */
    static String unquote(String value) {
        String text = OUTER_BLANKS.matcher(value).replaceAll("").strip();
        Matcher quoted = QUOTED.matcher(text);
        return quoted.matches() ? text.substring(1, text.length() - 1) : text;
    }

    /** Replaces a leading {@code ~/} with the home directory. */
    static Path expand(String path) {
        return path.startsWith("~/") ? Path.of(home(), path.substring(2)) : Path.of(path);
    }

    /** In a container without an entry for its user, {@code user.home} is "?". */
    private static String home() {
        String home = System.getenv("HOME");
        return home == null || home.isEmpty() ? System.getProperty("user.home") : home;
    }
}
