package io.thalweg.client.fake;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.thalweg.harness.Ports;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.MemberCommand;
import io.thalweg.proto.v1.MemberStall;
import io.thalweg.proto.v1.OpenPartition;
import io.thalweg.proto.v1.ProduceRequest;
import io.thalweg.proto.v1.ProduceResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.awaitility.Awaitility;

/** One broker of the fake cluster. */
public final class FakeBroker {
    /** It takes no direct streams, and gRPC would log a stack trace for each one that a client tries. */
    private static final Logger TRANSPORT_LOG = Logger.getLogger("io.grpc.netty.NettyServerTransport.connections");

    static {
        TRANSPORT_LOG.setLevel(Level.WARNING);
    }

    private final AtomicInteger producerStreams = new AtomicInteger();
    private final AtomicInteger fetchStreams = new AtomicInteger();
    private final FakeCluster cluster;
    private volatile MemberStall lastStall = MemberStall.getDefaultInstance();
    private final int id;
    private final int port;
    private final List<StreamObserver<?>> streams = new CopyOnWriteArrayList<>();
    private final AtomicInteger refusals = new AtomicInteger();
    private final AtomicInteger countingLookups = new AtomicInteger();
    private final AtomicInteger lookupRefusals = new AtomicInteger();
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger watchRequests = new AtomicInteger();
    private final AtomicInteger appends = new AtomicInteger();
    private volatile ErrorReason refusal = ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS;
    private final List<Runnable> swallowed = new CopyOnWriteArrayList<>();
    private volatile boolean swallowing;
    private volatile IntPredicate ignoredPartitions = partition -> false;
    private volatile MemberCommand.CommandCase ignoredCommand = MemberCommand.CommandCase.COMMAND_NOT_SET;
    private final Set<MemberCommand.CommandCase> memberCommands = ConcurrentHashMap.newKeySet();
    private volatile boolean watchesLate;
    private final FakeTokens tokens = new FakeTokens();
    private final FakeKeyService keys = new FakeKeyService();
    private volatile int throttleMillis;
    private volatile String rack = "";
    private volatile boolean fenced;
    private volatile boolean degraded;
    private final Silence silence = new Silence();
    private volatile boolean servingAsFollower = true;
    private final List<OpenPartition> opens = new CopyOnWriteArrayList<>();
    private Server server;

    FakeBroker(FakeCluster cluster, int id) throws IOException {
        this.cluster = cluster;
        this.id = id;
        this.server = open(0);
        this.port = server.getPort();
    }

    private Server open(int onPort) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", onPort))
                .maxInboundMessageSize(16 << 20)
                .permitKeepAliveTime(10, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addService(new FakeClusterService(cluster, this))
                .addService(new FakeProduceService(this))
                .addService(new FakeFetchService(cluster, this))
                .addService(new FakeGroupService(cluster, this))
                .addService(new FakeTransactionService(cluster, this))
                .addService(new FakeAdminService(cluster))
                .addService(keys)
                .addService(cluster.queues().service(id))
                .addService(cluster.queues().adminService())
                .intercept(tokens)
                .intercept(silence)
                .build()
                .start();
    }

    /** Leaders redirect the consumers of this rack to this broker, whatever its state. */
    public void rack(String name) {
        rack = name;
    }

    String rack() {
        return rack;
    }

    /** The metadata shows it as fenced, and its fetch streams stay open and silent. */
    public void fence() {
        fenced = true;
        cluster.changed();
    }

    public void degrade() {
        degraded = true;
        cluster.changed();
    }

    boolean isDegraded() {
        return degraded;
    }

    public Silence silence() {
        return silence;
    }

    public void unfence() {
        fenced = false;
        cluster.changed();
    }

    boolean isFenced() {
        return fenced;
    }

    /** If off, it ends redirected subscriptions with an error that would be final if a leader sent it. */
    public void serveAsFollower(boolean on) {
        servingAsFollower = on;
    }

    boolean servesAsFollower() {
        return servingAsFollower;
    }

    /** The partitions that consumers have opened here, in order. */
    public List<OpenPartition> opens() {
        return opens;
    }

    public FakeKeyService keys() {
        return keys;
    }

    public FakeTokens tokens() {
        return tokens;
    }

    /** Answers say that the user is over its quota. */
    public void throttle(int millis) {
        throttleMillis = millis;
    }

    /** A metadata stream gets its first answer only when the next one is opened. */
    public void answerWatchesLate() {
        watchesLate = true;
    }

    boolean answersWatchesLate() {
        return watchesLate;
    }

    public int id() {
        return id;
    }

    public int port() {
        return port;
    }

    FakeCluster cluster() {
        return cluster;
    }

    void producerConnected() {
        producerStreams.incrementAndGet();
    }

    /** How many streams of appends were opened here. */
    public int producerStreams() {
        return producerStreams.get();
    }

    void fetchStreamOpened() {
        fetchStreams.incrementAndGet();
    }

    public int fetchStreams() {
        return fetchStreams.get();
    }

    void opened(StreamObserver<?> stream) {
        streams.add(stream);
    }

