package io.thalweg.broker.net;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.thalweg.broker.membership.MetadataTransport;
import io.thalweg.broker.membership.VoterRefusal;
import io.thalweg.broker.membership.VoterTransport;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.admin.LeaderAsker;
import io.thalweg.broker.rpc.admin.ReplicaAsker;
import io.thalweg.broker.rpc.statistics.RemoteReports;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.ChangeVotersResponse;
import io.thalweg.proto.v1.DescribePartitionsRequest;
import io.thalweg.proto.v1.DescribePartitionsResponse;
import io.thalweg.proto.v1.DescribeVoterRequest;
import io.thalweg.proto.v1.DescribeVoterResponse;
import io.thalweg.proto.v1.DescribeVotersRequest;
import io.thalweg.proto.v1.DescribeVotersResponse;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.MetadataServiceGrpc;
import io.thalweg.proto.v1.ProposeRequest;
import io.thalweg.proto.v1.ProposeResponse;
import io.thalweg.proto.v1.ReportReplicasRequest;
import io.thalweg.proto.v1.ReportReplicasResponse;
import io.thalweg.proto.v1.SessionEvent;
import io.thalweg.proto.v1.SessionRequest;
import java.net.ConnectException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Channels to the peer ports of other brokers, for sessions, proposals and descriptions. Thread-safe.
 *
 * <p>After a silent network cut, a TCP connection can stay unusable for as long again as the cut lasted, while gRPC
 * takes it for healthy. A channel also keeps dialling the address that its host name had at first. So each session
 * has its own connection. Calls share one connection per endpoint, which is closed when a call gets no answer.
 */
