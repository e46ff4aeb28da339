package io.thalweg.metadata.consensus;

import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.quorum.PortProbe;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a dead leader without waiting for the election timeout: asks whether its Raft port refuses, and if so tells
 * the Raft server of this process to stand, with the very message by which a leader asks its successor to. Thread-safe.
 */
final class EarlyElection implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EarlyElection.class);

    private final RaftServer server;
    private final RaftGroupId group;
    private final VoterPlaces places;
    private final LongSupplier nanoTime;
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "metadata-election");
        thread.setDaemon(true);
        return thread;
    });

    // Of the timer's thread:
    private final EarlyStanding standing = new EarlyStanding();
    private boolean probing;

    /** What runs on the timer's thread. */
    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    EarlyElection(RaftServer server, RaftGroupId group, VoterPlaces places, LongSupplier nanoTime) {
        this.server = server;
        this.group = group;
        this.places = places;
        this.nanoTime = nanoTime;
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Something hints that the leader has died. Does not wait. */
    void suspect(PortProbe probe) {
        after(0, () -> ask(probe));
    }

    private void ask(PortProbe probe) throws IOException {
        RaftServer.Division division = server.getDivision(group);
        RaftPeerId leader = division.getInfo().getLeaderId();
        RaftPeer peer = leader == null ? null : division.getRaftConf().getPeer(leader);
        if (probing || peer == null || !division.getInfo().isFollower()) {
            return;
        }
        probing = true;
        refusedEverywhere(probe, peer)
                .thenAccept(refused -> after(0, () -> {
                    probing = false;
                    if (refused && peer.getId().equals(division.getInfo().getLeaderId())) {
                        provenDead(division, peer);
                    }
                }));
    }

    /** Of several places where the leader may be, each one must refuse: the living one is at one of them. */
    private CompletableFuture<Boolean> refusedEverywhere(PortProbe probe, RaftPeer peer) {
        List<Endpoint> ports = places.of(peer.getId().toString()).stream()
                .map(place -> new Endpoint(place.host(), place.raftPort()))
                .distinct()
                .toList();
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(!ports.isEmpty());
        for (Endpoint port : ports) {
            all = all.thenCombine(
                    probe.probe(port), (refused, answer) -> refused && answer == PortProbe.Answer.REFUSED);
        }
        return all;
    }

    private void provenDead(RaftServer.Division division, RaftPeer leader) {
        long wait = standing.provenDead(
                leader.getId().toString(),
                rank(division, leader.getId()),
                division.getInfo().getCurrentTerm(),
                nowMillis());
        if (wait != EarlyStanding.NEVER) {
            LOG.info(
                    "The Raft port of the metadata leader {} refuses connections: assuming that it has failed",
                    leader.getId());
            after(wait, () -> takeTurn(division, leader.getId()));
        }
    }

    /** How many voters come between the dead leader and this one, in the circle of all in order of their ids. */
    private static int rank(RaftServer.Division division, RaftPeerId dead) {
        List<RaftPeerId> circle = division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .sorted(Comparator.comparing(RaftPeerId::toString))
                .toList();
        return Math.floorMod(circle.indexOf(division.getId()) - circle.indexOf(dead) - 1, circle.size());
    }

    private void takeTurn(RaftServer.Division division, RaftPeerId dead) throws IOException {
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.getLeaderId();
        if (standing.stands(info.isFollower(), leader == null ? null : leader.toString(), info.getCurrentTerm())) {
            stand(division, dead);
        }
    }

    /** In the dead leader's name, as one that hands over would ask; the Raft server skips the pre-vote then. */
    private void stand(RaftServer.Division division, RaftPeerId dead) throws IOException {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        if (last == null) {
            return;
        }
        LOG.info("Starting an election to replace {}, last entry {}", dead, last);
        boolean stands = server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(RaftRpcRequestProto.newBuilder()
                                .setRequestorId(dead.toByteString())
                                .setReplyId(division.getId().toByteString())
                                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString())))
                        .setLeaderLastEntry(last.toProto())
                        .build())
                .getServerReply()
                .getSuccess();
        if (!stands) {
            LOG.info("The Raft server did not start an early election; waiting for the election timeout");
        }
    }

    private void after(long millis, Step step) {
        try {
            timer.schedule(() -> run(step), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed: skipping the election", e);
        }
    }

    private static void run(Step step) {
        try {
            step.run();
        } catch (IOException | RuntimeException e) {
            LOG.warn("Could not start an early election; waiting for the election timeout", e);
        }
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
