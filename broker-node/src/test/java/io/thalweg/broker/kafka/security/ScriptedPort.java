package io.thalweg.broker.kafka.security;

import io.thalweg.broker.app.kafka.RawKafka;
import io.thalweg.broker.kafka.AnonymousAnswers;
import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaAdmission;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaConnection;
import io.thalweg.broker.kafka.KafkaListener;
import io.thalweg.broker.kafka.KafkaService;
import io.thalweg.broker.kafka.KafkaTransport;
import io.thalweg.broker.kafka.ResponseFrame;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.authentication.AuthenticationParts;
import io.thalweg.broker.rpc.authentication.ConnectionLogins;
import io.thalweg.broker.rpc.authentication.OpenSessions;
import io.thalweg.broker.rpc.authentication.PasswordPace;
import io.thalweg.broker.rpc.authorization.AccessGate;
import io.thalweg.broker.rpc.authorization.ScriptedAccess;
import io.thalweg.broker.security.authentication.AdminSecret;
import io.thalweg.broker.security.authentication.AuthenticationListener;
import io.thalweg.broker.security.authentication.BearerTokens;
import io.thalweg.broker.security.authentication.CertificatePart;
import io.thalweg.broker.security.authentication.CertificateUsers;
import io.thalweg.broker.security.authentication.CredentialKind;
import io.thalweg.broker.security.authentication.FailedLogins;
import io.thalweg.broker.security.authentication.SessionTokens;
import io.thalweg.broker.security.authentication.Verdict;
import io.thalweg.broker.security.authentication.jwt.TestIssuer;
import io.thalweg.broker.security.authentication.sasl.SaslMechanism;
import io.thalweg.broker.security.authentication.scram.Passwords;
import io.thalweg.broker.security.authentication.scram.ScramServer;
import io.thalweg.broker.security.quota.ClientActivity;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ErrorReason;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.HeartbeatRequestData;
import thalweg.shaded.kafka.common.message.HeartbeatResponseData;
import thalweg.shaded.kafka.common.message.ProduceRequestData;
import thalweg.shaded.kafka.common.message.ProduceResponseData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;

/** One connection to a Kafka port without a socket, whose clock and threads the test moves. */
final class ScriptedPort implements KafkaTransport, AuthenticationListener, RequestListener {

    final ScriptedAccess access = new ScriptedAccess();
    final KafkaConnection connection;
    final ConnectionLogins logins;
    final OpenSessions sessions;

    /** The user of each request that reached its handler. */
    final List<String> served = new ArrayList<>();

    /** Every Produce waits for it. */
    final CompletableFuture<ProduceResponseData> stored = new CompletableFuture<>();

    /** Without their lengths. */
    final Deque<ByteBuffer> answers = new ArrayDeque<>();

    KafkaListener listener = new KafkaListener("kafka", List.of(SaslMechanism.values()), false, false);
    boolean closed;
    long nowMillis;

    private final Deque<Runnable> loop = new ArrayDeque<>();
    private final Deque<FutureTask<Void>> deadlines = new ArrayDeque<>();
    private final FailedLogins failures = new FailedLogins();
    private final SocketAddress remote;

    ScriptedPort() {
        this(new InetSocketAddress("127.0.0.1", 1));
    }

