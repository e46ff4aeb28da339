package io.thalweg.broker.rpc.admin;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.cluster.ImageAnswers;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.CallResult;
import io.thalweg.metadata.model.TopicDefaults;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.AlterBrokerRatesRequest;
import io.thalweg.proto.v1.AlterBrokerRatesResponse;
import io.thalweg.proto.v1.AlterGroupSettingsRequest;
import io.thalweg.proto.v1.AlterGroupSettingsResponse;
import io.thalweg.proto.v1.AlterTieringRequest;
import io.thalweg.proto.v1.AlterTopicDefaultsRequest;
import io.thalweg.proto.v1.AlterTopicDefaultsResponse;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.AlterTopicResponse;
import io.thalweg.proto.v1.AttachTopicRequest;
import io.thalweg.proto.v1.AwaitMirrorFenceRequest;
import io.thalweg.proto.v1.AwaitMirrorFenceResponse;
import io.thalweg.proto.v1.BrokerSecurityInfo;
import io.thalweg.proto.v1.CancelReassignmentRequest;
import io.thalweg.proto.v1.CancelReassignmentResponse;
import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.ChangeVotersResponse;
import io.thalweg.proto.v1.CreateTopicRequest;
import io.thalweg.proto.v1.CreateTopicResponse;
import io.thalweg.proto.v1.DecommissionBrokerRequest;
import io.thalweg.proto.v1.DecommissionBrokerResponse;
import io.thalweg.proto.v1.DeleteTopicRequest;
import io.thalweg.proto.v1.DeleteTopicResponse;
import io.thalweg.proto.v1.DemoteBrokerRequest;
import io.thalweg.proto.v1.DemoteBrokerResponse;
import io.thalweg.proto.v1.DescribeClusterRequest;
import io.thalweg.proto.v1.DescribeClusterResponse;
import io.thalweg.proto.v1.DescribeFeaturesRequest;
import io.thalweg.proto.v1.DescribeFeaturesResponse;
import io.thalweg.proto.v1.DescribePartitionsRequest;
import io.thalweg.proto.v1.DescribePartitionsResponse;
import io.thalweg.proto.v1.DescribeReplicasRequest;
import io.thalweg.proto.v1.DescribeReplicasResponse;
import io.thalweg.proto.v1.DescribeTieringRequest;
import io.thalweg.proto.v1.DescribeTieringResponse;
import io.thalweg.proto.v1.DescribeTopicDefaultsRequest;
import io.thalweg.proto.v1.DescribeTopicDefaultsResponse;
import io.thalweg.proto.v1.DescribeTopicRequest;
import io.thalweg.proto.v1.DescribeTopicResponse;
import io.thalweg.proto.v1.DescribeVotersRequest;
import io.thalweg.proto.v1.DescribeVotersResponse;
import io.thalweg.proto.v1.DrainBrokerRequest;
import io.thalweg.proto.v1.DrainBrokerResponse;
import io.thalweg.proto.v1.EnableTieringRequest;
import io.thalweg.proto.v1.EnableTieringResponse;
import io.thalweg.proto.v1.FinaliseFeatureLevelRequest;
import io.thalweg.proto.v1.ListGroupSettingsRequest;
import io.thalweg.proto.v1.ListGroupSettingsResponse;
import io.thalweg.proto.v1.ListReassignmentsRequest;
import io.thalweg.proto.v1.ListReassignmentsResponse;
import io.thalweg.proto.v1.PlanRebalanceRequest;
import io.thalweg.proto.v1.PlanRebalanceResponse;
import io.thalweg.proto.v1.ReassignPartitionRequest;
import io.thalweg.proto.v1.ReassignPartitionResponse;
import io.thalweg.proto.v1.ReassignPartitionsRequest;
import io.thalweg.proto.v1.ReassignPartitionsResponse;
import io.thalweg.proto.v1.RecoverPartitionRequest;
import io.thalweg.proto.v1.RecoverPartitionResponse;
import io.thalweg.proto.v1.ReportReplicasRequest;
import io.thalweg.proto.v1.ReportReplicasResponse;
import io.thalweg.proto.v1.TrimPartitionRequest;
import io.thalweg.proto.v1.TrimPartitionResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** The admin service. Changes go to the metadata leader; nothing here blocks. */
public final class AdminEndpoint extends AdminServiceGrpc.AdminServiceImplBase {

