package io.thalweg.broker.app;

import io.grpc.BindableService;
import io.grpc.Server;
import io.thalweg.broker.app.security.NodeSecurity;
import io.thalweg.broker.app.security.OwnSecurity;
import io.thalweg.broker.compaction.CleanerSettings;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.credential.CredentialFiles;
import io.thalweg.broker.membership.MetadataSession;
import io.thalweg.broker.membership.ProcessClock;
import io.thalweg.broker.membership.Watchdog;
import io.thalweg.broker.metrics.DirectMemory;
import io.thalweg.broker.metrics.ImageMeters;
import io.thalweg.broker.metrics.LaneMeters;
import io.thalweg.broker.metrics.MemoryMeters;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.metrics.RackMeters;
import io.thalweg.broker.metrics.RoomMeters;
import io.thalweg.broker.metrics.RuntimeMeters;
import io.thalweg.broker.metrics.StoreMeters;
import io.thalweg.broker.metrics.named.ClientMeters;
import io.thalweg.broker.net.LinkProbes;
import io.thalweg.broker.net.http.HttpEndpoints;
import io.thalweg.broker.net.http.WebConsole;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.admin.MetadataChanges;
import io.thalweg.broker.rpc.admin.SecurityCensus;
import io.thalweg.broker.rpc.peer.PeerChannels;
import io.thalweg.broker.rpc.peer.PeerSettings;
import io.thalweg.broker.rpc.peer.PeerStreams;
import io.thalweg.broker.rpc.produce.AppendBudget;
import io.thalweg.broker.rpc.produce.ProducerIds;
import io.thalweg.broker.rpc.produce.RewriteQueues;
import io.thalweg.broker.runtime.BrokerRuntime;
import io.thalweg.broker.runtime.RuntimePorts;
import io.thalweg.broker.runtime.RuntimeSettings;
import io.thalweg.broker.runtime.loop.LoopClock;
import io.thalweg.broker.runtime.sending.BulkThrottle;
import io.thalweg.broker.schema.SchemaPool;
import io.thalweg.broker.storage.folder.DiskProbe;
import io.thalweg.broker.storage.folder.FreeSpace;
import io.thalweg.metadata.app.MetadataNode;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.BrokerSecurity;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.Voter;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.planning.CoordinatorGrowth;
import io.thalweg.proto.v1.CreateTopicRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Builds the components of one broker, and closes those already built if a step fails. {@link #build} lists the steps,
 * one per line; each step may use the results of the earlier steps. An instance is used only once.
 */
final class NodeBuilder {

    /** For names of other brokers; one that does not answer keeps none of the others waiting. */
    private static final int LOOKUP_THREADS = 2;

    private static final int MIN_READER_THREADS = 4;
    private static final int FILE_MOVE_THREADS = 2;
    /** A fast producer writes no more in that time than what is kept free. */
    private static final long DISK_LOOK_MILLIS = 200;

    private static final int APPENDS_PART_OF_HEAP = 4;
    private static final int APPENDS_LOOK_MILLIS = 100;
    /** What producers' streams may have sent that is not read from them because too much is under way. */
    private static final int MOST_UNREAD_OF_PRODUCERS = 64 << 20;

    private final ServerSettings settings;
    private final Consumer<Throwable> onFatal;
    private final BrokerId self;
    private final UUID incarnation = UUID.randomUUID();
    private final ProcessClock clock = new ProcessClock(System::nanoTime, System::currentTimeMillis);
    private final LeaseGrace leaseGrace;
    private final Assembly assembly = new Assembly();
    private final NodeThreads threads;
    private final NodeState state;
    private final ImageView view;
    private final NodeTls tls;
    private final NodeStorage storage;
    private final MetricsRegistry metrics = new MetricsRegistry();

    private NodeBuilder(ServerSettings settings, NodeTls tls, NodeStorage storage, Consumer<Throwable> onFatal) {
        this.settings = settings;
        this.tls = tls;
        this.storage = storage;
        this.onFatal = onFatal;
        this.self = settings.node().broker();
        this.leaseGrace = new LeaseGrace(self, clock);
        this.threads = new NodeThreads(self.value(), assembly, onFatal);
        this.state = new NodeState(self, incarnation);
        this.view = new ImageView(ClusterImage.empty(settings.node().clusterId()));
    }

    static NodeParts build(ServerSettings settings, Consumer<Throwable> onFatal) throws StartRefusal {
        Exposure.requireNone(settings);
        Listeners.requireFreePorts(settings);
        NodeTls tls = NodeTls.read(settings);
        CredentialFiles credentials = credentials(settings);
        NodeStorage storage = NodeStorage.open(settings.node(), UUID::randomUUID, onFatal);
        NodeBuilder builder = new NodeBuilder(settings, tls, storage, onFatal);
        try {
            return builder.build(credentials);
        } catch (StartRefusal | RuntimeException e) {
            builder.assembly.close();
            storage.abandon();
            throw e;
        }
    }

    private NodeParts build(CredentialFiles credentials) throws StartRefusal {
        // Threads and security.
        startMetrics();
        tls.start(threads, metrics);
        Listeners listeners = createListeners();
        ClientServices.Threads pools = createServiceThreads();
        ScheduledExecutorService timer = pools.timer();
        NodeSecurity security = startSecurity(credentials);

        // The control plane.
        MetadataNode voter = startVoter(listeners);
        NodeMembership membership = createMembership(listeners);
        PeerChannels peerChannels = createPeerChannels(listeners);
        PeerStreams peers = createPeerStreams(peerChannels);
        LevelGate gate = UpgradeStep.gate(settings.node(), storage.folder(), membership.proposer(), state);
        SessionEvents events = new SessionEvents(view, state, storage, voter, leaseGrace, gate, onFatal);

        // The data plane.
        NodeGroups groups = new NodeGroups(view, clock, settings.node().offsetsRetention());
        ProducerIds producerIds = new ProducerIds(self, membership.proposer());
        NodeTransactions transactions = startTransactions(membership, groups, peerChannels, producerIds, timer);
        NodeTiering tiering = new NodeTiering(settings.node(), view, membership.proposer(), threads);
        BrokerRuntime runtime = startRuntime(membership, peers, events, groups, transactions, timer);
        tiering.start(runtime);
        AppendBudget appends = startAppendBudget(timer);

        // The services and their ports.
        var sources = serviceSources(runtime, appends, membership, producerIds, groups, events, listeners);
        SecurityCensus census = createSecurityCensus(membership);
        NodeStatistics statistics = startStatistics(groups, runtime, tiering, listeners, security, timer);
        NodeQueues queues = startQueues(sources, runtime, peerChannels, statistics, timer);
        var keySources = new NodeKeys.Sources(sources, runtime, queues, peerChannels, statistics, timer);
        var keys = new NodeKeys(settings, keySources, transactions.forKeys(), metrics, clock, threads, assembly);
        var authorization = security.authorization();
        var services = new ClientServices(
                sources, transactions.coordinators(), queues, keys, authorization, census, statistics, clock, pools);
        Server peerPort = listeners.openPeerPort(peerServices(peers, transactions, services, voter), view, security);
        ClientPort clientPort = listeners.openClientPort(services, security, clock.nanos());
        HttpEndpoints httpPort = listeners.openHttpPort(state, consoleSite(clientPort, security));
        NodePorts bound = boundPorts(clientPort, peerPort, httpPort);

        // The session starts last, because it tells the cluster where this broker listens.
        Watchdog watchdog = startWatchdog(membership, listeners, voter, peers, peerChannels);
        MetadataSession session =
                createSession(membership, runtime, events, watchdog, registration(listeners, bound, voter));
        events.connect(session, producerIds);
        admitClientsWhenServing(clientPort);
        startEvictions(membership, events, clientPort, timer);
        membership.startUpkeep(state, view, events, voter);
        NodeRereplication.start(settings.repair(), sources, statistics, state, threads, clock);
        NodeUndo.startExpiry(sources, runtime, timer);
        NodeUndo.auditEarlyEnds(runtime, self, authorization.audit());
        NodeBackup.start(settings, sources, tiering, threads, assembly);
        startSession(session, voter);
        preloadDescriptors(pools.readers());
        String ports = listeners.describe(bound);
        return new NodeParts(
                self, state, storage, voter, view, membership, session, clientPort, bound, ports, assembly);
    }

    private void startEvictions(
            NodeMembership membership, SessionEvents events, ClientPort clientPort, ScheduledExecutorService timer) {
        new ClientEviction(self, view, events::appliedIndex, membership.cpu()::isStarved, clientPort::disconnectAll)
                .start(timer);
        new CutOffEviction(events::lease, clientPort::disconnectKafka).start(timer);
    }

    private void startMetrics() {
        assembly.add("metrics", metrics, metrics::close);
    }

    private ClientServices.Threads createServiceThreads() {
        ExecutorService readers = threads.pool("fetch", Math.max(MIN_READER_THREADS, processors() / 2));
        return new ClientServices.Threads(
                readers, threads.pool("file-move", FILE_MOVE_THREADS), threads.timer("timer"));
    }

    private Listeners createListeners() throws StartRefusal {
        var fence = new NodeGeneration(settings, storage.folder(), state, view, onFatal).createFence();
        return new Listeners(settings, tls, fence, threads, assembly, metrics, onFatal);
    }

    private MetadataNode startVoter(Listeners listeners) throws StartRefusal {
        return new VoterStart(settings, storage, state, onFatal).start(listeners.voterNetwork(), assembly, metrics);
    }

    private SecurityCensus createSecurityCensus(NodeMembership membership) {
        return new SecurityCensus(self, () -> OwnSecurity.of(settings, tls.expiries()), membership.channels());
    }

    private static NodePorts boundPorts(ClientPort clientPort, Server peerPort, HttpEndpoints httpPort) {
        return clientPort.ports(peerPort.getPort(), httpPort.port());
    }

    private void admitClientsWhenServing(ClientPort clientPort) {
        state.serving().thenRun(clientPort::open);
    }

    private static void startSession(MetadataSession session, MetadataNode voter) {
        session.start();
        voter.running().thenRun(session::searchNow);
    }

    /** Protobuf builds descriptors at the first map or error detail, which would delay that request. */
    private static void preloadDescriptors(ExecutorService readers) {
        CompletableFuture.supplyAsync(CreateTopicRequest::getDescriptor, readers);
    }

    private WebConsole.Site consoleSite(ClientPort clientPort, NodeSecurity security) {
        ImageView images = view;
        return new WebConsole.Site(
                settings,
                clientPort.port("client"),
                () -> settings.alwaysNeedsCredential()
                        || images.image().access().mode() == AccessMode.ENFORCE,
                security.validJwts(),
                TopicConfig.DEFAULT.everySetting());
    }

    private NodeSecurity startSecurity(CredentialFiles credentials) {
        var sources = new NodeSecurity.Sources(credentials, view, tls::isBroker, metrics, clock, threads::timer);
        NodeSecurity security = NodeSecurity.start(settings, sources);
        return assembly.add("security", security, security::close);
    }

    private static CredentialFiles credentials(ServerSettings settings) throws StartRefusal {
        try {
            return new CredentialFiles(settings.security());
        } catch (SettingsException e) {
            throw new StartRefusal(String.valueOf(e.getMessage()), e.why(), e.remedy());
        }
    }

    private NodeMembership createMembership(Listeners listeners) {
        NodeMembership membership = new NodeMembership(
                settings,
                storage.knownVoters(),
                listeners.dialler(),
                threads.timer("session"),
                clock,
                ThreadLocalRandom.current().nextLong());
        return assembly.add("channels", membership, membership.channels()::close);
    }

    private PeerChannels createPeerChannels(Listeners listeners) {
        return listeners.dialler().streams(threads.pool("lookup", LOOKUP_THREADS));
    }

    private PeerStreams createPeerStreams(PeerChannels channels) {
        return new PeerStreams(PeerSettings.usual(settings.node().clusterId(), self), channels, clock.nanos());
    }

    private NodeTransactions startTransactions(
            NodeMembership membership,
            NodeGroups groups,
            PeerChannels channels,
            ProducerIds producerIds,
            ScheduledExecutorService timer) {
        var metadata = new MetadataChanges(membership.proposer(), view, UUID::randomUUID);
        NodeTransactions transactions = new NodeTransactions(settings, metadata, groups, channels, clock);
        transactions.start(producerIds, timer, metrics);
        return assembly.add("transactions", transactions, transactions::close);
    }

    /** The data plane. It begins with the logs that the storage recovered. */
    private BrokerRuntime startRuntime(
            NodeMembership membership,
            PeerStreams peers,
            SessionEvents events,
            NodeGroups groups,
            NodeTransactions transactions,
            ScheduledExecutorService timer) {
        DiskWatch disk = new DiskWatch(new FreeSpace(settings.node().dataDirectory()));
        threads.timer("disk-space")
                .scheduleWithFixedDelay(disk::look, DISK_LOOK_MILLIS, DISK_LOOK_MILLIS, TimeUnit.MILLISECONDS);
        RoomMeters.disk(metrics, disk::freeBytes);
        RuntimePorts ports = new RuntimePorts(
                storage.store(),
                storage.quarantine(),
                membership.proposer(),
                peers,
                disk,
                new RuntimeMeters(metrics),
                new LoopClock(clock.wallMillis(), clock.nanos()),
                groups.appliers(),
                transactions.coordinators());
        RuntimeSettings data = NodeStorage.paced(RuntimeSettings.usual(self, incarnation, processors(), heapBytes()))
                .withBulkBytesPerSecond(bulkBytesPerSecond())
                .withCleanerBytesPerSecond(cleanerBytesPerSecond(settings));
        var callbacks = events.runtimeCallbacks(clock, timer);
        BrokerRuntime runtime = BrokerRuntime.start(data, ports, callbacks, storage.recovered());
        MemoryMeters.register(metrics, "producers", runtime::producerBytes, data.producerBytes());
        MemoryMeters.register(metrics, "tails", runtime::tailBytes, data.tailBytesTotal());
        MemoryMeters.register(metrics, "direct", DirectMemory::usedBytes, DirectMemory.limitBytes());
        StoreMeters.registerDirectWrites(metrics, storage, NodeStorage::directBytes);
        MemoryMeters.register(metrics, "store", storage::memoryBytes, storage.memoryLimitBytes());
        LaneMeters.register(metrics, "hot", () -> runtime.bytesUnderWay(Lane.HOT), () -> peers.heldBytes(Lane.HOT));
        LaneMeters.register(metrics, "bulk", () -> runtime.bytesUnderWay(Lane.BULK), () -> peers.heldBytes(Lane.BULK));
        runtime.remoteReads().spillTo(NodeTierCache.start(settings.node(), disk, threads, assembly, metrics));
        assembly.add("runtime", runtime, runtime::close);
        events.connect(runtime);
        groups.connect(runtime);
        return runtime;
    }

    private AppendBudget startAppendBudget(ScheduledExecutorService timer) {
        AppendBudget budget = new AppendBudget(
                heapBytes() / APPENDS_PART_OF_HEAP, MOST_UNREAD_OF_PRODUCERS / Listeners.CLIENT_WINDOW_BYTES);
        timer.scheduleWithFixedDelay(budget::look, APPENDS_LOOK_MILLIS, APPENDS_LOOK_MILLIS, TimeUnit.MILLISECONDS);
        MemoryMeters.register(metrics, "appends", budget::held, budget.mostBytes());
        return budget;
    }

    private int processors() {
        return settings.node().cpus();
    }

    private static long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    static long cleanerBytesPerSecond(ServerSettings settings) {
        long rate = settings.compactionBytesPerSecond();
        return rate == ServerSettings.NO_BOUND ? CleanerSettings.UNLIMITED : rate;
    }

    private long bulkBytesPerSecond() {
        long rate = settings.bulkBytesPerSecond();
        return rate == ServerSettings.NO_BOUND ? BulkThrottle.UNLIMITED : rate;
    }

    private ClientServices.Sources serviceSources(
            BrokerRuntime runtime,
            AppendBudget appends,
            NodeMembership membership,
            ProducerIds producerIds,
            NodeGroups groups,
            SessionEvents events,
            Listeners listeners) {
        SchemaPool schemaPool = new SchemaPool(clock.nanos());
        assembly.add("schema checks", schemaPool, schemaPool::close);
        ImageMeters.registerSchemas(metrics, () -> view.image().schemas().usage());
        return new ClientServices.Sources(
                view,
                runtime.access(),
                appends,
                new RewriteQueues(threads.pool("rewrite", RewriteQueues.workerCount(processors(), heapBytes()))),
                membership,
                producerIds,
                groups,
                () -> coordinatorReplicas(events),
                events::metadataLeader,
                events::voters,
                state,
                listeners.clientLoops().payloads(),
                NodeTierSetup.create(membership, threads),
                schemaPool,
                NodeUndo.policy(settings.node(), runtime, membership.channels()),
                ClientServices.consumerSessionMillis(settings));
    }

    private int coordinatorReplicas(SessionEvents events) {
        return CoordinatorGrowth.initialReplicas(
                view.image(),
                events.voters().brokerCount(),
                settings.quorum().voters().size());
    }

    private NodeStatistics startStatistics(
            NodeGroups groups,
            BrokerRuntime runtime,
            NodeTiering tiering,
            Listeners listeners,
            NodeSecurity security,
            ScheduledExecutorService timer) {
        var tier = new TierReports(self, view::image, tiering, runtime);
        tier.start(metrics, timer);
        var sources = new NodeStatistics.Sources(
                view,
                groups.access(),
                runtime.access(),
                listeners.dialler(),
                storage::usage,
                tier,
                runtime.holds(),
                runtime.undoSpace());
        var statistics = new NodeStatistics(settings, sources, metrics, clock, threads, assembly);
        metrics.add(new ClientMeters(security.authorization().activity(), statistics.seriesLimit()));
        return statistics;
    }

    private NodeQueues startQueues(
            ClientServices.Sources sources,
            BrokerRuntime runtime,
            PeerChannels channels,
            NodeStatistics statistics,
            ScheduledExecutorService timer) {
        LoopClock dueClock = new LoopClock(runtime::earliestMillis, clock.nanos());
        NodeQueues queues = new NodeQueues(
                sources,
                channels,
                statistics.listener(),
                dueClock,
                threads.timer("queue"),
                settings.node().dataDirectory(),
                onFatal);
        queues.start(timer, metrics);
        runtime.retainJobsOf(queues.jobs()::of, settings.node().eraseAfter());
        runtime.holds().beforeYield(queues::rescue);
        NodeQueueAdmin.addMeters(sources, queues, statistics.seriesLimit(), metrics);
        NodeQueueAdmin.startUpkeep(sources, queues, timer);
        return assembly.add("queues", queues, queues::close);
    }

    private static List<BindableService> peerServices(
            PeerStreams peers, NodeTransactions transactions, ClientServices services, MetadataNode voter) {
        List<BindableService> all = new ArrayList<>(List.of(peers.service(), transactions.forPeers()));
        all.addAll(services.forPeers());
        all.addAll(voter.peerServices());
        return all;
    }

    private MetadataSession createSession(
            NodeMembership membership,
            BrokerRuntime runtime,
            SessionEvents events,
            Watchdog watchdog,
            BrokerRegistration registration) {
        ImageMeters.register(
                metrics, () -> view.image().index(), events::appliedIndex, events.offline(), events.underReplicated());
        view.subscribe(new RackMeters(metrics, view::image, events::voters)::onImage);
        NodeHeartbeat heartbeat = new NodeHeartbeat(events, storage, view, self, watchdog);
        var session = membership.session(registration, storage.folder(), events, heartbeat, runtime.access()::replica);
        return assembly.add("session", session, session::close);
    }

    private Watchdog startWatchdog(
            NodeMembership membership, Listeners listeners, MetadataNode voter, PeerStreams peers, PeerChannels dial) {
        DiskProbe file = new DiskProbe(settings.node().dataDirectory());
        assembly.add("disk probe", file, file::close);
        LongSupplier millis = () -> TimeUnit.NANOSECONDS.toMillis(clock.nanos().getAsLong());
        var links = new LinkProbes(membership.channels(), dial, millis);
        assembly.add("link probes", links, links::close);
        var probes = new NodeProbes(
                file, threads.pool("disk-probe", 1), storage.store(), links, listeners.peerLoops(), leaseGrace);
        var watchdog = new Watchdog(self, probes, membership.cpu(), millis);
        new NodeWatchdog(watchdog, links, view, voter, leaseGrace, peers).start(threads.timer("watchdog"), metrics);
        return watchdog;
    }

    private BrokerRegistration registration(Listeners listeners, NodePorts bound, MetadataNode voter) {
        TreeMap<String, Endpoint> endpoints = new TreeMap<>(listeners.advertised(bound));
        Voter own = VoterStart.ownVoter(settings);
        if (own != null && voter.mayVote()) {
            endpoints.put("raft", new Endpoint(own.host(), own.raftPort()));
        }
        return new BrokerRegistration(
                self,
                incarnation,
                storage.storageId(),
                endpoints,
                settings.node().rack(),
                storage.restartKind(),
                storage.previousEpoch(),
                storage.recoveredSequence(),
                storage.lossyPartitions(),
                FeatureLevel.SUPPORTED,
                BrokerSecurity.of(
                        settings.security().requiresTls(), settings.security().adminSecretFile() != null));
    }
}