    ScriptedPort(SocketAddress remote) {
        this.remote = remote;
        var parts = new AuthenticationParts(
                () -> access.view.image().access(),
                false,
                failures,
                access.audited::add,
                new ClientActivity(() -> 0),
                this,
                () -> nowMillis,
                () -> nowMillis * 1_000_000);
        var checks = new ConnectionLogins.Checks(
                new BearerTokens(new AdminSecret(), new SessionTokens(new Random(1)), TestIssuer.FIRST.verifier("sub")),
                new CertificateUsers(CertificatePart.CN, any -> false),
                new ScramServer(() -> "nonce"),
                new Passwords(new Random(2)));
        logins = new ConnectionLogins(parts, checks, new PasswordPace(), loop::add, loop::add);
        sessions = new OpenSessions(parts);
        var admissions = new KafkaAdmission.Parts(
                new AccessGate(access.authorizer, access.quotas, access.audited::add),
                logins,
                sessions,
                new AnonymousAnswers(new BrokerId(1), access.view::image),
                task -> {
                    deadlines.add(new FutureTask<>(task, null));
                    return deadlines.getLast();
                });
        ApiTable table = new ApiTable();
        SaslRequests.addTo(table);
        table.add(ApiKeys.PRODUCE, 3, 3, ProduceRequestData.class, (request, call) -> serve(call, stored));
        table.stream(ApiKeys.PRODUCE, (call, bytes) -> {
            throw new AssertionError("no request of this port is large");
        });
        table.add(
                ApiKeys.HEARTBEAT,
                0,
                0,
                HeartbeatRequestData.class,
                (request, call) -> serve(call, CompletableFuture.completedFuture(new HeartbeatResponseData())));
        connection = new KafkaService(table, admissions, this, () -> 0, () -> 1).connect(this);
    }

    private <A> A serve(KafkaCall call, A answer) {
        served.add(call.caller().actor().user());
        return answer;
    }

    /** Returns whether the connection took it. */
    boolean send(ApiMessage request, int version) {
        byte[] frame = RawKafka.frame(request, version, 0);
        return sendFrame(ByteBuffer.wrap(frame, Integer.BYTES, frame.length - Integer.BYTES)
                .slice());
    }

    boolean sendFrame(ByteBuffer frame) {
        boolean taken = connection.takes(frame.getShort(0));
        if (taken) {
            connection.onFrame(frame);
        }
        runLoop();
        return taken;
    }

    /** Fills in the next answer, which must not be of a flexible version. */
    <A extends ApiMessage> A receive(A answer, int version) {
        ByteBufferAccessor frame = new ByteBufferAccessor(answers.remove());
        new ResponseHeaderData().read(frame, (short) 0);
        answer.read(frame, (short) version);
        return answer;
    }

    /** Moves the clock, and runs the timers for delays and sessions. */
    void pass(long millis) {
        nowMillis += millis;
        failures.takeDue(nowMillis).forEach(Runnable::run);
        sessions.review();
        runLoop();
    }

    void passLoginTime() {
        deadlines.remove().run();
        runLoop();
    }

    private void runLoop() {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }

    @Override
    public void send(ResponseFrame response, Runnable done) {
        List<ByteBuffer> frame = response.buffers();
        ByteBuffer all = ByteBuffer.allocate(
                frame.stream().mapToInt(ByteBuffer::remaining).sum());
        frame.forEach(all::put);
        if (all.capacity() > 0) {
            answers.add(all.position(Integer.BYTES).slice());
        }
        done.run();
    }

    @Override
    public KafkaListener listener() {
        return listener;
    }

    @Override
    public SocketAddress remoteAddress() {
        return remote;
    }

    @Override
    public @Nullable SSLSession tlsSession() {
        return null;
    }

    @Override
    public void execute(Runnable task) {
        loop.add(task);
    }

    @Override
    public void holdAnswer(long bytes) {}

    @Override
    public long roomForAnswers() {
        return Long.MAX_VALUE;
    }

    @Override
    public Runnable holdRequest(long bytes) {
        return () -> {};
    }

    @Override
    public void resumeReading() {}

    @Override
    public void close() {
        closed = true;
    }

    @Override
    public void closeAfterClient() {
        close();
    }

    @Override
    public void onVerdict(CredentialKind kind, Verdict.Outcome outcome) {}

    @Override
    public void onStreamEnded(Verdict.Outcome outcome) {}

    @Override
    public void onOverloaded() {}

    @Override
    public void onCall(String method, long nanos) {}

    @Override
    public void onError(ErrorReason reason) {}

    @Override
    public void onAppended(TopicId topic, int records, int bytes, long nanos) {}

    @Override
    public void onFetched(TopicId topic, int records, int bytes) {}

    @Override
    public void onConverted(int records, boolean forKafka) {}
}