    private static final long MOVE_WAIT_MILLIS = 2_000;
    /** Changes of partitions that come within it are told together. */
    private static final long JOURNAL_MILLIS = 1_000;

    private static final long LOOK_AGAIN_MILLIS = 100;
    /** Name of the listener through which brokers ask each other; one service tells the changes, the other does not. */
    private static final String CLIENT = "client";

    private final ImageView view;
    private final VoterGateway voters;
    private final IntSupplier metadataLeader;
    private final MetadataChanges proposals;
    private final Function<MetadataChanges, TopicChanges> changes;
    private final PartitionTrims trims;
    private final TopicDescriber topics;
    private final ClusterDescriber cluster;
    private final LocalPositions positions;
    private final DrainWait drains;
    private final Demotions demotions;
    private final Function<MetadataChanges, BrokerRateChanges> rates;
    private final Function<MetadataChanges, GroupSettingCalls> groupSettings;
    private final Function<MetadataChanges, PartitionRecovery> recovery;
    private final LocalReplicas localReplicas;
    private final LocalCondition condition;
    private final ClusterCheck check;
    private final LocalSignals signals;
    private final SecurityCensus security;
    private final Function<MetadataChanges, ReplicaMoves> moves;
    private final Function<MetadataChanges, MoveBatches> batches;
    private final RebalancePlans rebalance;
    private final Function<MetadataChanges, BrokerRemoval> removal;
    private final Features features;
    private final TopicDefaultCalls defaults;
    private final FreshImages images;
    private final TierEnabler tiering;
    private final OperatorLog log = new OperatorLog();

    /**
     * @param listener name of the listener whose addresses are returned
     * @param consumerSessionMillis the default session timeout of Kafka's consumer groups
     */
    public record Settings(String listener, int consumerSessionMillis, Supplier<TopicDefaults> topicDefaults) {}

    /**
     * The parts of the service that call or serve other brokers.
     *
     * @param leaders asks other brokers for positions
     */
    public record PeerWork(LeaderAsker leaders, TierEnabler tiering, KnownWriters writers) {}

    /**
     * Creates the service.
     *
     * @param security knows this broker, and how it and the others are secured
     * @param partitions positions of what this broker leads
     * @param proposals the way to the metadata leader
     * @param voters the metadata leader's voters
     * @param rules plan and check the changes of topics
     * @param signals what the health check reports of this broker
     * @param metadataLeader broker id of the metadata leader, 0 when unknown
     */
    public AdminEndpoint(
            SecurityCensus security,
            ImageView view,
            PartitionAccess partitions,
            MetadataChanges proposals,
            VoterGateway voters,
            TopicRules rules,
            PeerWork peers,
            LocalSignals signals,
            IntSupplier metadataLeader,
            Settings settings) {
        String listener = settings.listener();
        BrokerId self = security.self();
        ReplicaAsker replicas = security.asker();
        this.security = security;
        this.view = view;
        this.voters = voters;
        this.signals = signals;
        this.metadataLeader = metadataLeader;
        ImageAnswers answers = new ImageAnswers(listener);
        LeaderHints hints = new LeaderHints(view, listener, self);
        this.proposals = proposals;
        this.tiering = peers.tiering();
        this.images = new FreshImages(proposals);
        this.trims = new PartitionTrims(partitions, hints, Thread::startVirtualThread, rules.undo(), images::next);
        this.topics = new TopicDescriber(view, images, answers, hints, peers.leaders());
        this.changes = marked -> new TopicChanges(rules, images, marked, topics::describe);
        this.cluster = new ClusterDescriber(answers);
        this.positions = new LocalPositions(view, partitions, hints, self, "peer".equals(listener), peers.writers());
        this.drains = new DrainWait(view);
        this.groupSettings = marked -> new GroupSettingCalls(images, marked, settings.consumerSessionMillis());
        this.rates = marked -> new BrokerRateChanges(images, marked);
        this.demotions = new Demotions(images, proposals, drains, log);
        this.recovery = marked -> new PartitionRecovery(images, marked, new ReplicaCensus(replicas));
        this.localReplicas = new LocalReplicas(partitions);
        this.condition = new LocalCondition(
                self,
                view,
                partitions,
                signals,
                CompletableFuture.delayedExecutor(
                        LOOK_AGAIN_MILLIS, TimeUnit.MILLISECONDS, Thread::startVirtualThread));
        this.check = new ClusterCheck(self, condition, replicas);
        this.moves = marked -> new ReplicaMoves(images, marked);
        MovePace pace = new MovePace(peers.leaders(), replicas);
        this.batches = marked -> new MoveBatches(images, marked, pace, MOVE_WAIT_MILLIS);
        this.rebalance = new RebalancePlans(images);
        this.defaults = new TopicDefaultCalls(images, proposals, settings.topicDefaults());
        this.features = new Features(images, proposals);
        this.removal = marked ->
                new BrokerRemoval(view, images, marked, voters, pace, Thread::startVirtualThread, MOVE_WAIT_MILLIS);
        if (CLIENT.equals(listener)) {
            view.subscribe(new PartitionJournal(
                    self,
                    view.image(),
                    CompletableFuture.delayedExecutor(
                            JOURNAL_MILLIS, TimeUnit.MILLISECONDS, Thread::startVirtualThread)));
        }
    }

