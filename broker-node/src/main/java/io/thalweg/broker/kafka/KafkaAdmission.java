package io.thalweg.broker.kafka;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authentication.CallOrigin;
import io.thalweg.broker.rpc.authentication.ConnectionLogins;
import io.thalweg.broker.rpc.authentication.LoginStep;
import io.thalweg.broker.rpc.authentication.OpenSessions;
import io.thalweg.broker.rpc.authentication.SaslLogin;
import io.thalweg.broker.rpc.authorization.AccessGate;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.security.authentication.Principal;
import io.thalweg.broker.security.authentication.sasl.SaslMechanism;
import io.thalweg.proto.v1.ErrorReason;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.ApiMessage;

/**
 * Decides for one connection whether it may ask a request, and as whom. Its user is that of its SASL log-in or else,
 * from the first request that needs one, that of its certificate or the anonymous one. The name never changes, since
 * handlers keep state for the connection; the connection ends with its credential.
 *
 * <p>For the connection's event loop, unless a method says otherwise.
 *
 * <p><b>Anonymous connections in {@code enforce}</b> may use {@code ApiVersions} and SASL. Every other request receives
 * Kafka's authorization error without reaching a handler; if the connection were closed instead, clients would retry
 * forever. The {@code Metadata} response names the contacted broker, because clients ignore errors in metadata without
 * brokers. A listener that requires SASL treats connections without it in the same way, in every mode. On a
 * listener with {@code allow.anonymous}, a connection without a credential is not anonymous in this sense: it has the
 * user {@code ANONYMOUS}.
 *
 * <p><b>A connection ends with its credential</b> in every mode, and an anonymous connection ends when the mode becomes
 * {@code enforce}. The credential is checked before each request and by the timer. Pending requests still get
 * responses, except {@code Fetch}, {@code ShareFetch}, {@code JoinGroup} and {@code SyncGroup}. A password login is
 * valid until the password changes or the user is disabled. For an expiring credential, the broker reports the
 * remaining time (at most a day), so that the client can re-authenticate on the same connection (KIP-368). Other
 * clients reconnect.
 */
public final class KafkaAdmission {

    /** How long a log-in may take. Longer than a full queue of paced passwords takes. */
    public static final long LOGIN_SECONDS = 30;

    static final int MAX_FRAME_BYTES = 16 << 20;

    /** Room for the longest message of SASL. */
    static final int MAX_LOGIN_FRAME_BYTES = 32 << 10;

    /**
     * For a request that needs a login and only receives an error. Kafka's classes parse an array of equal keys in
     * cubic time, so that 24 KB would occupy the event loop for seconds.
     */
    private static final int MAX_REJECTED_FRAME_BYTES = 1 << 10;

    private static final Set<Short> APIS_BEFORE_LOGIN =
            Set.of(ApiKeys.API_VERSIONS.id, ApiKeys.SASL_HANDSHAKE.id, ApiKeys.SASL_AUTHENTICATE.id);

    /** What the audit log calls the connection as a whole. */
    private static final String CONNECTION = "KafkaConnection";

    /**
     * What the connections share.
     *
     * @param afterLoginTime runs a task after {@link #LOGIN_SECONDS}, on any thread
     */
    public record Parts(
            AccessGate gate,
            ConnectionLogins logins,
            OpenSessions sessions,
            AnonymousAnswers anonymous,
            Function<Runnable, Future<?>> afterLoginTime) {}

    private final Parts parts;
    private final KafkaConnection connection;
    private final KafkaTransport transport;
    private volatile OpenSessions.@Nullable Session session;
    private @Nullable SaslLogin exchange;
    private @Nullable Future<?> deadline;

    /** Counts the connection towards its user's quota, also between requests. */
    private @Nullable Caller counted;

    private boolean usesSasl;
    private boolean bareTokens;
    private boolean closed;

    KafkaAdmission(Parts parts, KafkaConnection connection, KafkaTransport transport) {
        this.parts = parts;
        this.connection = connection;
        this.transport = transport;
    }

    /** The listener that accepted the connection; any thread. */
    public KafkaListener listener() {
        return transport.listener();
    }

    public boolean usesTls() {
        return transport.tlsSession() != null;
    }

    /** Who is at the other end now, so that a request of many steps does not outlive its credential; any thread. */
    public Principal principal() {
        OpenSessions.Session now = session;
        return now == null ? Principal.ANONYMOUS : now.presentPrincipal();
    }

    /** The time until the connection's credential expires; {@link Principal#NEVER} if it does not. */
    public long remainingMillis() {
        OpenSessions.Session now = session;
        return now == null ? Principal.NEVER : now.remainingMillis();
    }

