package io.thalweg.cli.secret;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The form of an API token: {@code twt_ID_SECRET}. */
public final class TokenText {
    private static final Pattern FORM = Pattern.compile("twt_(\\p{XDigit}{16})_\\w+");

    private TokenText() {}

    /** The id, which is not secret; null if the text is no API token. */
    public static @Nullable String id(String text) {
        Matcher matcher = FORM.matcher(text);
        return matcher.matches() ? matcher.group(1) : null;
    }
}