    @Override
    public void createTopic(CreateTopicRequest request, StreamObserver<CreateTopicResponse> client) {
        var response = proposals.once(
                CreateTopicResponse.getDefaultInstance(),
                marked -> changes.apply(marked).create(request));
        Replies.send(log.tell(response, done -> Deeds.created(request, done)), client);
    }

    @Override
    public void attachTopic(AttachTopicRequest request, StreamObserver<CreateTopicResponse> client) {
        var attachment = new TopicAttachment(tiering, request.getSource());
        CreateTopicRequest topic = request.getTopic();
        var created = proposals.once(
                CreateTopicResponse.getDefaultInstance(),
                marked -> changes.apply(marked).create(topic, attachment));
        Replies.send(log.tell(created, done -> Deeds.created(topic, done)), client);
    }

    @Override
    public void alterTopic(AlterTopicRequest request, StreamObserver<AlterTopicResponse> client) {
        var response = proposals.once(
                AlterTopicResponse.getDefaultInstance(),
                marked -> changes.apply(marked).alter(request));
        Replies.send(log.tell(response.thenApply(TopicChanges.withUndoId(request)), Deeds.altered(request)), client);
    }

    @Override
    public void deleteTopic(DeleteTopicRequest request, StreamObserver<DeleteTopicResponse> client) {
        var response = proposals.once(
                DeleteTopicResponse.getDefaultInstance(),
                marked -> changes.apply(marked).delete(request));
        Replies.send(log.tell(response.thenApply(TopicChanges::withUndoId), Deeds.deleted(request)), client);
    }

    @Override
    public void trimPartition(TrimPartitionRequest request, StreamObserver<TrimPartitionResponse> client) {
        Replies.send(log.tell(trims.trim(view.image(), request), done -> Deeds.trimmed(request, done)), client);
    }

    @Override
    public void describeTopic(DescribeTopicRequest request, StreamObserver<DescribeTopicResponse> client) {
        Replies.send(topics.describe(request), client);
    }

    @Override
    public void describePartitions(
            DescribePartitionsRequest request, StreamObserver<DescribePartitionsResponse> client) {
        try {
            Replies.send(positions.describe(request), client);
        } catch (RejectedException e) {
            client.onError(StatusMapper.exception(e.failure()));
        }
    }

    @Override
    public void describeCluster(DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> client) {
        ClusterImage image = view.image();
        var described = request.getCheckHealth()
                ? check.examine(image, metadataLeader.getAsInt()).thenCombine(security.take(image), this::health)
                : CompletableFuture.completedFuture(cluster.describe(image, metadataLeader.getAsInt()));
        if (request.getCheckRacks()) {
            List<String> risks =
                    ClusterDescriber.rackRisks(image, signals.voters().get());
            described = described.thenApply(
                    response -> response.toBuilder().addAllRackRisks(risks).build());
        }
        if (request.getCheckStop() != 0) {
            described = described.thenCombine(
                    new StopInquiry(images, voters, security.asker()).check(request.getCheckStop()),
                    (response, risks) ->
                            response.toBuilder().setStopRisks(risks).build());
        }
        Replies.send(described, client);
    }