    void ended(StreamObserver<?> stream) {
        streams.remove(stream);
    }

    /** Appends that were accepted, duplicates included. */
    public int appends() {
        return appends.get();
    }

    void watchRequested() {
        watchRequests.incrementAndGet();
    }

    /** Requests received on metadata streams. */
    public int watchRequests() {
        return watchRequests.get();
    }

    /** Appends that were stored, refused or ignored. */
    public int requests() {
        return requests.get();
    }

    /** Waits until that many appends were stored, refused or ignored. */
    public void awaitRequests(int count) {
        Awaitility.await().forever().pollInterval(Duration.ofMillis(10)).until(() -> requests.get() >= count);
    }

    /** The next appends are refused, without being stored. */
    public void refuseNext(int count, ErrorReason reason) {
        refusal = reason;
        refusals.set(count);
    }

    /** The next offset lookups are rejected. */
    public void refuseLookups(int count, ErrorReason reason) {
        refusal = reason;
        lookupRefusals.set(count);
    }

    /** Returns how many offset lookups have also asked for a count of records. */
    public int countingLookups() {
        return countingLookups.get();
    }

    void receiveLookup(boolean counts) throws Refused {
        countingLookups.addAndGet(counts ? 1 : 0);
        if (lookupRefusals.getAndDecrement() > 0) {
            throw new Refused(refusal, "refused by the test");
        }
    }

    /** Appends are stored, but no answer is sent. */
    public void swallowAnswers(boolean on) {
        swallowing = on;
    }

    /** Sends the swallowed answers after all. Their streams must be idle. */
    public void releaseAnswers() {
        swallowed.forEach(Runnable::run);
        swallowed.clear();
    }

    /** Appends are neither stored nor answered. */
    public void ignoreAppends(boolean on) {
        ignoreAppendsTo(partition -> on);
    }

    /** As {@link #ignoreAppends}, for some partitions of every topic. */
    public void ignoreAppendsTo(IntPredicate partitions) {
        ignoredPartitions = partitions;
    }

    /** Commands of that kind get no answer, and their streams stay open. */
    public void ignoreMembers(MemberCommand.CommandCase kind) {
        ignoredCommand = kind;
    }

    public boolean hasReceived(MemberCommand.CommandCase kind) {
        return memberCommands.contains(kind);
    }

    /** Returns the stall in the last heartbeat, or the default instance. */
    public MemberStall lastStall() {
        return lastStall;
    }

    /** Returns whether the command is answered. */
    boolean receive(MemberCommand command) {
        boolean answered = command.getCommandCase() != ignoredCommand;
        memberCommands.add(command.getCommandCase());
        if (command.hasHeartbeat()) {
            lastStall = command.getHeartbeat().getStall();
        }
        return answered;
    }

    /** Breaks all streams; the server goes on. */
    public void breakStreams() {
        for (StreamObserver<?> stream : List.copyOf(streams)) {
            streams.remove(stream);
            stream.onError(io.grpc.Status.UNAVAILABLE
                    .withDescription("broken by the test")
                    .asException());
        }
    }

    public void stop() {
        server.shutdownNow();
        try {
            server.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public void restart() throws IOException {
        Ports.awaitFree(port);
        server = open(port);
    }

    void append(ProduceRequest request, StreamObserver<ProduceResponse> out) {
        if (!ignoredPartitions.test(request.getPartition())) {
            boolean answering = !swallowing; // the test may change it as soon as it sees the append
            ProduceResponse answer = store(request);
            if (answering) {
                out.onNext(answer);
            } else {
                swallowed.add(() -> out.onNext(answer));
            }
        }
        requests.incrementAndGet();
    }

    private ProduceResponse store(ProduceRequest request) {
        ProduceResponse.Builder answer = ProduceResponse.newBuilder()
                .setCorrelationId(request.getCorrelationId())
                .setThrottleMillis(throttleMillis);
        try {
            if (refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                throw new Refused(refusal, "refused by the test");
            }
            FakeTopic topic = cluster.topic(request.getTopic(), request.getTopicId());
            FakePartition partition = cluster.led(id, topic, request.getPartition());
            byte[] batch = request.getBatch().toByteArray();
            int limit = Integer.parseInt(topic.config().getOrDefault("max.message.bytes", "1048576"));
            if (batch.length > limit) {
                throw new Refused(ErrorReason.ERROR_REASON_RECORD_TOO_LARGE, batch.length + " bytes");
            }
            long base = (batch[2] & FakePartition.TRANSACTIONAL_BIT) == 0
                    ? partition.append(batch, request.getPartitionCount())
                    : cluster.transactions().append(topic.name(), partition, batch, request.getPartitionCount());
            answer.setBaseOffset(base).setLeaderEpoch(partition.leaderEpoch());
            appends.incrementAndGet();
        } catch (Refused e) {
            answer.setError(e.toStatus());
        }
        return answer.build();
    }

    static Throwable toFailure(Refused refused) {
        return StatusProto.toStatusException(refused.toStatus());
    }

    static ByteString wrap(byte[] bytes) {
        return ByteString.copyFrom(bytes);
    }
}
