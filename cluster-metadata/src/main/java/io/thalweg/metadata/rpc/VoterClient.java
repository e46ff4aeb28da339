package io.thalweg.metadata.rpc;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.thalweg.metadata.codec.VoterCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Voter;
import io.thalweg.metadata.model.VoterPeer;
import io.thalweg.metadata.model.VoterSet;
import io.thalweg.metadata.quorum.VoterDescription;
import io.thalweg.proto.v1.DescribeVoterRequest;
import io.thalweg.proto.v1.DescribeVoterResponse;
import io.thalweg.proto.v1.MetadataServiceGrpc;
import io.thalweg.proto.v1.MetadataServiceGrpc.MetadataServiceBlockingStub;
import io.thalweg.proto.v1.PrepareVoterRequest;
import io.thalweg.proto.v1.ReleaseVoterRequest;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asks other brokers about their vote. Blocks unless a method says otherwise: for use while starting, and for changes
 * of the voters. Thread-safe.
 */
public final class VoterClient implements AutoCloseable {

    /** So many calls without an answer, and the next one connects anew: this connection may lead nowhere. */
    private static final int MOST_FAILURES = 3;

    private static final long CALL_MILLIS = 2_000;
    private static final long PREPARE_MILLIS = 5_000;

    private final UUID clusterId;
    private final int self;
    private final Function<Endpoint, ManagedChannel> channels;
    private final Map<Endpoint, Line> lines = new ConcurrentHashMap<>();

    private record Line(ManagedChannel channel, AtomicInteger failures) {}

    /** Opens nothing yet. */
    public VoterClient(UUID clusterId, int self, Function<Endpoint, ManagedChannel> channels) {
        this.clusterId = clusterId;
        this.self = self;
        this.channels = channels;
    }

    /** The broker's answer, or null if it gives none within two seconds. */
    public @Nullable VoterDescription describe(Endpoint peer) {
        try {
            return described(call(peer, CALL_MILLIS, stub -> stub.describeVoter(question())));
        } catch (StatusRuntimeException | IllegalArgumentException e) {
            return null;
        }
    }

    /** The voter's digest at the index, or at its newest index if that is lower; null if it gives none in time. */
    public Command.@Nullable Digest digestOf(VoterPeer voter, long index) {
        DescribeVoterRequest request =
                question().toBuilder().setDigestIndex(index).build();
        Endpoint place = new Endpoint(voter.voter().host(), voter.voter().peerPort());
        try {
            DescribeVoterResponse answer = call(place, CALL_MILLIS, stub -> stub.describeVoter(request));
            return answer.hasDigest() && votesAs(voter.peerId(), answer)
                    ? VoterCodec.ofProto(answer.getDigest())
                    : null;
        } catch (StatusRuntimeException e) {
            return null;
        }
    }

    private DescribeVoterRequest question() {
        return DescribeVoterRequest.newBuilder()
                .setClusterId(clusterId.toString())
                .setAskingBroker(self)
                .build();
    }

    /** Whether the voter of that name answers at that place; completes normally within two seconds, does not block. */
    public CompletableFuture<Boolean> isAt(String peerId, Voter place) {
        ManagedChannel channel = channels.apply(new Endpoint(place.host(), place.peerPort()));
        CompletableFuture<Boolean> there = new CompletableFuture<>();
        MetadataServiceGrpc.newStub(channel)
                .withDeadlineAfter(CALL_MILLIS, TimeUnit.MILLISECONDS)
                .describeVoter(question(), new StreamObserver<>() {
                    @Override
                    public void onNext(DescribeVoterResponse answer) {
                        there.complete(votesAs(peerId, answer));
                    }

                    @Override
                    public void onError(Throwable problem) {
                        there.complete(false);
                    }

                    @Override
                    public void onCompleted() {
                        there.complete(false);
                    }
                });
        return there.whenComplete((answer, problem) -> channel.shutdownNow());
    }

    private boolean votesAs(String peerId, DescribeVoterResponse answer) {
        return answer.getClusterId().equals(clusterId.toString())
                && answer.getFormatted()
                && answer.getPeer().getPeerId().equals(peerId);
    }

    private static VoterDescription described(DescribeVoterResponse answer) {
        return new VoterDescription(
                answer.getClusterId(),
                answer.getFormatted(),
                answer.hasPeer() ? VoterCodec.ofProto(answer.getPeer()) : null,
                answer.hasVoters() ? VoterCodec.ofProto(answer.getVoters()) : VoterSet.UNKNOWN);
    }

    /** Makes a broker ready to vote; fails as the call does. */
    VoterPeer prepare(Endpoint peer) {
        PrepareVoterRequest request = PrepareVoterRequest.newBuilder()
                .setClusterId(clusterId.toString())
                .build();
        return VoterCodec.ofProto(
                call(peer, PREPARE_MILLIS, stub -> stub.prepareVoter(request)).getPeer());
    }

    /** Ends a vote; returns whether the broker answered. */
    boolean release(VoterPeer peer) {
        ReleaseVoterRequest request = ReleaseVoterRequest.newBuilder()
                .setClusterId(clusterId.toString())
                .setPeerId(peer.peerId())
                .build();
        Endpoint place = new Endpoint(peer.voter().host(), peer.voter().peerPort());
        try {
            call(place, CALL_MILLIS, stub -> stub.releaseVoter(request));
            return true;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    private <T> T call(Endpoint peer, long millis, Function<MetadataServiceBlockingStub, T> question) {
        Line line = lines.computeIfAbsent(peer, endpoint -> new Line(channels.apply(endpoint), new AtomicInteger()));
        line.channel().resetConnectBackoff();
        try {
            T answer = question.apply(MetadataServiceGrpc.newBlockingStub(line.channel())
                    .withDeadlineAfter(millis, TimeUnit.MILLISECONDS));
            line.failures().set(0);
            return answer;
        } catch (StatusRuntimeException e) {
            if (line.failures().incrementAndGet() >= MOST_FAILURES && lines.remove(peer, line)) {
                line.channel().shutdown();
            }
            throw e;
        }
    }

    @Override
    public void close() {
        lines.values().forEach(line -> line.channel().shutdownNow());
    }
}
