package io.thalweg.cli.payload;

import io.thalweg.client.api.schema.SchemaVersion;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code SUBJECT[:VERSION]} in an option. Without a number, it means the latest version. */
public record VersionName(String subject, int version) {
    private static final Pattern NUMBERED = Pattern.compile("(.+):([0-9]{1,9}|latest)");

    public static VersionName parse(String text) {
        Matcher match = NUMBERED.matcher(text);
        return match.matches()
                ? new VersionName(match.group(1), number(match.group(2)))
                : new VersionName(text, SchemaVersion.LATEST);
    }

    /** Parses a positive number or {@code latest}. */
    private static int number(String text) {
        if (!text.matches("[1-9][0-9]{0,8}|latest")) {
            throw new IllegalArgumentException("a version must be a positive number or latest, not '" + text + "'");
        }
        return text.equals("latest") ? SchemaVersion.LATEST : Integer.parseInt(text);
    }
}
