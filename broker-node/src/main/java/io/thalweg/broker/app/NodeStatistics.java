package io.thalweg.broker.app;

import io.grpc.BindableService;
import io.thalweg.broker.config.MonitoringSettings;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.ShownSetting;
import io.thalweg.broker.log.StorageUsage;
import io.thalweg.broker.membership.ProcessClock;
import io.thalweg.broker.metrics.ClusterMeters;
import io.thalweg.broker.metrics.HoldMeters;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.metrics.RequestMeters;
import io.thalweg.broker.metrics.RoomMeters;
import io.thalweg.broker.metrics.StoreMeters;
import io.thalweg.broker.metrics.named.LagMeters;
import io.thalweg.broker.metrics.named.LagSample;
import io.thalweg.broker.metrics.named.SeriesLimit;
import io.thalweg.broker.metrics.named.TopicTraffic;
import io.thalweg.broker.net.PeerDialler;
import io.thalweg.broker.net.VoterChannels;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.statistics.BrokerReports;
import io.thalweg.broker.rpc.statistics.FenceCensus;
import io.thalweg.broker.rpc.statistics.LagCensus;
import io.thalweg.broker.rpc.statistics.LocalReports;
import io.thalweg.broker.rpc.statistics.LocalTopicUsage;
import io.thalweg.broker.rpc.statistics.PeerStatisticsEndpoint;
import io.thalweg.broker.rpc.statistics.ReaderCensus;
import io.thalweg.broker.rpc.statistics.RemoteReports;
import io.thalweg.broker.rpc.statistics.StatisticsEndpoint;
import io.thalweg.broker.rpc.statistics.TopicCounters;
import io.thalweg.broker.rpc.statistics.TopicUsageCensus;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.runtime.link.DiskSpace;
import io.thalweg.broker.runtime.retention.ReaderHolds;
import io.thalweg.broker.runtime.retention.UndoSpace;
import io.thalweg.broker.storage.folder.FreeSpace;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.BrokerStatistics;
import io.thalweg.proto.v1.DescribeStatisticsRequest;
import io.thalweg.proto.v1.GroupLag;
import io.thalweg.proto.v1.LatencyBucket;
import io.thalweg.proto.v1.PartitionLag;
import io.thalweg.proto.v1.TopicLag;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Puts together what a broker tells of traffic and lag: the meters, and the services that answer from them. */
final class NodeStatistics {

    static final Duration SCRAPE_PATIENCE = Duration.ofSeconds(1);

    /** If retention waits for no group, the losses of those that were used within this time are still counted. */
    private static final Duration COUNTED_WITHOUT_HOLD = Duration.ofDays(30);

    /** Where the figures come from. */
    record Sources(
            ImageView view,
            GroupCoordinators groups,
            PartitionAccess partitions,
            PeerDialler dialler,
            Supplier<StorageUsage> store,
            TierReports tier,
            ReaderHolds holds,
            UndoSpace undoSpace) {}

    private final BrokerId self;
    private final List<ShownSetting> shownSettings;
    private final ProcessClock clock;
    private final long startedAtMillis;
    private final long startedAtNanos;
    private final DiskSpace disk;
    private final FreeSpace fileSystem;
    private final Supplier<StorageUsage> store;
    private final TierReports tier;
    private final ReaderHolds holds;
    private final UndoSpace undoSpace;
    private final SeriesLimit limit;
    private final RequestMeterListener requests;
    private final Function<Broker, BrokerReports> reports;
    private final BindableService forClients;
    private final BindableService forPeers;
    private final NodeCuts cuts;
    private final ResourceWatch resources = new ResourceWatch();

    NodeStatistics(
            ServerSettings settings,
            Sources sources,
            MetricsRegistry metrics,
            ProcessClock clock,
            NodeThreads threads,
            Assembly assembly) {
        this.self = settings.node().broker();
        this.shownSettings = settings.shown();
        this.clock = clock;
        this.startedAtMillis = clock.wallMillis().getAsLong();
        this.startedAtNanos = clock.nanos().getAsLong();
        this.disk = sources.partitions().disk();
        this.fileSystem = new FreeSpace(settings.node().dataDirectory());
        this.store = sources.store();
        this.tier = sources.tier();
        this.holds = sources.holds();
        this.undoSpace = sources.undoSpace();
        ImageView view = sources.view();
        MonitoringSettings monitoring = settings.monitoring();
        this.limit = new SeriesLimit(
                monitoring.mostSeries(),
                () -> monitoring.showsNames(view.image().access().mode()));
        var topics = new TopicTraffic(
                id -> Optional.ofNullable(view.image().topic(id)).map(Topic::name), limit);
        var counters = new TopicCounters(id -> view.image().topic(id) != null);
        this.requests = new RequestMeterListener(new RequestMeters(metrics), topics, counters);

        // A thread and connections of their own: large answers must not hold up the session or a proposal.
        Executor gatherer = threads.pool("statistics", 1);
        VoterChannels channels = new VoterChannels(sources.dialler()::builder, gatherer);
        assembly.add("statistics channels", channels, channels::close);
        var usage = new LocalTopicUsage(
                view,
                id -> LocalTopicUsage.Stored.in(sources.partitions(), id),
                counters,
                clock.nanos(),
                startedAtMillis);
        var own = new LocalReports(
                self,
                view,
                sources.groups(),
                sources.partitions(),
                this::statistics,
                usage,
                threads.pool("reports", 1));
        this.reports = broker -> broker.id().equals(self) ? own : new RemoteReports(broker, channels);
        LagCensus census = new LagCensus(view, reports, gatherer);
        this.forClients = new StatisticsEndpoint(view, reports, census, new TopicUsageCensus(view, reports, gatherer));
        this.forPeers = new PeerStatisticsEndpoint(own);
        sources.groups().askAboutFences(new FenceCensus(view::image, reports));
        connectHolds(settings.node().retentionHold(), sources, metrics);
        assembly.add("retention holds", holds, holds::disconnect);
        this.cuts = new NodeCuts(self, sources, clock, threads, assembly);

        if (!monitoring.deprecated()) {
            metrics.removeDeprecated();
        }
        metrics.add(topics);
        metrics.add(new LagMeters(() -> sample(census, self, limit), limit, SCRAPE_PATIENCE));
        resources.start(threads.timer("resources"), clock.nanos(), metrics);
        StoreMeters.register(metrics, store);
        RoomMeters.diskSize(metrics, fileSystem::totalBytes);
        view.subscribe(new ClusterMeters(metrics, view::image, clock.nanos())::onImage);
    }

