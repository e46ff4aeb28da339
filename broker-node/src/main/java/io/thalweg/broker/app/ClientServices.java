package io.thalweg.broker.app;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.thalweg.broker.app.security.NodeAuthorization;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.NativeCalls;
import io.thalweg.broker.membership.ProcessClock;
import io.thalweg.broker.net.CallMeter;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.access.AccessEndpoint;
import io.thalweg.broker.rpc.admin.AdminEndpoint;
import io.thalweg.broker.rpc.admin.FreshImages;
import io.thalweg.broker.rpc.admin.GrowthGuard;
import io.thalweg.broker.rpc.admin.LocalSignals;
import io.thalweg.broker.rpc.admin.MetadataChanges;
import io.thalweg.broker.rpc.admin.PlacedTopics;
import io.thalweg.broker.rpc.admin.SecurityCensus;
import io.thalweg.broker.rpc.admin.TierEnabler;
import io.thalweg.broker.rpc.admin.TopicRules;
import io.thalweg.broker.rpc.admin.UndoPolicy;
import io.thalweg.broker.rpc.authorization.AccessGate;
import io.thalweg.broker.rpc.cluster.ClusterEndpoint;
import io.thalweg.broker.rpc.fetch.FetchEndpoint;
import io.thalweg.broker.rpc.fetch.FetchParts;
import io.thalweg.broker.rpc.group.CoordinatorTopic;
import io.thalweg.broker.rpc.local.LocalCalls;
import io.thalweg.broker.rpc.produce.AppendBudget;
import io.thalweg.broker.rpc.produce.Batching;
import io.thalweg.broker.rpc.produce.DueTimeCheck;
import io.thalweg.broker.rpc.produce.KeyOrderGate;
import io.thalweg.broker.rpc.produce.ProduceEndpoint;
import io.thalweg.broker.rpc.produce.ProduceParts;
import io.thalweg.broker.rpc.produce.ProducerIds;
import io.thalweg.broker.rpc.produce.RecentGrowths;
import io.thalweg.broker.rpc.produce.RewriteQueues;
import io.thalweg.broker.rpc.produce.SchemaIdCheck;
import io.thalweg.broker.rpc.queue.admin.GuardedGroups;
import io.thalweg.broker.rpc.rest.RecordsApi;
import io.thalweg.broker.rpc.schema.SchemaEndpoint;
import io.thalweg.broker.rpc.statistics.StreamsGuard;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.link.TransactionCoordinators;
import io.thalweg.broker.runtime.share.ShareGroups;
import io.thalweg.broker.schema.SchemaPool;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.GroupSetting;
import io.thalweg.metadata.model.TopicDefaults;
import io.thalweg.metadata.model.VoterSet;
import io.thalweg.stream.Payload;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Builds the services that clients call; the one place where a new service is added. */
final class ClientServices {

    private static final String PEER = "peer";

    /**
     * Where services get their answers.
     *
     * @param view the image
     * @param partitions the data plane
     * @param appends bounds what producers may have under way
     * @param rewrites where batches wait that must be encoded again
     * @param membership the way to the metadata leader and to other brokers
     * @param producerIds shared with the transaction coordinators
     * @param groups coordinators of consumer groups
     * @param coordinatorReplicas how many replicas the coordinator topic gets
     * @param metadataLeader broker id of the metadata leader, 0 when unknown
     * @param memory for what consumers read from the disk
     * @param consumerSessionMillis the default session timeout of Kafka's consumer groups
     */
    record Sources(
            ImageView view,
            PartitionAccess partitions,
            AppendBudget appends,
            RewriteQueues rewrites,
            NodeMembership membership,
            ProducerIds producerIds,
            NodeGroups groups,
            IntSupplier coordinatorReplicas,
            IntSupplier metadataLeader,
            Supplier<VoterSet> voters,
            NodeState state,
            Payload.Source memory,
            TierEnabler tierEnabler,
            SchemaPool schemaPool,
            UndoPolicy undo,
            int consumerSessionMillis) {
        ProduceParts produceParts(String listenerName, RequestListener listener, DueTimeCheck dueTimes) {
            var images = new FreshImages(new MetadataChanges(membership.proposer(), view, UUID::randomUUID));
            var hints = new LeaderHints(view, listenerName, membership.self());
            return new ProduceParts(
                    view,
                    partitions,
                    hints,
                    listener,
                    appends,
                    rewrites,
                    new SchemaIdCheck(view, images::next),
                    dueTimes);
        }

        CoordinatorTopic coordinatorTopic() {
            return new CoordinatorTopic(
                    new MetadataChanges(membership.proposer(), view, UUID::randomUUID),
                    image -> planning(membership.shared()::topicDefaults)
                            .planCoordinator(image, coordinatorReplicas.getAsInt()));
        }
    }