    private DescribeClusterResponse health(ClusterCheck.Findings found, List<BrokerSecurityInfo> brokers) {
        ClusterImage image = view.image();
        SecurityFindings findings = SecurityFindings.of(brokers, image.access().mode(), image.timeMillis());
        return cluster.describe(image, metadataLeader.getAsInt()).toBuilder()
                .addAllProblems(found.problems())
                .addAllWarnings(found.warnings())
                .addAllProblems(findings.problems())
                .addAllWarnings(findings.warnings())
                .addAllWarnings(IneffectiveAccess.warnings(brokers, image.access()))
                .setBrokersAsked(true)
                .build();
    }

    @Override
    public void drainBroker(DrainBrokerRequest request, StreamObserver<DrainBrokerResponse> client) {
        if (request.getBrokerId() < 1) {
            client.onError(StatusMapper.exception(Failure.invalid("broker_id must be 1 or more.")));
            return;
        }
        BrokerId broker = new BrokerId(request.getBrokerId());
        long waitMillis = request.getDrain() ? DrainWait.waitMillis() : 0;
        Replies.send(
                log.tell(
                                proposals.once(marked ->
                                        marked.accepted(new Command.DrainBroker(broker, request.getDrain()), false)),
                                index -> Deeds.drained(request))
                        .thenCompose(index -> drains.untilEmpty(broker, waitMillis))
                        .thenApply(left -> DrainBrokerResponse.newBuilder()
                                .setLeadersLeft(left)
                                .build()),
                client);
    }

    @Override
    public void demoteBroker(DemoteBrokerRequest request, StreamObserver<DemoteBrokerResponse> client) {
        Replies.send(demotions.change(request, DrainWait.waitMillis()), client);
    }

    @Override
    public void alterGroupSettings(
            AlterGroupSettingsRequest request, StreamObserver<AlterGroupSettingsResponse> client) {
        Replies.send(
                proposals.once(
                        AlterGroupSettingsResponse.getDefaultInstance(),
                        marked -> groupSettings.apply(marked).alter(request)),
                client);
    }

    @Override
    public void listGroupSettings(ListGroupSettingsRequest request, StreamObserver<ListGroupSettingsResponse> client) {
        Replies.send(
                groupSettings
                        .apply(proposals)
                        .list(request.getPage(), Caller.current().visible(ResourceType.GROUP)),
                client);
    }

    @Override
    public void alterBrokerRates(AlterBrokerRatesRequest request, StreamObserver<AlterBrokerRatesResponse> client) {
        Replies.send(
                proposals.once(
                        AlterBrokerRatesResponse.getDefaultInstance(),
                        marked -> rates.apply(marked).alter(request)),
                client);
    }

    @Override
    public void alterTopicDefaults(
            AlterTopicDefaultsRequest request, StreamObserver<AlterTopicDefaultsResponse> client) {
        Replies.send(defaults.alter(request), client);
    }

    @Override
    public void describeTopicDefaults(
            DescribeTopicDefaultsRequest request, StreamObserver<DescribeTopicDefaultsResponse> client) {
        Replies.send(defaults.describe(), client);
    }

    @Override
    public void describeFeatures(DescribeFeaturesRequest request, StreamObserver<DescribeFeaturesResponse> client) {
        Replies.send(features.describe(), client);
    }

    @Override
    public void finaliseFeatureLevel(
            FinaliseFeatureLevelRequest request, StreamObserver<DescribeFeaturesResponse> client) {
        Replies.send(log.tell(features.finalise(request.getLevel()), done -> Deeds.finalised(request)), client);
    }

    @Override
    public void enableTiering(EnableTieringRequest request, StreamObserver<EnableTieringResponse> client) {
        var response = once(
                stored -> TierEnabler.repeat(stored, view.image()), marked -> tiering.enable(request, images, marked));
        Replies.send(log.tell(response, Deeds::tieringEnabled), client);
    }

    @Override
    public void describeTiering(DescribeTieringRequest request, StreamObserver<DescribeTieringResponse> client) {
        Replies.send(CompletableFuture.completedFuture(tiering.describe(view.image())), client);
    }

    @Override
    public void alterTiering(AlterTieringRequest request, StreamObserver<DescribeTieringResponse> client) {
        var response = once(stored -> tiering.describe(view.image()), marked -> tiering.alter(request, images, marked));
        Replies.send(log.tell(response, done -> Deeds.tieringAltered(request)), client);
    }

