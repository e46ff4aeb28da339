package io.thalweg.client.api.security;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The credentials with which a client authenticates. Immutable. {@code toString} reveals no secrets. Credentials are
 * sent only over TLS or to a loopback address.
 */
public final class Credentials {

    private final String description;
    private final Kind kind;

    /** A visitor with one method for each kind of credentials. The suppliers may block and may throw. */
    public interface Handler<R> {
        /** @param reuse how long a token is cached before the supplier is called again */
        R onToken(Supplier<String> token, Duration reuse);

        R onPassword(String user, Supplier<String> password);

        R onCertificate(Path certificate, Path key);
    }

    private interface Kind {
        <R> R dispatch(Handler<R> handler);
    }

    private record Token(Supplier<String> token, Duration reuse) implements Kind {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onToken(token, reuse);
        }
    }

    private record Password(String user, Supplier<String> password) implements Kind {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onPassword(user, password);
        }
    }

    private record Certificate(Path certificate, Path key) implements Kind {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onCertificate(certificate, key);
        }
    }

    private Credentials(String description, Kind kind) {
        this.description = description;
        this.kind = kind;
    }

    /** Authenticates with an API token, a JWT or the admin secret. */
    public static Credentials token(String token) {
        requireText("token", token);
        return new Credentials("a token", new Token(() -> token, Duration.ofDays(1)));
    }

    /**
     * Authenticates with the API token, JWT or admin secret in a file. The content is cached for 10 s, and is reloaded
     * immediately if a broker rejects the token.
     */
    public static Credentials tokenFile(Path file) {
        Objects.requireNonNull(file, "the token file must not be null");
        return new Credentials("the token in " + file, new Token(new SecretFile(file), Duration.ofSeconds(10)));
    }

    /**
     * Authenticates with tokens from a supplier, such as the client of an identity provider. The supplier runs on a
     * library thread and may block. A token is cached for one minute, and is refreshed immediately if a broker rejects
     * it. While the supplier fails, the last token remains in use. The supplier needs its own timeout, because it is
     * not called again until it has returned.
     */
    public static Credentials tokenSupplier(Supplier<String> tokens) {
        Objects.requireNonNull(tokens, "the token supplier must not be null");
        return new Credentials("the token of a supplier", new Token(tokens, Duration.ofMinutes(1)));
    }

    /** Authenticates with a password. The client logs in to each broker with SCRAM, so the password is never sent. */
    public static Credentials password(String user, String password) {
        requireText("user", user);
        requireText("password", password);
        return new Credentials("the password of " + user, new Password(user, () -> password));
    }

    /** Like {@link #password}, but reads the password from a file at each login. A trailing line break is ignored. */
    public static Credentials passwordFile(String user, Path file) {
        requireText("user", user);
        Objects.requireNonNull(file, "the password file must not be null");
        return new Credentials("the password of " + user + " in " + file, new Password(user, new SecretFile(file)));
    }

    /**
     * Authenticates with a client certificate chain and its private key, as PEM files. The files are reloaded when they
     * change.
     */
    public static Credentials certificate(Path certificate, Path key) {
        Objects.requireNonNull(certificate, "the certificate file must not be null");
        Objects.requireNonNull(key, "the key file must not be null");
        return new Credentials("the certificate in " + certificate, new Certificate(certificate, key));
    }

    private static void requireText(String what, String text) {
        if (Objects.requireNonNull(text, () -> "the " + what + " must not be null")
                .isEmpty()) {
            throw new IllegalArgumentException("the " + what + " must not be empty");
        }
    }

    public <R> R dispatch(Handler<R> handler) {
        return kind.dispatch(handler);
    }

    @Override
    public String toString() {
        return description;
    }
}
