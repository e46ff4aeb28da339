package io.thalweg.client.api.security;

import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts all connections with TLS 1.3. A broker's certificate must be signed by a trusted CA, and must match the host
 * name to which the client connects. Neither check can be disabled, and the client never falls back to plaintext.
 */
public final class Tls {
    private final @Nullable Path authorities;

    private Tls(@Nullable Path authorities) {
        this.authorities = authorities;
    }

    /** Trusts the CAs in this PEM file and no others. The file is read again when it changes. */
    public static Tls trusting(Path ca) {
        return new Tls(Objects.requireNonNull(ca, "the CA file must not be null"));
    }

    /** Trusts the CAs in the JVM's trust store. Use this for brokers whose certificates are issued by a public CA. */
    public static Tls trustingSystem() {
        return new Tls(null);
    }

    /** The PEM file of the trusted CAs, or null for the JVM's trust store. */
    public @Nullable Path ca() {
        return authorities;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Tls that && Objects.equals(authorities, that.authorities);
    }

    @Override
    public int hashCode() {
        return Objects.hash(authorities);
    }

    @Override
    public String toString() {
        return "Tls[ca=" + authorities + "]";
    }
}
