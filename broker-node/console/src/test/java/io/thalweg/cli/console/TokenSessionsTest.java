package io.thalweg.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.Identity;
import io.thalweg.client.api.security.Credentials;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class TokenSessionsTest {
    private static final Duration LIFETIME = Duration.ofSeconds(30);

    private final AtomicLong nanos = new AtomicLong();
    private final Set<Credentials> clients = new HashSet<>();
    private final Queue<Runnable> duringLogins = new ArrayDeque<>();
    private final Sessions sessions = new Sessions(nanos::get);
    private final TokenSessions tokens =
            new TokenSessions(sessions, this::now, token -> !token.startsWith("junk"), this::identify, clients::remove);
    private String user = "ana";

    private Instant now() {
        return Instant.EPOCH.plusNanos(nanos.get());
    }

    private Identity identify(Credentials credentials) {
        clients.add(credentials);
        if (!duringLogins.isEmpty()) {
            duringLogins.remove().run();
        }
        return new Identity(user, Identity.CredentialKind.JWT, false, now().plus(LIFETIME), AccessMode.ENFORCE);
    }

    @Test
    void shouldKeepATokenUntilItExpires() {
        Credentials first = tokens.use("token");
        nanos.set(LIFETIME.toNanos());
        assertThat(tokens.use("token")).isSameAs(first);

        nanos.incrementAndGet();

        assertThat(tokens.sweep()).isFalse();
    }

    @Test
    void shouldKeepOneClientAndFewTokensOfAUserWhoRenewsOften() {
        Credentials ana = tokens.use("token");
        user = "bob";
        for (int renewal = 0; renewal < 1_000; renewal++) {
            Credentials newest = tokens.use("token" + renewal);
            assertThat(clients).containsOnly(ana, newest);
        }

        assertThat(sessions.credentialsOf("bob")).hasSize(Sessions.MOST_OF_USER);
        assertThat(tokens.use("token")).isSameAs(ana);
    }

    @Test
    void shouldKeepNothingOfARefusedOrEndedToken() {
        duringLogins.add(() -> {
            throw new IllegalStateException("refused");
        });
        assertThatThrownBy(() -> tokens.use("token")).hasMessage("refused");
        tokens.use("token");
        tokens.end("token");

        assertThat(clients).isEmpty();
        assertThat(tokens.sweep()).isFalse();
    }

    @Test
    void shouldLogInAValidTokenWhileInvalidTokensWait() {
        duringLogins.add(() -> {
            assertThatThrownBy(() -> tokens.use("junk2")).hasMessageContaining("too many");
            tokens.use("valid");
            throw new IllegalStateException("refused");
        });

        assertThatThrownBy(() -> tokens.use("junk1")).hasMessage("refused");
    }

    @Test
    void shouldRunTwoLoginsOfDifferentTokensAtOnceAndStillServeKnownTokens() {
        Credentials known = tokens.use("known");
        duringLogins.add(() -> {
            assertThatThrownBy(() -> tokens.use("first")).hasMessageContaining("too many");
            tokens.use("second");
        });
        duringLogins.add(() -> {
            assertThatThrownBy(() -> tokens.use("third")).hasMessageContaining("too many");
            assertThat(tokens.use("known")).isSameAs(known);
        });

        tokens.use("first");

        assertThat(duringLogins).isEmpty();
    }
}
