package io.thalweg.metadata.consensus;

import io.thalweg.codec.file.DurableFiles;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Voter;
import io.thalweg.metadata.model.VoterPeer;
import io.thalweg.metadata.model.VoterSet;
import io.thalweg.metadata.quorum.AppliedLog;
import io.thalweg.metadata.quorum.FatalListener;
import io.thalweg.metadata.quorum.Leadership;
import io.thalweg.metadata.quorum.MetadataQuorum;
import io.thalweg.metadata.quorum.PortProbe;
import io.thalweg.metadata.quorum.ProposalOutcome;
import io.thalweg.metadata.quorum.VoterGroup;
import io.thalweg.metadata.quorum.VoterPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process as a member of the Raft group. Thread-safe, but {@link #form}, {@link #resume}, {@link #join} and
 * {@link #leave} are called by one thread.
 *
 * <p>States: idle, voting, closed. A broker that is no voter stays idle. Unless it votes, every proposal is refused as
 * "not leader".
 */
public final class RaftVoter implements MetadataQuorum, VoterGroup, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RaftVoter.class);

    private final ConsensusSettings settings;
    private final RaftGroupId group;
    private final AppliedLog applied;
    private final ConsensusListener listener;
    private final FatalListener fatal;
    private final Outlook outlook;
    private final LongSupplier nanoTime;
    private final ElectionSlack slack;
    private final VoterPlaces places;
    private final VoterFile voterFile;
    private final SegmentNames.Forcing forcing;
    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile boolean leaving;
    private volatile boolean disputed;
    private volatile Command.@Nullable Digest confirmed;
    private volatile VoterState state = VoterState.IDLE;

    /**
     * How this voter checks the other voters without Raft messages.
     *
     * @param ports tells whether a process listens at a port
     * @param question tells whether that process is the expected voter
     */
    public record Outlook(PortProbe ports, VoterQuestion question) {}

    /**
     * Opens nothing yet.
     *
     * @param nanoTime monotonic, for measurements only
     */
    public RaftVoter(
            ConsensusSettings settings,
            ConsensusListener listener,
            FatalListener fatal,
            Outlook outlook,
            LongSupplier nanoTime) {
        this(settings, listener, fatal, outlook, nanoTime, DurableFiles::force);
    }

    /** Syncs the directories of the log and the vote with {@code forcing}, so that tests can simulate a sick disk. */
    RaftVoter(
            ConsensusSettings settings,
            ConsensusListener listener,
            FatalListener fatal,
            Outlook outlook,
            LongSupplier nanoTime,
            SegmentNames.Forcing forcing) {
        this.settings = settings;
        this.group = RaftGroupId.valueOf(settings.clusterId());
        this.applied = new AppliedLog(ClusterImage.empty(settings.clusterId()));
        this.listener = listener;
        this.fatal = fatal;
        this.outlook = outlook;
        this.nanoTime = nanoTime;
        this.slack = new ElectionSlack(nanoTime);
        this.places = new VoterPlaces(applied::image, settings.voters());
        this.voterFile = new VoterFile(settings.directory());
        this.forcing = forcing;
    }

    /** Extends the election timeouts for a while, because this voter or its leader is short of CPU time. */
    public void onStarved() {
        slack.onStarved();
    }

    /** Whether {@link #onStarved} is in effect. */
    public boolean isStarved() {
        return slack.millis() > 0;
    }

    /** What the data folder says of this broker's vote. A running voter does not access the disk for this. */
    public VoterSeat seat() {
        if (state instanceof RunningVoter) {
            return VoterSeat.TAKEN;
        }
        boolean present = Files.isDirectory(settings.groupDirectory());
        return switch (voterFile.read().state()) {
            case NONE, FORMING -> present ? VoterSeat.TAKEN : VoterSeat.EMPTY;
            case FORMED -> present ? VoterSeat.TAKEN : VoterSeat.LOST;
            case LEFT -> VoterSeat.LEFT;
        };
    }

    /** The name that this broker votes with, or last voted with; empty if it never did. */
    public String peerId() {
        return state instanceof RunningVoter running
                ? running.peerId()
                : voterFile.read().peerId();
    }

    /** This broker under the name that a data folder gives it for the first formation. */
    public static VoterPeer firstPeer(Voter self, UUID storageId) {
        return new VoterPeer(PeerNames.peerId(self.id(), storageId), self);
    }

    /** Forms the group together with the other first voters, all of which must have been heard, and starts to vote. */
    public void form(VoterPeer self, List<VoterPeer> first) throws IOException {
        voterFile.write(new VoterFile.Content(VoterFile.State.FORMING, self.peerId(), first));
        resume();
    }

    /**
     * Gets ready to vote in a group that exists: the metadata leader sends everything and makes it a voter.
     *
     * @param folder new random id: nobody may have voted with the name that it gives
     */
    public VoterPeer join(Voter self, UUID folder) throws IOException {
        VoterPeer peer = new VoterPeer(PeerNames.peerId(self.id(), folder), self);
        setAside();
        voterFile.write(new VoterFile.Content(VoterFile.State.FORMING, peer.peerId(), List.of()));
        resume();
        return peer;
    }

    /** Votes again with the Raft folder at hand. */
    public void resume() throws IOException {
        VoterFile.Content content = voterFile.read();
        if (content.peerId().isEmpty()) {
            throw new ConsensusRefusal("the Raft directory " + settings.groupDirectory()
                    + " has lost the file that identifies its voter: move the directory away, start this"
                    + " broker, and replace the voter (docs/operations/scale.md#voters)");
        }
        leaving = false;
        VoteCopy votes = new VoteCopy(settings.groupDirectory().resolve("current"), forcing);
        DurableFiles.createPrivateFolder(settings.directory());
        votes.requireKept();
        RaftFolderCheck.requireIntact(
                settings.groupDirectory().resolve("current"),
                settings.groupDirectory().resolve("sm"));
        Elections elections = new Elections(votes, settings.timing(), slack, nanoTime);
        RaftServer server = build(content, elections);
        try {
            elections.attach(server.getDivision(group));
            server.start();
            if (content.state() != VoterFile.State.FORMED) {
                DurableFiles.force(settings.groupDirectory());
                DurableFiles.force(settings.directory());
                voterFile.write(content.in(VoterFile.State.FORMED));
            }
            run(server, elections);
        } catch (IOException | RuntimeException e) {
            leaving = true;
            if (ServerEnd.close(server)) {
                ServerEnd.awaitPortReleased(settings.voterBind());
            }
            throw e;
        }
        LOG.info(
                "Voter {} started, Raft port {}",
                content.peerId(),
                settings.voterBind().port());
    }

    private void run(RaftServer server, Elections elections) throws IOException {
        RunningVoter running = new RunningVoter(
                server, elections, applied::image, settings, places, outlook.ports(), listener, fatal, nanoTime);
        state = running;
        running.startWatching();
        if (closing.get()) {
            // A close during the start found no server to stop.
            stop(running, false);
        }
    }

    /** Votes no more, now and after a restart. The Raft folder is moved out of the way. */
    public void leave() throws IOException {
        leaving = true;
        if (state instanceof RunningVoter running && !stop(running, false)) {
            throw new IOException("the Raft server of voter " + peerId() + " did not close");
        }
        VoterFile.Content content = voterFile.read();
        voterFile.write(content.in(VoterFile.State.LEFT));
        setAside();
        applied.restart(ClusterImage.empty(settings.clusterId()));
        LOG.info("Voter {} has left", content.peerId());
    }

    /** Keeps the next start from using the Raft directory. The process must halt when this returns. */
    public void abandonDirectory() throws IOException {
        voterFile.write(voterFile.read().in(VoterFile.State.LEFT));
    }

    /** Sets whether this voter's image may be wrong. While it may, this voter refuses all proposals. */
    public void setDisputed(boolean now) {
        disputed = now;
    }

    /** A majority of the voters share this digest of this voter's image. */
    public void onConfirmed(Command.Digest digest) {
        confirmed = digest;
    }

    @Override
    public Command.@Nullable Digest confirmedDigest() {
        return confirmed;
    }

    private void setAside() throws IOException {
        if (Files.isDirectory(settings.directory())) {
            Path aside =
                    settings.directory().resolveSibling(settings.directory().getFileName() + "-left");
            deleteTree(aside);
            Files.move(settings.directory(), aside);
        }
    }

    static void deleteTree(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private RaftServer build(VoterFile.Content content, Elections elections) throws IOException {
        Parameters parameters = new Parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, new RaftPortGuard(content.peerId()));
        VoterRpcType.setElections(parameters, elections);
        VoterRpcType.setTls(parameters, settings.tls());
        String scheme = "voter-" + content.peerId() + "-" + Long.toHexString(nanoTime.getAsLong());
        VoterRpcType.setNames(parameters, new VoterNames(scheme, places, outlook.question()));
        MetadataStateMachine stateMachine = new MetadataStateMachine(
                settings.clusterId(), applied, new Events(elections), fatal, nanoTime, forcing);
        boolean formsAlone =
                content.state() == VoterFile.State.FORMING && content.first().size() == 1;
        return RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(content.peerId()))
                .setGroup(PeerNames.group(group, content.first()))
                .setStateMachine(stateMachine)
                .setProperties(formsAlone ? RaftTuning.formingAlone(settings) : RaftTuning.properties(settings))
                .setParameters(parameters)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
    }

    @Override
    public CompletableFuture<ProposalOutcome> submit(Command command) {
        return (disputed ? VoterState.IDLE : state).submit(command);
    }

    /** As {@link #submit}, with bytes that may be no command. */
    CompletableFuture<ProposalOutcome> submitBytes(byte[] bytes) {
        return state.submitBytes(bytes);
    }

    @Override
    public Leadership leadership() {
        return state.leadership();
    }

    @Override
    public VoterSet voters() {
        return state.voters();
    }

    @Override
    public List<VoterPosition> positions() {
        return state.positions();
    }

    @Override
    public CompletableFuture<Change> change(List<VoterPeer> from, List<VoterPeer> to) {
        return state.change(from, to);
    }

    @Override
    public CompletableFuture<Boolean> transferLeadership(VoterPeer target) {
        return state.transferLeadership(target);
    }

    @Override
    public AppliedLog applied() {
        return applied;
    }

    /**
     * To be called whenever the leader's process may have died; does not block. If the probe finds that nothing listens
     * at the leader's Raft port, this voter stands for election without waiting for the election timeout. Voters take
     * turns, in order of their ids.
     */
    public void suspectLeader(PortProbe probe) {
        state.suspectLeader(probe);
    }

    /** Takes a snapshot soon if enough was applied since the last one. */
    void snapshotNow() {
        state.snapshotNow();
    }

    /** Hands the leadership to another voter if this one leads, then stops. Blocks for a few seconds at most. */
    @Override
    public void close() {
        if (closing.compareAndSet(false, true) && state instanceof RunningVoter running) {
            stop(running, true);
        }
    }

    /** Stops without handing the leadership over, as a crash would; for tests of failover. */
    public void closeAbruptly() {
        if (closing.compareAndSet(false, true) && state instanceof RunningVoter running) {
            stop(running, false);
        }
    }

    /** Returns whether the Raft server has closed. */
    private boolean stop(RunningVoter running, boolean handOver) {
        running.stopWatching();
        if (handOver) {
            running.handOverIfLeading();
        }
        state = VoterState.IDLE;
        boolean closed = running.closeServer();
        if (closed) {
            ServerEnd.awaitPortReleased(settings.voterBind());
        }
        return closed;
    }

    /** Turns what the state machine says into what this process needs to know. */
    private final class Events implements StateMachineListener {
        private final Elections elections;

        Events(Elections elections) {
            this.elections = elections;
        }

        @Override
        public void onSnapshot(long index, long nanos) {
            listener.onSnapshot(nanos);
        }

        /** The own vote of a new leader is made durable before it appends its first entry. */
        @Override
        public void onLeaderChanged(boolean self) {
            if (self) {
                try {
                    elections.syncVote();
                } catch (UncheckedIOException e) {
                    fatal.onFatal("the vote cannot be made durable", e);
                    throw e;
                }
                if (state instanceof RunningVoter running) {
                    running.onElected();
                }
            } else {
                elections.copyTermLater();
            }
        }

        @Override
        public void onLeaderReady() {
            listener.onLeading(leadership().term());
        }

        @Override
        public void onNotLeader() {
            listener.onNotLeading();
        }

        @Override
        public void beforeUsingLevel(int featureLevel) {
            listener.beforeUsingLevel(featureLevel);
        }

        @Override
        public void onLeaderDiffers(long imageIndex) {
            listener.onLeaderDiffers(imageIndex);
        }

        @Override
        public void onShutdown() {
            if (!closing.get() && !leaving) {
                LOG.warn("The Raft server stopped unexpectedly: this voter was removed, or has failed");
            }
        }
    }
}
