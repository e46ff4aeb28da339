package io.thalweg.cli.sso;

import io.thalweg.broker.config.SsoRequests;
import io.thalweg.cli.secret.PrivateFiles;
import io.thalweg.cli.terminal.FileFailure;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * All that a renewal needs, in one file, so that a refresh token is never read with another login's issuer.
 *
 * @param receivedMillis when the tokens arrived, by the local clock
 * @param renewalMillis when to attempt the next renewal
 */
record LoginState(SsoClient client, SsoTokens tokens, long receivedMillis, long renewalMillis) {
    private static final long MAX_EXPIRY_MARGIN_MILLIS = 30_000;

    static LoginState of(SsoClient client, SsoTokens tokens, long nowMillis) {
        return new LoginState(
                client, tokens, nowMillis, nowMillis + tokens.lifetime().toMillis() / 2);
    }

    /** True a little early: a broker's rejection ends a running command, which a wait for the provider does not. */
    boolean isExpired(long nowMillis) {
        long lifetimeMillis = tokens.lifetime().toMillis();
        return nowMillis >= receivedMillis + lifetimeMillis - Math.min(lifetimeMillis / 5, MAX_EXPIRY_MARGIN_MILLIS);
    }

    /** A renewal is also due after the clock was set back, because the token's age is then unknown. */
    boolean isDue(long nowMillis) {
        return isExpired(nowMillis)
                || tokens.refreshToken() != null && (nowMillis >= renewalMillis || nowMillis < receivedMillis);
    }

    LoginState postponedTo(long millis) {
        return new LoginState(client, tokens, receivedMillis, millis);
    }

    LoginState withoutRefreshToken() {
        var last = new SsoTokens(tokens.idToken(), null, tokens.lifetime());
        return new LoginState(client, last, receivedMillis, renewalMillis);
    }

    /** Null if the file does not exist. */
    static @Nullable LoginState read(Path file) {
        var values = new Properties();
        try (Reader in = Files.newBufferedReader(file)) {
            values.load(in);
            String ca = values.getProperty("ca");
            return new LoginState(
                    new SsoClient(
                            required(values, "issuer"),
                            required(values, "client.id"),
                            List.of(),
                            null,
                            ca == null ? null : Path.of(ca),
                            new SsoRequests(Map.of(), values.getProperty("client.secret"), 0)),
                    new SsoTokens(
                            required(values, "id.token"),
                            values.getProperty("refresh.token"),
                            Duration.ofMillis(Long.parseLong(required(values, "lifetime.ms")))),
                    Long.parseLong(required(values, "received.ms")),
                    Long.parseLong(required(values, "renewal.ms")));
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            throw FileFailure.reading(file, e);
        } catch (IllegalArgumentException e) {
            throw SsoFailures.misconfigured(
                    "the file " + file + " is damaged", "delete it, and run `thalweg login --sso`");
        }
    }

    private static String required(Properties values, String key) {
        String value = values.getProperty(key, "");
        if (value.isBlank()) {
            throw new IllegalArgumentException(key);
        }
        return value;
    }

    void write(Path file) {
        var values = new Properties();
        values.setProperty("issuer", client.issuer());
        values.setProperty("client.id", client.clientId());
        values.setProperty("client.secret", Objects.toString(client.requests().cliSecret(), ""));
        values.setProperty("ca", Objects.toString(client.caFile(), ""));
        values.setProperty("id.token", tokens.idToken());
        values.setProperty("refresh.token", Objects.toString(tokens.refreshToken(), ""));
        values.setProperty("lifetime.ms", Long.toString(tokens.lifetime().toMillis()));
        values.setProperty("received.ms", Long.toString(receivedMillis));
        values.setProperty("renewal.ms", Long.toString(renewalMillis));
        values.values().removeIf(""::equals);
        var text = new StringWriter();
        try {
            values.store(text, "The secrets of `thalweg login --sso`. Do not copy this file.");
        } catch (IOException e) {
            throw FileFailure.writing(file, e);
        }
        PrivateFiles.write(file, text.toString());
    }
}