    private void connectHolds(Duration hold, Sources sources, MetricsRegistry metrics) {
        sources.groups().holdRecords(hold.isZero() ? COUNTED_WITHOUT_HOLD : hold);
        holds.connect(new ReaderCensus(sources.view()::image, reports), !hold.isZero());
        HoldMeters.register(metrics, holds::heldBytes, holds::lostRecords);
    }

    NodeCuts cuts() {
        return cuts;
    }

    /** The warnings about the tier, the heap, the open files and retention, for the health check. */
    StorageUsage storage() {
        return store.get();
    }

    List<String> warnings() {
        return Stream.of(tier.warnings(), resources.warnings(), holds.warnings(), undoSpace.warnings())
                .flatMap(List::stream)
                .toList();
    }

    SeriesLimit seriesLimit() {
        return limit;
    }

    RequestListener listener() {
        return requests;
    }

    /** How a broker, this one included, is asked for its report. */
    Function<Broker, BrokerReports> reports() {
        return reports;
    }

    /** Brokers that do not respond count as not full. */
    CompletableFuture<Boolean> isAnyDiskFull(ClusterImage image) {
        CompletableFuture<Boolean> any = CompletableFuture.completedFuture(false);
        for (Broker broker : image.brokers()) {
            CompletableFuture<Boolean> full = reports.apply(broker)
                    .statistics(DescribeStatisticsRequest.getDefaultInstance())
                    .handle((found, failure) -> failure == null && found.getDiskFreeBytes() < DiskWatch.RESUME_BYTES);
            any = any.thenCombine(full, Boolean::logicalOr);
        }
        return any;
    }

    BindableService forClients() {
        return forClients;
    }

    BindableService forPeers() {
        return forPeers;
    }

    private BrokerStatistics statistics(DescribeStatisticsRequest request) {
        RequestMeters.Totals totals = requests.meters().totals();
        BrokerStatistics.Builder statistics = BrokerStatistics.newBuilder()
                .setBrokerId(self.value())
                .setStartedAtMillis(startedAtMillis)
                .setUptimeMillis(TimeUnit.NANOSECONDS.toMillis(clock.nanos().getAsLong() - startedAtNanos))
                .setDiskFreeBytes(disk.freeBytes())
                .setDiskTotalBytes(fileSystem.totalBytes())
                .setRecordsIn(totals.recordsIn())
                .setBytesIn(totals.bytesIn())
                .setRecordsOut(totals.recordsOut())
                .setBytesOut(totals.bytesOut())
                .setProduceCount(totals.batches());
        StorageUsage usage = store.get();
        statistics
                .getStoreBuilder()
                .setLiveBytes(usage.liveBytes())
                .setDeadBytes(usage.deadBytes())
                .setReclaimedBytes(usage.reclaimedBytes());
        tier.statistics().ifPresent(statistics::setTier);
        totals.batchesWithinMicros()
                .forEach((bound, batches) -> statistics.addProduceLatency(
                        LatencyBucket.newBuilder().setUpperBoundMicros(bound).setCount(batches)));
        if (request.getSettings()) {
            shownSettings.forEach(shown -> statistics
                    .addSettingsBuilder()
                    .setKey(shown.setting().key())
                    .setValue(shown.value())
                    .setOrigin(shown.origin())
                    .setMeaning(shown.setting().meaning()));
        }
        return statistics.build();
    }

    private static CompletableFuture<LagSample> sample(LagCensus census, BrokerId self, SeriesLimit limit) {
        LagSample sample = new LagSample(limit);
        return census.coordinatedBy(self, page -> add(page, sample)).thenApply(done -> sample);
    }

    private static void add(List<GroupLag> groups, LagSample sample) {
        for (GroupLag group : groups) {
            sample.addGroup(group.getGroup(), group.getMembers(), group.getStalledMembers());
            sample.addFailing(group.getGroup(), group.getFailingRecords());
            sample.addStalledHolds(group.getGroup(), group.getStalledHolds());
            for (TopicLag topic : group.getTopicsList()) {
                if (topic.getUnknownPartitions() < topic.getPartitionsCount()) {
                    sample.addTopic(group.getGroup(), topic.getTopic(), topic.getLag());
                    sample.addExpired(
                            group.getGroup(),
                            topic.getTopic(),
                            topic.getPartitionsList().stream()
                                    .mapToLong(PartitionLag::getExpired)
                                    .sum());
                }
                topic.getPartitionsList()
                        .forEach(one -> sample.addPartition(
                                group.getGroup(), topic.getTopic(), one.getPartition(), one.getLag()));
            }
        }
    }
}
