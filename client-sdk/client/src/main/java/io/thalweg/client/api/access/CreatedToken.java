package io.thalweg.client.api.access;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A newly created API token. The cluster stores only its hash, so the token cannot be retrieved again.
 *
 * @param id the identifier for listing and revoking the token; not secret
 * @param token the secret credential
 * @param expires the expiry time, or null if the token never expires
 */
public record CreatedToken(
        String id, String token, @Nullable Instant expires) {

    @Override
    public String toString() {
        return "CreatedToken[id=" + id + ", expires=" + expires + "]";
    }
}
