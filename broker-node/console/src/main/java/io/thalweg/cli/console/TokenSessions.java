package io.thalweg.cli.console;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.access.Identity;
import io.thalweg.client.api.security.Credentials;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The ID tokens that the cluster has accepted. A page sends its token with every call, so this is only a cache: an
 * unknown token is logged in first. The cluster still authenticates every call. Thread-safe.
 */
final class TokenSessions {
    private final Sessions sessions;
    private final InstantSource clock;
    private final Function<Credentials, Identity> identify;
    private final Consumer<Credentials> disconnect;
    private final Predicate<String> valid;
    private final Bulkhead logins = new Bulkhead(2, TokenSessions::busy);
    /** These logins wait for a refusal, which the audit log explains, or for the provider's keys. */
    private final Bulkhead doubtfulLogins = new Bulkhead(1, TokenSessions::busy);
    /** A page makes several calls at once, and only one of them logs in. */
    private final Set<String> pending = ConcurrentHashMap.newKeySet();

    /**
     * @param valid predicts the cluster's response without waiting
     * @param identify asks the cluster, and throws unless it accepts the credentials
     * @param disconnect closes the client of the credentials when its calls have ended
     */
    TokenSessions(
            Sessions sessions,
            InstantSource clock,
            Predicate<String> valid,
            Function<Credentials, Identity> identify,
            Consumer<Credentials> disconnect) {
        this.sessions = sessions;
        this.clock = clock;
        this.valid = valid;
        this.identify = identify;
        this.disconnect = disconnect;
    }

    /** The call has not run, so the page repeats it. Waiting here would let anyone occupy all threads. */
    static CommandFailure busy() {
        return new CommandFailure(
                ExitCode.UNREACHABLE,
                "SIGN_IN_BUSY",
                "too many sign-ins are in progress",
                "try again; if this persists, check that the brokers can reach the identity provider");
    }

    Credentials use(String token) {
        Credentials known = sessions.use(token);
        if (known != null) {
            return known;
        }
        if (!pending.add(token)) {
            throw busy();
        }
        try {
            return (valid.test(token) ? logins : doubtfulLogins).run(() -> logIn(token));
        } finally {
            pending.remove(token);
        }
    }

    private Credentials logIn(String token) {
        Credentials credentials = Credentials.token(token);
        try {
            Identity identity = identify.apply(credentials);
            // Otherwise each renewal would leave a client behind. Another tab of this user merely reconnects.
            sessions.credentialsOf(identity.user()).forEach(disconnect);
            Instant expires = identity.expires();
            Duration lifetime = expires == null ? Sessions.LONGEST : Duration.between(clock.instant(), expires);
            sessions.begin(token, identity.user(), credentials, lifetime);
            return credentials;
        } catch (RuntimeException e) {
            disconnect.accept(credentials);
            throw e;
        }
    }

    void end(String token) {
        sessions.end(token, disconnect);
    }

    /** Forgets expired tokens; true if any token is left. */
    boolean sweep() {
        return sessions.sweep();
    }
}
