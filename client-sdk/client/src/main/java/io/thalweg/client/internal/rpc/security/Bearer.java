package io.thalweg.client.internal.rpc.security;

import io.grpc.Metadata;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A credential as it was fetched once, and what brokers have said to it since. Thread-safe. */
final class Bearer {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** Brokers accept no longer token. */
    private static final int MAX_TOKEN_CHARS = 16 << 10;

    private final @Nullable String header;
    private final long version;
    private final long fetchedNanos;
    private final long reuseNanos;
    private volatile boolean accepted;
    private volatile boolean refused;

    /**
     * @param token null if the certificate of the connection is the credential
     * @param version grows when the secret behind it changes
     */
    Bearer(@Nullable String token, long version, long fetchedNanos, long reuseNanos) {
        // gRPC would drop another header and log its value.
        if (token != null && (token.isEmpty() || !token.chars().allMatch(c -> c >= ' ' && c <= '~'))) {
            throw ThalwegException.of(ErrorReason.INVALID_CONFIG, "a token must be one line of printable ASCII");
        }
        if (token != null && token.length() > MAX_TOKEN_CHARS) {
            throw ThalwegException.of(
                    ErrorReason.UNAUTHENTICATED,
                    "the token is too long: it has " + token.length() + " characters, and brokers accept "
                            + MAX_TOKEN_CHARS + "; request a token with fewer claims",
                    Map.of("cause", "invalid"),
                    null);
        }
        this.header = token == null ? null : "Bearer " + token;
        this.version = version;
        this.fetchedNanos = fetchedNanos;
        this.reuseNanos = reuseNanos;
    }

    void addTo(Metadata headers) {
        if (header != null) {
            headers.put(AUTHORIZATION, header);
        }
    }

    long version() {
        return version;
    }

    long fetchedNanos() {
        return fetchedNanos;
    }

    boolean isDue(long nowNanos) {
        return nowNanos - fetchedNanos >= reuseNanos;
    }

    void accepted() {
        accepted = true;
    }

    boolean wasAccepted() {
        return accepted;
    }

    void refused() {
        refused = true;
    }

    boolean wasRefused() {
        return refused;
    }
}
