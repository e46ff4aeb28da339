package io.thalweg.broker.app;

import io.thalweg.broker.config.HostPort;
import io.thalweg.broker.config.QuorumSettings;
import io.thalweg.broker.config.RepairSettings;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.VoterSettings;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.metrics.RoomMeters;
import io.thalweg.metadata.app.MetadataNode;
import io.thalweg.metadata.app.MetadataSettings;
import io.thalweg.metadata.app.StartRefused;
import io.thalweg.metadata.app.VoterNetwork;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Voter;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Starts this broker's part in the metadata quorum. The voter starts beside the broker, so it may be refused when the
 * broker serves already.
 */
final class VoterStart {

    private final ServerSettings settings;
    private final NodeStorage storage;
    private final NodeState state;
    private final Consumer<Throwable> onFatal;

    VoterStart(ServerSettings settings, NodeStorage storage, NodeState state, Consumer<Throwable> onFatal) {
        this.settings = settings;
        this.storage = storage;
        this.state = state;
        this.onFatal = onFatal;
    }

    /** Where others reach this broker should it vote, or null if a port of it is not fixed. */
    static @Nullable Voter ownVoter(ServerSettings settings) {
        int self = settings.node().broker().value();
        VoterSettings first = settings.quorum().voter(settings.node().broker()).orElse(null);
        if (first != null) {
            return new Voter(
                    self, first.host(), first.peer().port(), first.raft().port());
        }
        HostPort peer = settings.listeners().peer().advertised();
        int raftPort = settings.listeners().raft().bind().port();
        return peer.port() == 0 || raftPort == 0 ? null : new Voter(self, peer.host(), peer.port(), raftPort);
    }

    MetadataNode start(VoterNetwork network, Assembly assembly, MetricsRegistry metrics) throws StartRefusal {
        List<Endpoint> configured =
                settings.quorum().voters().stream().map(VoterSettings::peer).toList();
        new CloneCheck(settings, network.channels())
                .run(storage.knownVoters(), storage.previouslyConfiguredVoters(), configured);
        storage.onConfiguredVoters(configured);
        MetadataNode voter;
        try {
            voter = MetadataNode.start(
                    metadataSettings(),
                    network,
                    storage::beforeUsingLevel,
                    (what, cause) -> onFatal.accept(new IllegalStateException(what, cause)));
        } catch (RuntimeException e) {
            throw refusal(e);
        }
        assembly.add("voter", voter, voter::close);
        metrics.bind(voter.meters());
        RoomMeters.voters(metrics, () -> voter.voters().peers().size(), voter::mayVote);
        voter.running().whenComplete((nothing, problem) -> {
            if (problem != null) {
                onRefused(refusal(problem));
            }
        });
        return voter;
    }

    private MetadataSettings metadataSettings() {
        Voter own = ownVoter(settings);
        HostPort bind = settings.listeners().raft().bind();
        Integer raftPort = raftPort(bind, own);
        return new MetadataSettings(
                settings.node().clusterId(),
                settings.node().broker().value(),
                own,
                new MetadataSettings.Storage(
                        storage.storageId(),
                        storage.previousEpoch().value() > 0,
                        UpgradeStep.mayRaiseLevel(settings.node(), storage.folder())),
                firstVoters(),
                storage.metadata(),
                raftPort == null ? null : new Endpoint(bind.host(), raftPort),
                timing());
    }

    /** The port that the Raft server binds, or null if this broker has no fixed one. */
    private static @Nullable Integer raftPort(HostPort bind, @Nullable Voter own) {
        if (bind.port() != 0) {
            return bind.port();
        }
        return own == null ? null : own.raftPort();
    }

    private List<Voter> firstVoters() {
        return settings.quorum().voters().stream()
                .map(voter -> new Voter(voter.broker().value(), voter.host(), voter.peerPort(), voter.raftPort()))
                .toList();
    }

    private MetadataSettings.Timing timing() {
        QuorumSettings quorum = settings.quorum();
        RepairSettings repair = settings.repair();
        MetadataSettings.Timing timing = MetadataSettings.Timing.DEFAULT
                .withElection(quorum.electionTimeout())
                .withProbation(repair.automaticDemotion() ? repair.probation() : Duration.ZERO)
                .withVoterReplacement(repair.replaceVoters() ? repair.rereplicationAfter() : null);
        return quorum.explicitSessionTimeout() ? timing.withSession(quorum.sessionTimeout()) : timing;
    }

    private void onRefused(StartRefusal refusal) {
        boolean started = state.ready().isDone();
        state.onRefused(refusal);
        if (started) {
            onFatal.accept(refusal);
        }
    }

    private static StartRefusal refusal(Throwable problem) {
        return new StartRefusal(
                "The metadata voter of this broker cannot start",
                String.valueOf(problem.getMessage()),
                problem instanceof StartRefused
                        ? "Keep the data directory; the other voters continue to run."
                                + " See docs/operations/troubleshooting.md#damaged-data-directories."
                        : "Check metadata.voters, listener.raft.bind and the data directory; see the log for details.");
    }
}
