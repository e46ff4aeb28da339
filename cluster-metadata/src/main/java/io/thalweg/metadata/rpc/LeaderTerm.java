package io.thalweg.metadata.rpc;

import io.grpc.StatusRuntimeException;
import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.codec.EvidenceCodec;
import io.thalweg.metadata.codec.VoterCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.controller.BrokerSession;
import io.thalweg.metadata.controller.LeaderDuties;
import io.thalweg.metadata.controller.LeaderListener;
import io.thalweg.metadata.controller.Leases;
import io.thalweg.metadata.controller.ProbePlan;
import io.thalweg.metadata.controller.RecoveryDuty;
import io.thalweg.metadata.controller.Supervision;
import io.thalweg.metadata.controller.TermStart;
import io.thalweg.metadata.controller.UpgradeDuty;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.StorageSequences;
import io.thalweg.metadata.model.Vitals;
import io.thalweg.metadata.model.VoterSet;
import io.thalweg.metadata.quorum.MetadataQuorum;
import io.thalweg.metadata.quorum.PortProbe;
import io.thalweg.metadata.quorum.ProposalOutcome;
import io.thalweg.metadata.quorum.VoterPosition;
import io.thalweg.proto.v1.Beat;
import io.thalweg.proto.v1.BeatAnswer;
import io.thalweg.proto.v1.EvidenceQuestion;
import io.thalweg.proto.v1.EvidenceReport;
import io.thalweg.proto.v1.LeaderlessPartition;
import io.thalweg.proto.v1.OpenSession;
import io.thalweg.proto.v1.PartitionEvidence;
import io.thalweg.proto.v1.SessionEvent;
import io.thalweg.proto.v1.SessionOpened;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state and behavior of the metadata leader during one Raft term. Confined to the leader's thread. */
final class LeaderTerm {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderTerm.class);
    private static final long RETRY_MILLIS = 500;

    private final long term;
    private final LeaderSettings settings;
    private final MetadataQuorum quorum;
    private final LeaderThread thread;
    private final PortProbe probe;
    private final LeaderListener listener;
    private final LeaderDuties duties;
    private final Supervision supervision;
    private final ProbePlan probes = new ProbePlan();
    private final AgreedDefaults defaults = new AgreedDefaults();
    private final RecoveryDuty recovery = new RecoveryDuty();
    private final ImageFeed.EncodedImages images = new ImageFeed.EncodedImages();
    private final Map<BrokerId, SessionStream> streams = new HashMap<>();
    private final Set<Command> underWay = new HashSet<>();
    private final List<ServedWait> waits = new ArrayList<>();
    private final List<SessionStream> leaving = new ArrayList<>();
    /** The last life of each broker that said farewell. Its stream may be over before the fence is answered. */
    private final Map<BrokerId, BrokerIdentity> saidFarewell = new HashMap<>();

    private boolean over;

    /** A proposer that waits until brokers have acted on an image. */
    private record ServedWait(long index, Set<BrokerId> brokers, long untilMillis, Runnable done) {}

    LeaderTerm(
            long term,
            LeaderSettings settings,
            MetadataQuorum quorum,
            LeaderThread thread,
            PortProbe probe,
            LeaderListener listener,
            TermStart start) {
        this.term = term;
        this.settings = settings;
        this.quorum = quorum;
        this.thread = thread;
        this.probe = probe;
        this.listener = listener;
        this.supervision = settings.supervision();
        this.duties = new LeaderDuties(supervision, start);
    }

    /** Whether another voter should lead, because most brokers of the voters cannot reach this one. */
    boolean isCutOff() {
        List<BrokerId> voters = quorum.voters().peers().stream()
                .map(peer -> new BrokerId(peer.brokerId()))
                .toList();
        return supervision.probationMillis() > 0 && duties.isCutOff(image(), voters, now());
    }

    void observeVoters(List<VoterPosition> voters) {
        for (VoterPosition voter : voters) {
            // Ratis begins a term with a longer silence, which stands for no response.
            if (voter.silentMillis() < settings.electionTimeout().toMillis()) {
                duties.sessions().voterResponded(new BrokerId(voter.peer().brokerId()), now() - voter.silentMillis());
            }
        }
    }

    Collection<BrokerSession> sessions() {
        return duties.sessions().all();
    }

    long term() {
        return term;
    }

    /** Registers the broker through the log, then welcomes it. A registered process does not wait for a commit. */
    void open(SessionStream stream, OpenSession request) {
        Command registration = CommandCodec.registration(request.getRegistration());
        if (registration instanceof Command.Undecodable undecodable) {
            stream.fail(StatusMapper.invalid(undecodable.problem()));
            return;
        }
        if (registration instanceof Command.RegisterBroker register) {
            Broker known = image().broker(register.registration().id());
            if (known != null
                    && !UpgradeDuty.isLeftBehind(image(), known)
                    && known.incarnation().equals(register.registration().incarnation())) {
                welcome(stream, request, known.identity());
                return;
            }
            if (known != null && runsElsewhere(known, register.registration())) {
                stream.fail(StatusMapper.toException(new CommandReply.Rejected(
                        RejectionReason.BROKER_ID_IN_USE,
                        "broker " + known.id() + " is already running at " + known.listener("peer")
                                + ", and this process has a copy of its data directory"
                                + " (see docs/operations/scale.md#voters)",
                        Map.of("broker", known.id().toString()))));
                return;
            }
            if (known != null
                    && request.getInterruptedIncarnationsList()
                            .contains(known.incarnation().toString())) {
                registration =
                        new Command.RegisterBroker(register.registration().withPreviousEpoch(known.epoch()));
            }
        }
        quorum.submit(registration).thenAccept(outcome -> thread.execute(() -> registered(stream, request, outcome)));
    }

    /** A restart at the same address never waits. A broker that has moved retries until its old session has ended. */
    private boolean runsElsewhere(Broker known, BrokerRegistration next) {
        return known.active()
                && streams.containsKey(known.id())
                && known.storageId().equals(next.storageId())
                && !Objects.equals(known.listener("peer"), next.listeners().get("peer"));
    }

    private void registered(SessionStream stream, OpenSession request, ProposalOutcome outcome) {
        if (over || stream.ended()) {
            stream.fail(StatusMapper.notLeader(null));
            return;
        }
        if (!(outcome instanceof ProposalOutcome.Applied applied)) {
            stream.fail(StatusMapper.toException(outcome, quorum.leadership().leader()));
            return;
        }
        if (applied.reply() instanceof CommandReply.Rejected rejected) {
            stream.fail(StatusMapper.toException(rejected));
            return;
        }
        BrokerEpoch epoch = ((CommandReply.Accepted) applied.reply()).brokerEpoch();
        welcome(
                stream,
                request,
                new BrokerIdentity(new BrokerId(request.getRegistration().getBrokerId()), epoch));
    }

    private void welcome(SessionStream stream, OpenSession request, BrokerIdentity broker) {
        SessionStream before = streams.put(broker.id(), stream);
        if (before != null) {
            before.fail(broker.equals(before.broker()) ? StatusMapper.reopened() : StatusMapper.replaced());
        }
        duties.opened(broker, now());
        defaults.onSession(broker.id(), request);
        VoterSet voters = quorum.voters();
        SessionEvent welcome = SessionEvent.newBuilder()
                .setOpened(SessionOpened.newBuilder()
                        .setBrokerEpoch(broker.epoch().value())
                        .setSessionTimeoutMillis(supervision.sessionMillis())
                        .setBeatIntervalMillis(supervision.heartbeatMillis())
                        .setVoters(VoterCodec.toProto(voters)))
                .build();
        stream.mustTellVoters(voters.index());
        stream.opened(broker, welcome, new ImageFeed(quorum.applied(), images, request.getImageIndex()));
        stream.request();
        listener.onSessions(streams.size());
        LOG.info("Broker {} has a session", broker);
    }

    void heartbeat(SessionStream stream, Beat heartbeat) {
        BrokerIdentity broker = stream.broker();
        if (broker == null || broker.epoch().value() != heartbeat.getBrokerEpoch()) {
            stream.fail(StatusMapper.invalid(
                    "a heartbeat with epoch " + heartbeat.getBrokerEpoch() + " in the session of " + broker));
            return;
        }
        long synced = Math.max(0, heartbeat.getStorageSynced());
        StorageSequences storage = new StorageSequences(synced, Math.max(synced, heartbeat.getStorageWritten()));
        duties.sessions().heartbeat(broker, heartbeat.getImageIndex(), storage, now());
        duties.sessions()
                .measured(
                        broker,
                        new Vitals(
                                heartbeat.getDiskDelayMillis(),
                                heartbeat.getLinkDelayMillisMap(),
                                heartbeat.getStarved()));
        Leases.Grant grant =
                duties.leases().renew(broker.id(), heartbeat.getImageIndex(), heartbeat.getRevocation(), now());
        BeatAnswer.Builder answer = BeatAnswer.newBuilder()
                .setSentNanos(heartbeat.getSentNanos())
                .setLeaseMillis(grant.millis())
                .setRevocation(grant.revocation())
                .setStarved(!supervision.fixedSession() && isOwnBrokerStarved())
                .setMetadataLeader(settings.self());
        VoterSet voters = quorum.voters();
        if (stream.mustTellVoters(voters.index())) {
            answer.setVoters(VoterCodec.toProto(voters));
        }
        Command.Digest confirmed = quorum.confirmedDigest();
        if (confirmed != null) {
            answer.setConfirmed(VoterCodec.toProto(confirmed));
        }
        defaults.addTo(answer, image());
        stream.answer(answer.build());
        stream.request();
        run();
    }

    private boolean isOwnBrokerStarved() {
        return sessions().stream().anyMatch(each -> each.broker().id().value() == settings.self() && each.starved());
    }

    void evidence(SessionStream stream, EvidenceReport report) {
        BrokerIdentity broker = stream.broker();
        if (broker == null || broker.epoch().value() != report.getBrokerEpoch()) {
            stream.fail(StatusMapper.invalid(
                    "evidence of epoch " + report.getBrokerEpoch() + " in the session of " + broker));
            return;
        }
        try {
            for (PartitionEvidence found : report.getPartitionsList()) {
                recovery.heard(
                        new PartitionUid(found.getPartitionUid()),
                        new LeaderEpoch(found.getLeaderEpoch()),
                        EvidenceCodec.decode(found.getEvidence()));
            }
        } catch (IllegalArgumentException e) {
            stream.fail(StatusMapper.invalid("invalid evidence: " + e.getMessage()));
            return;
        }
        stream.request();
        run();
    }

    /**
     * @param farewell the broker ended the stream itself because its process stops. This side stays open until the
     *     broker is fenced and all other active brokers have acted on that
     */
    void gone(SessionStream stream, boolean farewell) {
        BrokerIdentity broker = stream.broker();
        if (broker == null || !streams.remove(broker.id(), stream)) {
            stream.gone(farewell);
            return;
        }
        duties.sessions().broken(broker);
        if (farewell) {
            saidFarewell.put(broker.id(), broker);
            leaving.add(stream);
            duties.provenDead(broker);
        } else {
            stream.gone(false);
        }
        listener.onSessions(streams.size());
        LOG.info("The session stream of broker {} {}", broker, farewell ? "was closed by the broker" : "broke");
        run();
    }

    /** Does what is due now. */
    void run() {
        ClusterImage image = image();
        long now = now();
        duties.setStarved(settings.starved().getAsBoolean());
        duties.setConfirmedDigest(quorum.confirmedDigest());
        duties.due(image, now, settings.wallMillis().getAsLong()).forEach(command -> propose(command, now));
        Command raise = settings.upgrading() ? UpgradeDuty.due(image, duties.sessions(), now) : null;
        if (raise != null) {
            propose(raise, now);
        }
        recover(image, now);
        probes.due(duties.unheard(image), now()).forEach(this::probe);
        letGo();
        waits.removeIf(this::finished);
    }

    private void recover(ClusterImage image, long nowMillis) {
        RecoveryDuty.Due due = recovery.due(image, nowMillis);
        due.recoveries().forEach(command -> propose(command, nowMillis));
        due.questions().forEach((broker, asked) -> {
            SessionStream stream = streams.get(broker.id());
            if (stream != null && broker.equals(stream.broker())) {
                stream.ask(EvidenceQuestion.newBuilder()
                        .addAllPartitions(
                                asked.stream().map(LeaderTerm::question).toList())
                        .build());
            }
        });
    }

    private static LeaderlessPartition question(RecoveryDuty.Question asked) {
        return LeaderlessPartition.newBuilder()
                .setPartitionUid(asked.partition().value())
                .setLeaderEpoch(asked.leaderEpoch().value())
                .build();
    }

    /** Ends the stream of a broker that said farewell once it is fenced and all active brokers have acted on that. */
    private void letGo() {
        ClusterImage image = image();
        List<SessionStream> fenced = leaving.stream()
                .filter(stream -> !isActive(image, stream.broker()))
                .toList();
        if (fenced.isEmpty()) {
            return;
        }
        leaving.removeAll(fenced);
        Set<BrokerId> others =
                image.brokers().stream().filter(Broker::active).map(Broker::id).collect(Collectors.toSet());
        fenced.forEach(stream -> whenServed(image.index(), others, () -> stream.gone(true)));
    }

    private static boolean isActive(ClusterImage image, @Nullable BrokerIdentity identity) {
        Broker broker = identity == null ? null : image.broker(identity.id());
        return broker != null && broker.active() && broker.identity().equals(identity);
    }

    /** Sends the brokers what was applied since. */
    void pump() {
        streams.values().forEach(SessionStream::pump);
        images.clear();
    }

    /** Runs {@code done} when these brokers have acted on the image at that index, or after the bounded wait. */
    void whenServed(long index, Set<BrokerId> brokers, Runnable done) {
        ServedWait wait =
                new ServedWait(index, brokers, now() + settings.servedTimeout().toMillis(), done);
        if (!finished(wait)) {
            waits.add(wait);
        }
    }

    /** This voter no longer leads, or stops. */
    void end(StatusRuntimeException cause) {
        over = true;
        streams.values().forEach(stream -> stream.fail(cause));
        streams.clear();
        leaving.forEach(stream -> stream.fail(cause));
        leaving.clear();
        waits.forEach(wait -> wait.done().run());
        waits.clear();
        listener.onSessions(0);
    }

    private boolean finished(ServedWait wait) {
        boolean done = now() >= wait.untilMillis() || duties.served(image(), wait.brokers(), wait.index());
        if (done) {
            wait.done().run();
        }
        return done;
    }

    private void propose(Command command, long submitted) {
        if (!underWay.add(command)) {
            return;
        }
        quorum.submit(command).thenAccept(outcome -> thread.execute(() -> proposed(command, submitted, outcome)));
    }

    private void proposed(Command command, long submitted, ProposalOutcome outcome) {
        if (over) {
            return;
        }
        if (outcome instanceof ProposalOutcome.Applied applied) {
            duties.committed(command, submitted, applied.index());
            if (applied.reply().accepted()) {
                underWay.remove(command);
                accepted(command, applied.index());
                return;
            }
            LOG.warn("The metadata state machine rejected {}: {}", command, applied.reply());
        }
        thread.after(RETRY_MILLIS, () -> underWay.remove(command));
    }

    private void accepted(Command command, long index) {
        if (command instanceof Command.FenceBrokers fence) {
            fence.brokers().forEach(broker -> duties.sessions().fenced(broker, index));
            listener.onFenced(fence.brokers().size());
            fence.brokers().forEach(broker -> tellFenced(broker, index));
        } else if (command instanceof Command.ActivateBroker activate) {
            LOG.info("Broker {} is active at {}", activate.broker(), index);
        } else if (command instanceof Command.DegradeBroker mark && mark.cause().automatic()) {
            LOG.warn("Demoted broker {} at {} ({}): {}", mark.broker(), index, mark.cause(), mark.detail());
        } else if (command instanceof Command.DegradeBroker mark
                && !mark.detail().isEmpty()) {
            LOG.warn("Ended the probation of broker {} at {}: {}", mark.broker(), index, mark.detail());
        } else if (command instanceof Command.DegradeBroker mark) {
            LOG.info("Broker {} has completed its probation at {}", mark.broker(), index);
        } else if (command instanceof Command.RecoverLeader recover) {
            Partition partition = image().partition(recover.partition());
            LOG.warn(
                    "Recovered partition {} at {}: no holder was electable, so records that were acknowledged before"
                            + " they were synced may be lost; evidence: {}",
                    partition == null ? recover.partition() : image().nameOf(partition.id()),
                    index,
                    recover.evidence());
        }
    }

    /** A broker that said farewell stops on purpose. */
    private void tellFenced(BrokerIdentity fenced, long index) {
        if (fenced.equals(saidFarewell.get(fenced.id()))) {
            LOG.info("Broker {} is shutting down: fenced at {}", fenced.id(), index);
            return;
        }
        Broker broker = image().broker(fenced.id());
        Endpoint peer = broker == null ? null : broker.listener("peer");
        LOG.warn("Fenced broker {} ({}) at {}: its partitions get new leaders", fenced.id(), peer, index);
    }

    private void probe(Broker broker) {
        Endpoint peer = broker.listener("peer");
        if (peer == null) {
            return;
        }
        BrokerIdentity identity = broker.identity();
        Consumer<PortProbe.Answer> answered = answer -> {
            probes.answered(identity, now());
            if (answer == PortProbe.Answer.REFUSED && !over && !streams.containsKey(identity.id())) {
                LOG.warn("Broker {} has died: connections to {} are refused", identity.id(), peer);
                duties.provenDead(identity);
                run();
            }
        };
        probe.probe(peer).thenAccept(answer -> thread.execute(() -> answered.accept(answer)));
    }

    private ClusterImage image() {
        return quorum.applied().image();
    }

    private long now() {
        return settings.monotonicMillis().getAsLong();
    }
}
