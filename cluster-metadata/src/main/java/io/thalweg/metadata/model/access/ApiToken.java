package io.thalweg.metadata.model.access;

import java.util.regex.Pattern;

/**
 * What the cluster keeps of a token {@code twt_ID_SECRET}. Its user always has an entry.
 *
 * @param id 16 lower-case hex digits; not secret
 * @param hash SHA-256 of the whole token
 * @param expiresMillis milliseconds since 1970, or {@link #NEVER}
 */
public record ApiToken(
        String id, String user, SecretBytes hash, String description, long createdMillis, long expiresMillis) {

    public static final long NEVER = 0;

    private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");

    public ApiToken {
        checkId(id);
        UserNames.check(user);
        AccessChecks.that(hash.length() == 32, "a token's hash must have 32 bytes");
        AccessChecks.printable(description, "a token's description");
        AccessChecks.that(createdMillis >= 0 && expiresMillis >= 0, "a token's timestamps must not be negative");
    }

    /** Throws unless this is an id. Does not repeat the text, which may be a whole token. */
    public static void checkId(String id) {
        AccessChecks.that(ID.matcher(id).matches(), "a token's id must be the 16 lower-case hex digits after 'twt_'");
    }

    public boolean expiredAt(long nowMillis) {
        return expiresMillis != NEVER && expiresMillis <= nowMillis;
    }
}