    @Override
    public void awaitMirrorFence(AwaitMirrorFenceRequest request, StreamObserver<AwaitMirrorFenceResponse> client) {
        Replies.send(MirrorFenceWait.of(images, Caller.current()), client);
    }

    @Override
    public void describeVoters(DescribeVotersRequest request, StreamObserver<DescribeVotersResponse> client) {
        Replies.send(voters.list(), client);
    }

    @Override
    public void changeVoters(ChangeVotersRequest request, StreamObserver<ChangeVotersResponse> client) {
        var type = ChangeVotersResponse.getDefaultInstance();
        // The list reports a lost quorum sooner than a proposal does.
        var response = voters.list()
                .thenComposeAsync(
                        listed -> proposals.once(type, marked -> marked.around(() -> voters.change(request))),
                        Context.current()::run);
        Replies.send(log.tell(response, done -> Deeds.votersChanged(request)), client);
    }

    @Override
    public void describeReplicas(DescribeReplicasRequest request, StreamObserver<DescribeReplicasResponse> client) {
        Replies.send(recovery.apply(proposals).describe(request), client);
    }

    @Override
    public void reportReplicas(ReportReplicasRequest request, StreamObserver<ReportReplicasResponse> client) {
        ReportReplicasResponse replicas = localReplicas.report(request).toBuilder()
                .setStopRequested(signals.stopRequested().getAsBoolean())
                .build();
        ReportReplicasResponse report = request.getSecurity()
                ? replicas.toBuilder().setSecurity(security.own()).build()
                : replicas;
        Replies.send(
                request.getCondition()
                        ? condition
                                .look()
                                .thenApply(found ->
                                        report.toBuilder().setCondition(found).build())
                        : CompletableFuture.completedFuture(report),
                client);
    }

    @Override
    public void recoverPartition(RecoverPartitionRequest request, StreamObserver<RecoverPartitionResponse> client) {
        var response = proposals.once(
                RecoverPartitionResponse.getDefaultInstance(),
                marked -> recovery.apply(marked).recover(request));
        Replies.send(log.tell(response, done -> Deeds.recovered(request, done)), client);
    }

    @Override
    public void reassignPartition(ReassignPartitionRequest request, StreamObserver<ReassignPartitionResponse> client) {
        var response = proposals.once(
                ReassignPartitionResponse.getDefaultInstance(),
                marked -> moves.apply(marked).reassign(request));
        Replies.send(log.tell(response, done -> Deeds.reassigned(request, done)), client);
    }

    @Override
    public void reassignPartitions(
            ReassignPartitionsRequest request, StreamObserver<ReassignPartitionsResponse> client) {
        var response = once(
                stored -> MoveBatches.repeat(stored, view.image()),
                marked -> batches.apply(marked).step(request));
        Replies.send(log.tell(response, done -> Deeds.reassigned(request, done)), client);
    }

    @Override
    public void planRebalance(PlanRebalanceRequest request, StreamObserver<PlanRebalanceResponse> client) {
        Replies.send(rebalance.plan(), client);
    }

    @Override
    public void cancelReassignment(
            CancelReassignmentRequest request, StreamObserver<CancelReassignmentResponse> client) {
        var response = proposals.once(
                CancelReassignmentResponse.getDefaultInstance(),
                marked -> moves.apply(marked).cancel(request));
        Replies.send(log.tell(response, done -> Deeds.cancelled(request, done)), client);
    }

    @Override
    public void listReassignments(ListReassignmentsRequest request, StreamObserver<ListReassignmentsResponse> client) {
        Replies.send(moves.apply(proposals).list(), client);
    }

    @Override
    public void decommissionBroker(
            DecommissionBrokerRequest request, StreamObserver<DecommissionBrokerResponse> client) {
        var response = once(
                stored -> BrokerRemoval.repeat(request, view.image()),
                marked -> removal.apply(marked).step(request));
        Replies.send(log.tell(response, done -> Deeds.removed(request, done)), client);
    }

    /** For a call whose response describes the state after its change. */
    private <T> CompletableFuture<T> once(
            Function<CallResult, T> repeat, Function<MetadataChanges, CompletableFuture<T>> call) {
        return proposals.once(Context.current(), repeat.andThen(CompletableFuture::completedFuture), call);
    }
}
