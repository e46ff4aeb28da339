package io.thalweg.client.api.access;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The identity under which a broker has authenticated this client.
 *
 * @param user the user name, or empty for an anonymous client
 * @param expires the expiry time of the credential, or null if it never expires
 * @param mode the cluster's current access mode
 */
public record Identity(
        String user,
        CredentialKind credential,
        boolean superUser,
        @Nullable Instant expires,
        AccessMode mode) {

    /** The kind of credential with which the user authenticated. */
    public enum CredentialKind {
        NONE,
        ADMIN_SECRET,
        API_TOKEN,
        PASSWORD,
        JWT,
        CERTIFICATE
    }
}
