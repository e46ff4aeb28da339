package io.thalweg.broker.credential;

import io.thalweg.broker.config.SecuritySettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.metrics.AuthenticationMeters;
import io.thalweg.broker.security.authentication.AdminSecret;
import io.thalweg.broker.security.authentication.BearerTokens;
import io.thalweg.broker.security.authentication.SessionTokens;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The admin secret and the issuer's keys. They are first read before the data folder is opened, so that a wrong path
 * does not make the next start one after a crash.
 */
public final class CredentialFiles {

    private static final long RELOAD_MILLIS = 500;

    private final AdminSecret secret = new AdminSecret();
    private final @Nullable AdminSecretFile secretFile;
    private final @Nullable KeyRefresh keys;

    /**
     * Reads the files. Starts no thread, and waits for no server.
     *
     * @throws SettingsException if a file that a setting names cannot be used
     */
    public CredentialFiles(SecuritySettings settings) throws SettingsException {
        this.secretFile =
                settings.adminSecretFile() == null ? null : AdminSecretFile.open(settings.adminSecretFile(), secret);
        this.keys = settings.oidc() == null ? null : KeyRefresh.open(settings.oidc(), System::nanoTime);
    }

    /** Reloads each on a thread of its own, so that a slow key server does not keep a replaced secret alive. */
    public void schedule(Function<String, ScheduledExecutorService> timers, AuthenticationMeters meters) {
        if (secretFile != null) {
            timers.apply("admin-secret")
                    .scheduleWithFixedDelay(secretFile::reload, 0, RELOAD_MILLIS, TimeUnit.MILLISECONDS);
            meters.adminSecret(secret::isPresent);
        }
        if (keys != null) {
            timers.apply("oidc-keys").scheduleWithFixedDelay(keys::refresh, 0, RELOAD_MILLIS, TimeUnit.MILLISECONDS);
            meters.issuerKeys(keys.verifier()::keyCount, keys::ageSeconds);
        }
    }

    /** Returns the verifier of bearer tokens, which follows these files. */
    public BearerTokens bearerTokens(SessionTokens sessions) {
        return new BearerTokens(secret, sessions, keys == null ? null : keys.verifier());
    }
}
