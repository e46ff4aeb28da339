package io.thalweg.broker.security.authentication;

import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.model.access.SecretBytes;
import io.thalweg.metadata.model.access.UserNames;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The hash of the secret of the user {@code admin}, if there is one at present. Thread-safe. */
public final class AdminSecret {

    /** What a header can carry, and too long to guess. */
    private static final Pattern ALLOWED = Pattern.compile("[ -~]{32,1024}");

    private volatile SecretBytes hash = SecretBytes.EMPTY;

    /**
     * From now on this secret counts, and no other.
     *
     * @return whether it is another one than before
     * @throws IllegalArgumentException if the text cannot be a secret; nothing has changed then
     */
    public boolean replace(String secret) {
        if (!ALLOWED.matcher(secret).matches()) {
            throw new IllegalArgumentException("A secret must be one line of 32 to 1024 printable ASCII characters.");
        }
        SecretBytes before = hash;
        hash = SecretBytes.of(HashFunction.SHA_256.hash(secret));
        return !before.equals(hash);
    }

    /** From now on no secret counts. */
    public void remove() {
        hash = SecretBytes.EMPTY;
    }

    /** True when some secret counts. */
    public boolean isPresent() {
        return hash.length() > 0;
    }

    /** The credential of whoever shows the text with that SHA-256; null if that is not the secret. */
    @Nullable
    Credential credential(SecretBytes shownHash) {
        if (!hash.equals(shownHash)) {
            return null;
        }
        return (access, nowMillis) -> hash.equals(shownHash)
                ? Verdict.accepted(Principal.ADMIN)
                : Verdict.invalid(CredentialKind.ADMIN_SECRET, UserNames.ADMIN, "the admin secret was replaced");
    }
}