    /** @param readers and {@code fileMoves} may wait for the disk */
    record Threads(ExecutorService readers, Executor fileMoves, ScheduledExecutorService timer) {}

    private final Sources sources;
    private final TransactionCoordinators coordinators;
    private final NodeQueues queues;
    private final NodeKeys keys;
    private final NodeAuthorization authorization;
    private final SecurityCensus census;
    private final NodeStatistics statistics;
    private final RequestListener listener;
    private final ProcessClock clock;
    private final ExecutorService readers;
    private final Executor fileMoves;
    private final ScheduledExecutorService timer;
    private final SchemaEndpoint schemas;
    private final RecentGrowths growths;

    ClientServices(
            Sources sources,
            TransactionCoordinators coordinators,
            NodeQueues queues,
            NodeKeys keys,
            NodeAuthorization authorization,
            SecurityCensus census,
            NodeStatistics statistics,
            ProcessClock clock,
            Threads threads) {
        this.sources = sources;
        this.coordinators = coordinators;
        this.queues = queues;
        this.keys = keys;
        this.authorization = authorization;
        this.census = census;
        this.statistics = statistics;
        this.listener = statistics.listener();
        this.clock = clock;
        this.readers = threads.readers();
        this.fileMoves = threads.fileMoves();
        this.timer = threads.timer();
        this.schemas = new SchemaEndpoint(
                new MetadataChanges(sources.membership().proposer(), sources.view(), UUID::randomUUID),
                sources.schemaPool(),
                readers,
                authorization.audit());
        var metadata = new MetadataChanges(sources.membership().proposer(), sources.view(), UUID::randomUUID);
        var images = new FreshImages(metadata);
        this.growths = new RecentGrowths(
                sources.view(),
                sources.membership().self(),
                sources.membership().channels(),
                clock.nanos());
        sources.rewrites()
                .keepOrderWith(new KeyOrderGate(
                        sources.view(),
                        sources.partitions(),
                        growths,
                        command -> metadata.propose(command, false).thenCompose(_ -> images.next()),
                        clock.nanos()));
    }

    static int consumerSessionMillis(ServerSettings settings) {
        var kafka = settings.listeners().kafka();
        return kafka == null
                ? GroupSetting.SESSION_TIMEOUT.millis(Map.of())
                : Math.toIntExact(kafka.consumerSessionTimeout().toMillis());
    }

    /** All ports share this service and its limits. */
    BindableService schemas() {
        return schemas;
    }

    RequestListener listener() {
        return listener;
    }

    ImageView view() {
        return sources.view();
    }

    ShareGroups shareGroupsForKafka() {
        return new GuardedGroups(queues.groups(), NodeQueueAdmin.guard(sources, queues));
    }

    private TopicRules topicRules() {
        return new TopicRules(
                planning(topicDefaults()),
                this::topicGuard,
                sources.undo(),
                () -> GrowthGuard.forCaller(view(), sources.membership().channels()));
    }

    private TopicRules.Guard topicGuard() {
        return NodeQueueAdmin.guard(sources, queues)
                .forCaller(() -> statistics.isAnyDiskFull(view().image()))
                .andThen(new StreamsGuard(view().image(), statistics.reports()));
    }

    /** Those in the brokers' configuration. */
    Supplier<TopicDefaults> topicDefaults() {
        return sources.membership().shared()::topicDefaults;
    }

    RecentGrowths growths() {
        return growths;
    }

    NodeQueues queues() {
        return queues;
    }

    /** The services of one port, which tell the addresses that brokers have under its name. */
    List<BindableService> forClients(String listenerName) {
        return List.of(
                cluster(listenerName),
                produce(listenerName),
                fetch(listenerName),
                admin(listenerName),
                groups(listenerName),
                transactions(listenerName),
                queues.forClients(),
                keys.forClients(),
                keys.erasures(),
                NodeQueueAdmin.service(sources, queues, clock.wallMillis()),
                schemas,
                access(),
                NodeUndo.service(sources, topicRules(), queues),
                statistics.cuts().forClients(),
                statistics.forClients());
    }

    /** What the handlers of the Kafka port work with. */
    KafkaParts forKafka(AccessGate gate, Executor handlers) {
        String name = KafkaParts.LISTENER;
        var services =
                List.of(fetch(name), admin(name), groups(name), transactions(name), access(), statistics.forClients());
        return new KafkaParts(
                self(),
                new KafkaParts.DataPath(
                        sources.produceParts(name, listener, queues.dueTimes()),
                        sources.producerIds(),
                        coordinators,
                        sources.memory(),
                        fileMoves),
                sources.groups().access(),
                new NativeCalls(services, gate, handlers, timer),
                new FreshImages(new MetadataChanges(sources.membership().proposer(), sources.view(), UUID::randomUUID)),
                statistics.reports(),
                handlers,
                readers,
                timer,
                clock.wallMillis(),
                clock.nanos(),
                UUID::randomUUID);
    }

