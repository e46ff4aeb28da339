package io.thalweg.cli.sso;

import io.thalweg.cli.secret.PrivateFiles;
import io.thalweg.cli.secret.SecretText;
import io.thalweg.cli.secret.TokenText;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The files of {@code thalweg login --sso}, which any number of commands use and renew at once. The token file is an
 * ordinary one, for other programs. The {@link LoginState} and the {@link LoginLock} are beside it.
 *
 * <p>A provider that rotates refresh tokens ends the session when one is used twice. A renewal therefore takes the
 * lock, reads the state again, and replaces it before it releases the lock. It asks no broker for the issuer. The
 * protocol library is loaded only when a renewal is due.
 */
public final class SavedLogin {
    private static final long RETRY_MILLIS = 30_000;
    private static final long MAX_EXIT_DELAY_MILLIS = 3_000;
    private static final int MAX_TOKEN_FILE_BYTES = 16 << 10;

    private final Path tokenFile;
    private final Path stateFile;
    private final LoginLock lock;
    private final LongSupplier clockMillis;

    public SavedLogin(Path tokenFile) {
        this(tokenFile, System::currentTimeMillis);
    }

    SavedLogin(Path tokenFile, LongSupplier clockMillis) {
        this.tokenFile = tokenFile;
        this.stateFile = Path.of(tokenFile + ".sso");
        this.lock = new LoginLock(Path.of(tokenFile + ".lock"));
        this.clockMillis = clockMillis;
    }

    public boolean exists() {
        return Files.isRegularFile(stateFile);
    }

    /**
     * The client of the previous login, if there is one. Fails if the cluster now names another: it could otherwise
     * obtain the person's token for any other system of the provider.
     */
    public @Nullable SsoClient requireSameClient(String issuer, String clientId) {
        LoginState state = LoginState.read(stateFile);
        SsoClient previous = state == null ? null : state.client();
        if (previous == null
                || previous.issuer().equals(issuer) && previous.clientId().equals(clientId)) {
            return previous;
        }
        throw SsoFailures.misconfigured(
                "the cluster names the client %s at %s, but the previous login used %s at %s"
                        .formatted(clientId, issuer, previous.clientId(), previous.issuer()),
                "if this change is intended, run `thalweg logout` first, or --save-as a new profile");
    }

    public void save(SsoClient client, SsoTokens tokens, long receivedMillis) {
        lock.run(() -> write(LoginState.of(client, tokens, receivedMillis)));
    }

    /** Revokes the refresh token at its issuer. A failure is only a note, so that a logout also works offline. */
    public void revoke(Consumer<String> notes) {
        if (!exists()) {
            return;
        }
        try {
            lock.run(() -> {
                LoginState state = LoginState.read(stateFile);
                if (state != null && state.tokens().refreshToken() != null) {
                    new IdentityProvider(state.client()).revoke(state.tokens().refreshToken());
                }
                return true;
            });
        } catch (CommandFailure e) {
            notes.accept("the refresh token was not revoked: " + e.getMessage());
        }
    }

    /** Deletes all but the token file. Waits for a renewal in progress, which would write the files again. */
    public void endRenewal() {
        if (exists()) {
            lock.run(() -> {
                PrivateFiles.delete(stateFile);
                PrivateFiles.delete(lock.file());
                return true;
            });
        }
    }

    /**
     * Supplies a client for as long as it runs. Fails now if there is no valid token. Later, an outage of the provider
     * is a retriable error.
     */
    public Supplier<String> supplier(Consumer<String> notes) {
        token(notes);
        return () -> {
            try {
                return token(notes);
            } catch (CommandFailure e) {
                String message = Objects.requireNonNull(e.getMessage());
                throw e.exitCode() == ExitCode.UNREACHABLE
                        ? ThalwegException.of(ErrorReason.UNREACHABLE, message)
                        : ThalwegException.of(ErrorReason.UNAUTHENTICATED, message, Map.of("cause", "expired"), null);
            }
        };
    }

    /** The token, renewed after half of its lifetime. While it is valid, a failed renewal is only a note. */
    String token(Consumer<String> notes) {
        String saved = SecretText.read(tokenFile);
        LoginState state = LoginState.read(stateFile);
        // The password login of an older release replaces the token, and leaves the state.
        if (state == null || TokenText.id(saved) != null) {
            return saved;
        }
        String current = state.tokens().idToken();
        if (!state.isDue(clockMillis.getAsLong())) {
            return current;
        }
        try {
            return toCompletion(() -> state.isExpired(clockMillis.getAsLong())
                    ? lock.run(this::renew)
                    : Objects.requireNonNullElse(lock.runIfFree(this::renew), current));
        } catch (CommandFailure e) {
            if (state.isExpired(clockMillis.getAsLong())) {
                throw e;
            }
            notes.accept("the token was not renewed, and remains in use until it expires: " + e.getMessage());
            return current;
        }
    }

    private String renew() {
        LoginState state = LoginState.read(stateFile);
        if (state != null && !state.isDue(clockMillis.getAsLong())) {
            return state.tokens().idToken();
        }
        String refreshToken = state == null ? null : state.tokens().refreshToken();
        if (state == null || refreshToken == null) {
            throw SsoFailures.loginRequired("the login has ended");
        }
        // On a full disk this fails before the refresh token is spent. It also spares other commands a timeout.
        state.postponedTo(clockMillis.getAsLong() + RETRY_MILLIS).write(stateFile);
        try {
            SsoTokens next = new IdentityProvider(state.client()).renew(refreshToken);
            return write(LoginState.of(state.client(), next, clockMillis.getAsLong()));
        } catch (CommandFailure e) {
            if (e.reason().equals(SsoFailures.MISCONFIGURED)) {
                // Not every provider reports the end of a session as invalid_grant.
                throw SsoFailures.loginRequired("cannot renew the login: " + e.getMessage());
            }
            if (!e.reason().equals(SsoFailures.REJECTED)) {
                throw e;
            }
            state.withoutRefreshToken().write(stateFile);
            throw SsoFailures.loginRequired("the login has ended: " + e.getMessage());
        }
    }

    private String write(LoginState state) {
        if (state.tokens().idToken().length() >= MAX_TOKEN_FILE_BYTES) {
            throw SsoFailures.rejected("the ID token is larger than 16 KiB; the provider must send fewer roles");
        }
        state.write(stateFile);
        PrivateFiles.write(tokenFile, state.tokens().idToken() + "\n");
        return state.tokens().idToken();
    }

    /** Shields a renewal from an interrupt, and briefly from the exit, either of which would lose the next token. */
    private static String toCompletion(Supplier<String> renewal) {
        var result = new CompletableFuture<String>();
        var exitDelay = new Thread(() -> result.exceptionally(failure -> "")
                .completeOnTimeout("", MAX_EXIT_DELAY_MILLIS, TimeUnit.MILLISECONDS)
                .join());
        unlessExiting(() -> Runtime.getRuntime().addShutdownHook(exitDelay));
        try {
            return result.completeAsync(renewal, task -> new Thread(task, "login-renewal").start())
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } finally {
            unlessExiting(() -> Runtime.getRuntime().removeShutdownHook(exitDelay));
        }
    }

    private static void unlessExiting(Runnable hookChange) {
        try {
            hookChange.run();
        } catch (IllegalStateException exiting) {
            // A command that commits its offsets after a signal still needs a token.
        }
    }
}
