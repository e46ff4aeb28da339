package io.thalweg.cli.sso;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The result of a login or a renewal.
 *
 * @param idToken the credential for the brokers
 * @param refreshToken for the next renewal; null if the provider allows none
 * @param lifetime of the ID token. It is relative, because the local clock may differ from the provider's
 */
public record SsoTokens(String idToken, @Nullable String refreshToken, Duration lifetime) {
    @Override
    public String toString() {
        return "SsoTokens";
    }
}
