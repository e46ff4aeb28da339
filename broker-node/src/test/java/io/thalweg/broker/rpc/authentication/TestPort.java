package io.thalweg.broker.rpc.authentication;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.authentication.AdminSecret;
import io.thalweg.broker.security.authentication.AuthenticationListener;
import io.thalweg.broker.security.authentication.BearerTokens;
import io.thalweg.broker.security.authentication.CertificatePart;
import io.thalweg.broker.security.authentication.CertificateUsers;
import io.thalweg.broker.security.authentication.CredentialKind;
import io.thalweg.broker.security.authentication.FailedLogins;
import io.thalweg.broker.security.authentication.SessionTokens;
import io.thalweg.broker.security.authentication.TestUsers;
import io.thalweg.broker.security.authentication.Verdict;
import io.thalweg.broker.security.authentication.jwt.TestIssuer;
import io.thalweg.broker.security.authentication.scram.Passwords;
import io.thalweg.broker.security.authentication.scram.ScramServer;
import io.thalweg.broker.security.quota.ClientActivity;
import io.thalweg.metadata.image.AccessEdit;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.proto.v1.FetchCommand;
import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.proto.v1.FetchServiceGrpc;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;

/** Authentication of a client port whose clock and threads the test moves. It has no socket. */
final class TestPort implements AuthenticationListener {

    static final long TOKEN_EXPIRES_MILLIS = 100_000;
    static final String ALICE = "Bearer " + TestUsers.TOKEN;

    final List<AuditEvent> audit = new ArrayList<>();
    final Deque<Runnable> verifying = new ArrayDeque<>();
    final ClientActivity activity = new ClientActivity(() -> 0);
    final AdminSecret admin = new AdminSecret();
    final Deque<Runnable> hashing = new ArrayDeque<>();
    final LoginEndpoint login;
    final ConnectionLogins connections;
    final OpenSessions openSessions;
    InetSocketAddress from = new InetSocketAddress("127.0.0.1", 1);

    private final AuthenticationInterceptor interceptor;
    private final PasswordPace pace = new PasswordPace();
    private AccessImage access = TestUsers.access(TOKEN_EXPIRES_MILLIS);
    private long nowMillis;

    /** Both ends of a call. */
    record Call<Q, A>(RecordedCall<Q, A> wire, RecordedService<Q, A> service) {
        String end() {
            return wire.end();
        }

        List<String> heard() {
            return service.heard;
        }

        ServerCall.Listener<Q> client() {
            return wire.client;
        }
    }

    TestPort() {
        this(false);
    }

    TestPort(boolean alwaysNeedsCredential) {
        admin.replace(TestUsers.ADMIN_SECRET);
        SessionTokens sessions = new SessionTokens(new Random(1));
        var parts = new AuthenticationParts(
                () -> access,
                alwaysNeedsCredential,
                new FailedLogins(),
                audit::add,
                activity,
                this,
                () -> nowMillis,
                () -> nowMillis * 1_000_000);
        var checks = new ConnectionLogins.Checks(
                new BearerTokens(admin, sessions, TestIssuer.FIRST.verifier("sub")),
                new CertificateUsers(CertificatePart.CN, any -> false),
                new ScramServer(() -> "nonce"),
                new Passwords(new Random(2)));
        interceptor = new AuthenticationInterceptor(parts, checks.tokens(), checks.certificates(), verifying::add);
        login = new LoginEndpoint(parts, checks.scram(), sessions, pace, LoginEndpoint.Provider.NONE);
        connections = new ConnectionLogins(parts, checks, pace, verifying::add, hashing::add);
        openSessions = new OpenSessions(parts);
    }

    Call<FetchCommand, FetchEvent> fetch(String... authorization) {
        return call(FetchServiceGrpc.getFetchStreamMethod(), authorization);
    }

    <Q, A> Call<Q, A> call(MethodDescriptor<Q, A> method, String... authorization) {
        RecordedService<Q, A> service = new RecordedService<>();
        return new Call<>(serve(method, service, authorization), service);
    }

    <Q, A> RecordedCall<Q, A> serve(
            MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> service, String... authorization) {
        Metadata headers = new Metadata();
        for (String value : authorization) {
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), value);
        }
        RecordedCall<Q, A> call = new RecordedCall<>(method, from);
        call.client = interceptor.interceptCall(call, headers, service);
        return call;
    }

    void change(UnaryOperator<AccessEdit> change) {
        access = change.apply(access.edit()).image(access.index() + 1);
        interceptor.reviewStreams();
        openSessions.review();
    }

    /** Moves the clock, and runs the timers once. */
    void pass(long millis) {
        nowMillis += millis;
        interceptor.tick();
        pace.tick();
        login.tick();
        interceptor.reviewStreams();
        openSessions.review();
    }

    @Override
    public void onVerdict(CredentialKind kind, Verdict.Outcome outcome) {}

    @Override
    public void onStreamEnded(Verdict.Outcome outcome) {}

    @Override
    public void onOverloaded() {}
}
