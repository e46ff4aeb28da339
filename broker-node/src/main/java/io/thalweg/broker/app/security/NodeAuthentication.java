package io.thalweg.broker.app.security;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.thalweg.broker.config.SecuritySettings;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SsoSettings;
import io.thalweg.broker.metrics.AuthenticationMeters;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.authentication.AuthenticationInterceptor;
import io.thalweg.broker.rpc.authentication.AuthenticationParts;
import io.thalweg.broker.rpc.authentication.ConnectionLogins;
import io.thalweg.broker.rpc.authentication.LoginEndpoint;
import io.thalweg.broker.rpc.authentication.OpenSessions;
import io.thalweg.broker.rpc.authentication.PasswordPace;
import io.thalweg.broker.security.authentication.CertificatePart;
import io.thalweg.broker.security.authentication.CertificateUsers;
import io.thalweg.broker.security.authentication.CredentialKind;
import io.thalweg.broker.security.authentication.FailedLogins;
import io.thalweg.broker.security.authentication.SessionTokens;
import io.thalweg.broker.security.authentication.Verdict;
import io.thalweg.broker.security.authentication.scram.Passwords;
import io.thalweg.broker.security.authentication.scram.ScramServer;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Puts the authentication of one broker together. A thread for slow checks starts with its first. */
final class NodeAuthentication {

    /** For what no image announces: expiry, a replaced secret, a removed key. */
    private static final long REVIEW_MILLIS = 500;

    private static final int NONCE_BYTES = 24;

    private final AuthenticationInterceptor interceptor;
    private final LoginEndpoint login;
    private final PasswordPace pace = new PasswordPace();
    private final ConnectionLogins connectionLogins;
    private final OpenSessions openSessions;
    private final Predicate<String> validJwts;

    NodeAuthentication(
            ServerSettings server,
            NodeSecurity.Sources sources,
            AuthenticationMeters meters,
            NodeAuthorization authorization) {
        SecuritySettings settings = server.security();
        SecureRandom random = new SecureRandom();
        SessionTokens sessions = new SessionTokens(random);
        AuthenticationParts parts = new AuthenticationParts(
                () -> sources.view().image().access(),
                server.alwaysNeedsCredential(),
                new FailedLogins(),
                authorization.audit(),
                authorization.activity(),
                meters,
                sources.clock().wallMillis(),
                sources.clock().nanos());
        CertificatePart userPart =
                settings.tls() == null ? CertificatePart.CN : settings.tls().user();
        var checks = new ConnectionLogins.Checks(
                sources.files().bearerTokens(sessions),
                new CertificateUsers(userPart, sources.isBroker()),
                new ScramServer(() -> nonce(random)),
                new Passwords(random));
        Executor verifying = sources.timers().apply("jwt");
        this.interceptor = new AuthenticationInterceptor(parts, checks.tokens(), checks.certificates(), verifying);
        this.login = new LoginEndpoint(parts, checks.scram(), sessions, pace, provider(settings.sso()));
        this.connectionLogins = new ConnectionLogins(
                parts, checks, pace, verifying, sources.timers().apply("passwords"));
        this.openSessions = new OpenSessions(parts);
        this.validJwts = token -> {
            Verdict verdict = checks.tokens()
                    .read(token)
                    .judge(
                            sources.view().image().access(),
                            sources.clock().wallMillis().getAsLong());
            return verdict.isAccepted() && verdict.kind() == CredentialKind.JWT;
        };
    }

    private static LoginEndpoint.Provider provider(@Nullable SsoSettings sso) {
        return sso == null
                ? LoginEndpoint.Provider.NONE
                : new LoginEndpoint.Provider(
                        sso.issuer(),
                        sso.cliClientId(),
                        sso.scopes(),
                        sso.requests().cliSecret(),
                        sso.requests().cliRedirectPort(),
                        sso.requests().parameters(),
                        sso.neededClaims());
    }

    private static String nonce(SecureRandom random) {
        byte[] bytes = new byte[NONCE_BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }

    /** Starts what runs on the clock. Changes of access that come in a row share one review of the streams. */
    void schedule(ImageView view, ScheduledExecutorService timer) {
        every(LoginEndpoint.TICK_MILLIS, timer, () -> {
            interceptor.tick();
            pace.tick();
            login.tick();
        });
        every(REVIEW_MILLIS, timer, this::review);
        AtomicBoolean due = new AtomicBoolean();
        view.subscribe((image, changes) -> {
            if ((changes.access() || changes.everything()) && due.compareAndSet(false, true)) {
                timer.execute(() -> {
                    due.set(false);
                    review();
                });
            }
        });
    }

    private void review() {
        interceptor.reviewStreams();
        openSessions.review();
    }

    private static void every(long millis, ScheduledExecutorService timer, Runnable task) {
        timer.scheduleWithFixedDelay(task, 0, millis, TimeUnit.MILLISECONDS);
    }

    ServerInterceptor interceptor() {
        return interceptor;
    }

    ConnectionLogins connectionLogins() {
        return connectionLogins;
    }

    OpenSessions openSessions() {
        return openSessions;
    }

    Predicate<String> validJwts() {
        return validJwts;
    }

    BindableService login() {
        return login;
    }
}