    /**
     * Begins a log-in, the first or one with a fresh credential (KIP-368).
     *
     * @param bare whether its messages come without a request around them, as after SaslHandshake 0
     * @return false during another one, and once the connection was served without SASL
     */
    public boolean beginLogin(SaslMechanism mechanism, boolean bare) {
        if (exchange != null || (session != null && !usesSasl)) {
            return false;
        }
        exchange = parts.logins()
                .begin(
                        mechanism,
                        origin(ApiTable.methodName(ApiKeys.SASL_AUTHENTICATE)),
                        listener().requiresSasl());
        usesSasl = true;
        bareTokens = bare;
        return true;
    }

    /** Takes a message of the log-in; null if none has begun. The step completes on the event loop. */
    public @Nullable CompletableFuture<LoginStep> continueLogin(byte[] message) {
        return exchange == null ? null : exchange.next(message).thenApplyAsync(this::onStep, transport::execute);
    }

    private LoginStep onStep(LoginStep step) {
        if (step instanceof LoginStep.Admitted login) {
            try {
                beginSession(login);
            } catch (RejectedException e) {
                return new LoginStep.Refused(e.failure());
            }
            exchange = null;
            bareTokens = false;
        }
        return step;
    }

    private void beginSession(LoginStep.Admitted login) throws RejectedException {
        OpenSessions.Session former = session;
        Principal next = login.principal();
        if (closed
                || (former != null
                        && !(former.close() && former.principal().name().equals(next.name())))) {
            throw new RejectedException(Failure.of(
                    ErrorReason.ERROR_REASON_FORBIDDEN,
                    "The client reauthenticated as a different user, or too late."));
        }
        if (former == null && !next.isAnonymous()) {
            counted = parts.gate().admit(next, CONNECTION, connection.remoteAddress());
        }
        session = parts.sessions().begin(login, origin(CONNECTION), cause -> transport.execute(connection::drain));
        cancelDeadline();
    }

    private CallOrigin origin(String method) {
        boolean isPrivate = transport.tlsSession() != null || listener().allowsPlaintextLogin();
        return CallOrigin.of(connection.remoteAddress(), isPrivate, method);
    }

    /** Whether the next frame is a message of SASL, and no request. */
    boolean expectsBareToken() {
        return bareTokens;
    }

    /** How long the next frame may be. Who will be refused cannot make the broker hold much. */
    int maxFrameBytes(short apiKey) {
        if (mayBeServed()) {
            return MAX_FRAME_BYTES;
        }
        return bareTokens || APIS_BEFORE_LOGIN.contains(apiKey) ? MAX_LOGIN_FRAME_BYTES : MAX_REJECTED_FRAME_BYTES;
    }

    boolean mayBeServed() {
        if (listener().requiresSasl()) {
            return session != null;
        }
        return session != null
                || !parts.logins().needsCredential()
                || (!usesSasl
                        && parts.logins()
                                .namesUser(transport.tlsSession(), listener().allowsAnonymous()));
    }

    /** False once the credential has ended, and so the connection is ending. */
    boolean isCurrent() {
        OpenSessions.Session now = session;
        return now == null || now.isCurrent();
    }

    /**
     * Lets a request in.
     *
     * @return null for one that is served before the log-in
     * @throws RejectedException {@code UNAUTHENTICATED} if the request needs a credential; else the connection must end
     */
    @Nullable
    Caller admit(ApiKeys api) throws RejectedException {
        if (APIS_BEFORE_LOGIN.contains(api.id)) {
            return null;
        }
        String method = ApiTable.methodName(api);
        if (session == null) {
            if (usesSasl) {
                throw new RejectedException(
                        Failure.invalid("The client sent " + api.name + " before authentication completed."));
            }
            LoginStep step = listener().requiresSasl()
                    ? parts.logins().rejectMissingSasl(origin(method))
                    : parts.logins()
                            .withoutSasl(transport.tlsSession(), listener().allowsAnonymous(), origin(method));
            if (step instanceof LoginStep.Refused refused) {
                throw new RejectedException(refused.failure());
            }
            beginSession((LoginStep.Admitted) step);
        }
        return parts.gate().admit(Objects.requireNonNull(session).principal(), method, connection.remoteAddress());
    }

    @Nullable
    ApiMessage anonymousResponse(ApiMessage request, short version, Failure why) {
        return parts.anonymous().to(request, version, why, listener().name());
    }

    /** The time for the log-in begins. */
    void awaitLogin() {
        deadline = parts.afterLoginTime().apply(() -> transport.execute(this::onDeadline));
    }

    private void onDeadline() {
        if (closed || session != null) {
            return;
        }
        if (!usesSasl && mayBeServed()) {
            // Clients open connections in advance.
            awaitLogin();
        } else {
            connection.refuse(Failure.of(
                    ErrorReason.ERROR_REASON_UNAUTHENTICATED,
                    "The client did not authenticate within " + LOGIN_SECONDS
                            + " s. Configure a credential in that client."));
        }
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    /** The connection has ended. Repeatable. */
    void close() {
        closed = true;
        cancelDeadline();
        OpenSessions.Session last = session;
        if (last != null) {
            last.close();
        }
        if (counted != null) {
            counted.end();
        }
    }
}
