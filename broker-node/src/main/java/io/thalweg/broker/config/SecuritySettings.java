package io.thalweg.broker.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How the broker is secured. Holds paths of secrets, never secrets.
 *
 * @param tls null for plaintext
 * @param adminSecretFile the secret of the user {@code admin}; null for none
 * @param oidc the issuer for workloads; null for none
 * @param ci the issuer for CI jobs; null for none
 * @param sso the issuer for people; null for none
 * @param insecure the operator allows other hosts to use the broker without TLS or a credential
 */
public record SecuritySettings(
        @Nullable TlsSettings tls,
        @Nullable Path adminSecretFile,
        @Nullable OidcSettings oidc,
        @Nullable CiSettings ci,
        @Nullable SsoSettings sso,
        boolean insecure,
        Listing listing) {

    /** Who may list ACLs and quotas. */
    public enum Listing {
        /** As {@link #ACLS} in a cluster that was created at feature level 6 or later, else as {@link #SUPERUSERS}. */
        AUTO,
        ACLS,
        SUPERUSERS
    }

    /** True when the broker speaks no plaintext with clients or brokers. */
    public boolean requiresTls() {
        return tls != null && tls.mode() == TlsSettings.Mode.REQUIRED;
    }

    /** True with an admin secret and TLS required: a new cluster of such brokers is founded in {@code enforce}. */
    public boolean isSecured() {
        return adminSecretFile != null && requiresTls();
    }

    /** Whether ports may listen on other addresses than loopback. */
    public boolean allowsOtherHosts() {
        return isSecured() || insecure;
    }
}