public final class VoterChannels
        implements MetadataTransport,
                VoterTransport,
                LeaderAsker,
                ReplicaAsker,
                RemoteReports.Transport,
                AutoCloseable {

    private static final int MOST_MESSAGE_BYTES = 16 << 20;
    private static final long DESCRIBE_TIMEOUT_SECONDS = 3;
    private static final int CONNECT_MILLIS = 2_000;

    // The shortest that gRPC has; peer ports allow pings twice as often.
    private static final long PING_SECONDS = 10;
    private static final long PONG_SECONDS = 5;

    private final Map<Endpoint, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Set<ManagedChannel> sessions = ConcurrentHashMap.newKeySet();
    private final Function<Endpoint, NettyChannelBuilder> dialler;
    private final Executor sessionExecutor;

    /**
     * Creates the channels without connecting any.
     *
     * @param dialler see {@link PeerDialler#builder}
     * @param sessionExecutor one thread; runs all callbacks
     */
    public VoterChannels(Function<Endpoint, NettyChannelBuilder> dialler, Executor sessionExecutor) {
        this.dialler = dialler;
        this.sessionExecutor = sessionExecutor;
    }

    private ManagedChannel open(Endpoint endpoint) {
        return dialler.apply(endpoint)
                .executor(sessionExecutor)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PONG_SECONDS, TimeUnit.SECONDS)
                .maxInboundMessageSize(MOST_MESSAGE_BYTES)
                .build();
    }

    /** The channel for one more call, and what takes its answer. */
    private <T> Asked<T> ask(Endpoint endpoint) {
        ManagedChannel channel = channels.computeIfAbsent(endpoint, this::open);
        return new Asked<>(channel, new UnaryAnswer<>(new CompletableFuture<>(), () -> giveUp(endpoint, channel)));
    }

    private record Asked<T>(ManagedChannel channel, UnaryAnswer<T> answer) {}

    /** The next call connects anew; those under way may still be answered. */
    private void giveUp(Endpoint endpoint, ManagedChannel channel) {
        if (channels.remove(endpoint, channel)) {
            channel.shutdown();
        }
    }

    @Override
    public Channel openSession(Endpoint voter, Handler handler) {
        ManagedChannel own = open(voter);
        sessions.add(own);
        Runnable ended = () -> {
            sessions.remove(own);
            own.shutdownNow();
        };
        ClientCall<SessionRequest, SessionEvent> call =
                own.newCall(MetadataServiceGrpc.getSessionMethod(), CallOptions.DEFAULT);
        StreamObserver<SessionRequest> requests =
                ClientCalls.asyncBidiStreamingCall(call, new SessionEvents(handler, ended));
        return new SessionChannel(call, requests, () -> abandonCalls(voter));
    }

    /** Whoever gives a session up has heard nothing there: calls that wait for that voter are told at once. */
    private void abandonCalls(Endpoint voter) {
        ManagedChannel channel = channels.remove(voter);
        if (channel != null) {
            channel.shutdownNow();
        }
    }

    @Override
    public CompletableFuture<ProposeResponse> propose(Endpoint voter, ProposeRequest request, long timeoutMillis) {
        Asked<ProposeResponse> asked = ask(voter);
        MetadataServiceGrpc.newStub(asked.channel())
                .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
                .propose(request, asked.answer());
        return asked.answer().answer();
    }

    @Override
    public CompletableFuture<DescribeVoterResponse> describe(
            Endpoint broker, DescribeVoterRequest request, long timeoutMillis) {
        Asked<DescribeVoterResponse> asked = ask(broker);
        MetadataServiceGrpc.newStub(asked.channel())
                .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
                .describeVoter(request, asked.answer());
        return asked.answer().answer();
    }

    @Override
    public CompletableFuture<DescribeVotersResponse> listVoters(Endpoint voter, long timeoutMillis) {
        Asked<DescribeVotersResponse> asked = ask(voter);
        MetadataServiceGrpc.newStub(asked.channel())
                .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
                .listVoters(DescribeVotersRequest.getDefaultInstance(), asked.answer());
        return asked.answer().answer();
    }

    @Override
    public CompletableFuture<ChangeVotersResponse> changeVoters(
            Endpoint voter, ChangeVotersRequest request, long timeoutMillis) {
        Asked<ChangeVotersResponse> asked = ask(voter);
        MetadataServiceGrpc.newStub(asked.channel())
                .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
                .proposeVoters(request, asked.answer());
        return asked.answer().answer();
    }

    @Override
    public CompletableFuture<DescribePartitionsResponse> ask(Endpoint peer, DescribePartitionsRequest request) {
        Asked<DescribePartitionsResponse> asked = ask(peer);
        AdminServiceGrpc.newStub(asked.channel())
                .withDeadlineAfter(DESCRIBE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .describePartitions(request, asked.answer());
        return asked.answer().answer();
    }

    @Override
    public CompletableFuture<ReportReplicasResponse> report(Endpoint peer, ReportReplicasRequest request) {
        Asked<ReportReplicasResponse> asked = ask(peer);
        AdminServiceGrpc.newStub(asked.channel())
                .withDeadlineAfter(DESCRIBE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .reportReplicas(request, asked.answer());
        return asked.answer().answer();
    }

    @Override
    public <Q, A> CompletableFuture<A> call(
            Endpoint peer, MethodDescriptor<Q, A> method, Q request, long timeoutMillis) {
        Asked<A> asked = ask(peer);
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
        ClientCalls.asyncUnaryCall(asked.channel().newCall(method, options), request, asked.answer());
        return asked.answer().answer();
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        sessions.forEach(ManagedChannel::shutdownNow);
    }

    private static VoterRefusal refusal(Throwable problem) {
        Status status = StatusProto.fromThrowable(problem);
        if (status != null) {
            for (Any detail : status.getDetailsList()) {
                VoterRefusal documented = documented(status, detail);
                if (documented != null) {
                    return documented;
                }
            }
        }
        return new VoterRefusal(
                isRefused(problem) ? ErrorReason.ERROR_REASON_BROKER_NOT_READY : ErrorReason.ERROR_REASON_UNSPECIFIED,
                line(io.grpc.Status.fromThrowable(problem)),
                Map.of());
    }

    /** What went wrong and why on one line: the text of a status has the whole stack trace of its cause. */
    private static String line(io.grpc.Status status) {
        Throwable cause = status.getCause();
        return status.getCode()
                + (status.getDescription() == null ? "" : ": " + status.getDescription())
                + (cause == null ? "" : " (" + cause.getMessage() + ")");
    }

    /** Whether the broker itself says no. */
    private static boolean isDocumented(Throwable problem) {
        Status status = StatusProto.fromThrowable(problem);
        return status != null && status.getDetailsCount() > 0;
    }

    /** Nothing listens there, so nothing can have taken the request. */
    private static boolean isRefused(Throwable problem) {
        Throwable cause = problem;
        while (cause != null && !(cause instanceof ConnectException)) {
            cause = cause.getCause();
        }
        return cause != null;
    }

    private static @Nullable VoterRefusal documented(Status status, Any detail) {
        if (!detail.is(ErrorInfo.class)) {
            return null;
        }
        try {
            ErrorInfo info = detail.unpack(ErrorInfo.class);
            return new VoterRefusal(StatusMapper.reason(info.getReason()), status.getMessage(), info.getMetadataMap());
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    private static final class SessionEvents implements ClientResponseObserver<SessionRequest, SessionEvent> {

        private final Handler handler;
        private final Runnable ended;

        SessionEvents(Handler handler, Runnable ended) {
            this.handler = handler;
            this.ended = ended;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<SessionRequest> requests) {
            // Messages are requested one by one as the session's thread takes them.
        }

        @Override
        public void onNext(SessionEvent event) {
            handler.onEvent(event);
        }

        @Override
        public void onError(Throwable problem) {
            ended.run();
            handler.onEnd(refusal(problem));
        }

        @Override
        public void onCompleted() {
            ended.run();
            handler.onEnd(new VoterRefusal(
                    ErrorReason.ERROR_REASON_UNSPECIFIED, "the metadata leader ended the session", Map.of()));
        }
    }

    private record SessionChannel(
            ClientCall<SessionRequest, SessionEvent> call, StreamObserver<SessionRequest> requests, Runnable givenUp)
            implements Channel {

        @Override
        public void send(SessionRequest request) {
            try {
                requests.onNext(request);
            } catch (IllegalStateException e) {
                call.cancel("the stream is closed", e);
            }
        }

        @Override
        public void leave() {
            try {
                requests.onCompleted();
            } catch (IllegalStateException e) {
                call.cancel("the stream is closed", e);
            }
        }

        @Override
        public void cancel() {
            call.cancel("the session was abandoned", null);
            givenUp.run();
        }

        @Override
        public void withdraw() {
            call.cancel("the stream is no longer needed", null);
        }
    }

    private record UnaryAnswer<T>(CompletableFuture<T> answer, Runnable unanswered) implements StreamObserver<T> {

        @Override
        public void onNext(T value) {
            answer.complete(value);
        }

        @Override
        public void onError(Throwable problem) {
            VoterRefusal refusal = refusal(problem);
            if (!isDocumented(problem)) {
                unanswered.run();
            }
            answer.completeExceptionally(refusal);
        }

        @Override
        public void onCompleted() {
            // The answer has come before.
        }
    }
}