    /** The service that the registry port translates to. */
    LocalCalls forRegistry(AccessGate gate, Executor handlers) {
        return new LocalCalls(List.of(schemas()), gate, handlers, timer);
    }

    /** The services that the REST port translates to. */
    RecordsApi.Parts forRest(AccessGate gate, Executor threads) {
        var meter = new CallMeter(listener, clock.nanos());
        List<BindableService> services = List.of(
                () -> ServerInterceptors.intercept(produce("client", Batching.SPLIT), meter),
                () -> ServerInterceptors.intercept(keys.forClients(), meter),
                () -> ServerInterceptors.intercept(keys.erasures(), meter),
                () -> ServerInterceptors.intercept(queues.forClients(), meter));
        return new RecordsApi.Parts(
                new LocalCalls(services, gate, Runnable::run, timer),
                queues.acks()::unlock,
                threads,
                clock.wallMillis(),
                () -> sources.state().readiness().ready());
    }

    List<BindableService> forPeers() {
        List<BindableService> all = new ArrayList<>(queues.forPeers());
        all.add(keys.forPeers());
        // Other brokers ask this one for the positions of the partitions that it leads.
        all.add(admin(PEER));
        all.add(statistics.forPeers());
        all.add(statistics.cuts().forPeers());
        all.add(sources.tierEnabler().probes());
        all.addAll(forBackup());
        return all;
    }

    /** What the continuous backup reads besides the admin service. */
    private List<BindableService> forBackup() {
        return List.of(
                cluster(PEER),
                fetch(PEER),
                groups(PEER),
                NodeQueueAdmin.service(sources, queues, clock.wallMillis()),
                statistics.cuts().forClients());
    }

    private BindableService cluster(String listenerName) {
        return new ClusterEndpoint(sources.view(), listenerName, sources.metadataLeader());
    }

    private BindableService produce(String listenerName) {
        return produce(listenerName, Batching.ONE_PER_PARTITION);
    }

    private BindableService produce(String listenerName, Batching batching) {
        ProduceParts parts = sources.produceParts(listenerName, listener, queues.dueTimes());
        return new ProduceEndpoint(
                parts, queues.forwarder(), sources.producerIds(), clock.wallMillis(), clock.nanos(), batching);
    }

    private BindableService fetch(String listenerName) {
        LeaderHints hints = new LeaderHints(sources.view(), listenerName, self());
        return new FetchEndpoint(
                new FetchParts(
                        sources.view(),
                        sources.partitions(),
                        hints,
                        listener,
                        readers,
                        fileMoves,
                        sources.memory(),
                        timer),
                sources.groups().access().handOvers());
    }

    private BindableService admin(String listenerName) {
        return new AdminEndpoint(
                census,
                sources.view(),
                sources.partitions(),
                new MetadataChanges(sources.membership().proposer(), sources.view(), UUID::randomUUID),
                sources.membership().voters(),
                topicRules(),
                new AdminEndpoint.PeerWork(sources.membership().channels(), sources.tierEnabler(), growths::metadataOf),
                new LocalSignals(
                        sources.membership()::diskDelayMillis,
                        sources.membership().cpu()::isLasting,
                        authorization.activity(),
                        () -> Stream.of(
                                        statistics.warnings(),
                                        keys.warnings(),
                                        sources.membership().shared().warnings())
                                .flatMap(List::stream)
                                .toList(),
                        sources.state()::isStopRequested,
                        sources.voters()),
                sources.metadataLeader(),
                new AdminEndpoint.Settings(listenerName, sources.consumerSessionMillis(), topicDefaults()));
    }

    private BindableService access() {
        return new AccessEndpoint(
                new MetadataChanges(sources.membership().proposer(), sources.view(), UUID::randomUUID),
                census,
                () -> authorization.authorizer().observed().summary(),
                authorization.audit(),
                clock.wallMillis(),
                SecureRandom::new,
                sources.undo(),
                readers);
    }

    private BindableService groups(String listenerName) {
        return sources.groups().service(self(), sources.coordinatorTopic(), listenerName);
    }

    private BindableService transactions(String listenerName) {
        return sources.groups().transactionService(self(), sources.coordinatorTopic(), listenerName);
    }

    private static PlacedTopics planning(Supplier<TopicDefaults> configured) {
        return new PlacedTopics(
                UUID::randomUUID, () -> ThreadLocalRandom.current().nextLong(), configured);
    }

    private BrokerId self() {
        return sources.membership().self();
    }
}
