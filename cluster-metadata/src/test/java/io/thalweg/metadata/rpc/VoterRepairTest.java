package io.thalweg.metadata.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.codec.VoterCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.controller.Supervision;
import io.thalweg.metadata.controller.VoterReplacement;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.Voter;
import io.thalweg.metadata.model.VoterPeer;
import io.thalweg.metadata.model.VoterSet;
import io.thalweg.metadata.quorum.AppliedLog;
import io.thalweg.metadata.quorum.Leadership;
import io.thalweg.metadata.quorum.MetadataQuorum;
import io.thalweg.metadata.quorum.PortProbe;
import io.thalweg.metadata.quorum.ProposalOutcome;
import io.thalweg.metadata.quorum.VoterChange;
import io.thalweg.metadata.quorum.VoterGroup;
import io.thalweg.metadata.quorum.VoterPosition;
import io.thalweg.proto.v1.MetadataServiceGrpc;
import io.thalweg.proto.v1.PrepareVoterRequest;
import io.thalweg.proto.v1.PrepareVoterResponse;
import io.thalweg.proto.v1.ReleaseVoterRequest;
import io.thalweg.proto.v1.ReleaseVoterResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The automatic replacement of voter 3 with broker 4 meets a change by an operator. */
@Timeout(60)
final class VoterRepairTest implements MetadataQuorum, VoterGroup {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final long AFTER_MILLIS = 1_000;

    private final ClusterFixture cluster = new ClusterFixture();
    private final VoterReplacement replacement = new VoterReplacement(AFTER_MILLIS, Set.of(1, 2, 3), obstacle -> {});
    private final BlockingQueue<Attempt> attempts = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> released = new LinkedBlockingQueue<>();
    private final Server spare = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new Spare())
            .build();
    private volatile long nowMillis;
    private volatile List<Integer> voters = List.of(1, 2, 3);
    private volatile Runnable afterPositions = () -> {};
    private final VoterChanges changes = new VoterChanges(
            new LeaderSettings(
                    CLUSTER,
                    1,
                    Supervision.of(2_000, false, 200, 0),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(1),
                    false,
                    () -> false,
                    () -> nowMillis,
                    () -> nowMillis),
            this,
            this,
            endpoint -> CompletableFuture.completedFuture(PortProbe.Answer.LISTENING),
            new VoterClient(
                    CLUSTER,
                    1,
                    endpoint -> NettyChannelBuilder.forAddress("127.0.0.1", spare.getPort())
                            .usePlaintext()
                            .build()));

    private record Attempt(List<VoterPeer> from, List<VoterPeer> to, CompletableFuture<Change> outcome) {}

    @BeforeEach
    void loseAVoter() throws IOException {
        spare.start();
        for (int id = 1; id <= 4; id++) {
            cluster.accept(new Command.RegisterBroker(new BrokerRegistration(
                    new BrokerId(id),
                    new UUID(1, id),
                    new UUID(2, id),
                    new TreeMap<>(Map.of("peer", new Endpoint("127.0.0.1", spare.getPort()))),
                    "",
                    RestartKind.CLEAN,
                    BrokerEpoch.NONE,
                    0,
                    List.of(),
                    FeatureLevel.SUPPORTED)));
            cluster.activate(id);
        }
        cluster.fence(3);
        changes.repair(replacement);
    }

    @AfterEach
    void stop() {
        changes.close();
        spare.shutdownNow();
    }

    @Test
    void shouldNotApplyItsDecisionToOtherVoters() throws InterruptedException {
        afterPositions = () -> voters = List.of(1, 2, 3, 5);

        nowMillis = AFTER_MILLIS;
        changes.repair(replacement);

        Attempt attempt = attempts.take();
        assertThat(attempt.from()).map(VoterPeer::brokerId).containsExactly(1, 2, 3);
        assertThat(attempt.to()).map(VoterPeer::brokerId).containsExactly(1, 2, 4);
        assertThatThrownBy(() -> changes.change(new VoterChange(0, 3)).join()).hasMessageContaining("in progress");
        attempt.outcome().complete(Change.STALE);
        assertThat(released.take()).isEqualTo(peer(4).peerId());
    }

    @Test
    void shouldLeaveAnOperatorTimeForTheNextStep() throws InterruptedException {
        var refused = changes.change(new VoterChange(4, 0));
        Attempt attempt = attempts.take();
        changes.repair(replacement);
        attempt.outcome().complete(Change.NOT_CAUGHT_UP);
        assertThatThrownBy(refused::join).hasMessageContaining("did not catch up");

        nowMillis = AFTER_MILLIS;
        changes.repair(replacement);

        changes.change(new VoterChange(0, 3));
        assertThat(attempts.take().to()).map(VoterPeer::brokerId).containsExactly(1, 2);
    }

    private VoterPeer peer(int id) {
        return new VoterPeer(id + "-00000000", new Voter(id, "127.0.0.1", spare.getPort(), spare.getPort()));
    }

    @Override
    public List<VoterPosition> positions() {
        List<VoterPosition> positions = voters.stream()
                .map(id -> new VoterPosition(peer(id), id == 1, 0, id == 3 ? Long.MAX_VALUE : 0))
                .toList();
        afterPositions.run();
        return positions;
    }

    @Override
    public CompletableFuture<Change> change(List<VoterPeer> from, List<VoterPeer> to) {
        var outcome = new CompletableFuture<Change>();
        attempts.add(new Attempt(from, to, outcome));
        return outcome;
    }

    @Override
    public CompletableFuture<Boolean> transferLeadership(VoterPeer target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<ProposalOutcome> submit(Command command) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Leadership leadership() {
        return new Leadership(1, true, null, Leadership.FOLLOWS_NONE);
    }

    @Override
    public VoterSet voters() {
        return VoterSet.UNKNOWN;
    }

    @Override
    public AppliedLog applied() {
        return new AppliedLog(cluster.image());
    }

    @Override
    public Command.@Nullable Digest confirmedDigest() {
        return null;
    }

    private final class Spare extends MetadataServiceGrpc.MetadataServiceImplBase {
        @Override
        public void prepareVoter(PrepareVoterRequest request, StreamObserver<PrepareVoterResponse> response) {
            response.onNext(PrepareVoterResponse.newBuilder()
                    .setPeer(VoterCodec.toProto(peer(4)))
                    .build());
            response.onCompleted();
        }

        @Override
        public void releaseVoter(ReleaseVoterRequest request, StreamObserver<ReleaseVoterResponse> response) {
            released.add(request.getPeerId());
            response.onNext(ReleaseVoterResponse.getDefaultInstance());
            response.onCompleted();
        }
    }
}
