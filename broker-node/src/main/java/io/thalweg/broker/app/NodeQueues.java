package io.thalweg.broker.app;

import io.grpc.BindableService;
import io.thalweg.broker.metrics.MemoryMeters;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.group.CoordinatorTopic;
import io.thalweg.broker.rpc.peer.PeerChannels;
import io.thalweg.broker.rpc.peer.PeerSettings;
import io.thalweg.broker.rpc.produce.Appender;
import io.thalweg.broker.rpc.produce.DueTimeCheck;
import io.thalweg.broker.rpc.produce.Forwarder;
import io.thalweg.broker.rpc.queue.AckRouter;
import io.thalweg.broker.rpc.queue.QueueEndpoint;
import io.thalweg.broker.rpc.queue.QueueRouter;
import io.thalweg.broker.rpc.queue.admin.JobCensus;
import io.thalweg.broker.rpc.queue.admin.QueueCensus;
import io.thalweg.broker.rpc.queue.admin.ScheduledQueues;
import io.thalweg.broker.rpc.queue.coordinator.PeerShareEndpoint;
import io.thalweg.broker.rpc.queue.coordinator.ShareRouter;
import io.thalweg.broker.rpc.queue.leader.AppendForwarder;
import io.thalweg.broker.rpc.queue.leader.CurrentImages;
import io.thalweg.broker.rpc.queue.leader.ForwardedDeadLetters;
import io.thalweg.broker.rpc.queue.leader.LocalAppends;
import io.thalweg.broker.rpc.queue.leader.LocalLeader;
import io.thalweg.broker.rpc.queue.leader.PartitionLeaders;
import io.thalweg.broker.rpc.queue.leader.PeerQueueEndpoint;
import io.thalweg.broker.rpc.queue.leader.Retries;
import io.thalweg.broker.runtime.loop.LoopClock;
import io.thalweg.broker.runtime.share.ShareLeaderPorts;
import io.thalweg.broker.runtime.share.ShareLeaders;
import io.thalweg.broker.share.SavedState;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Puts work queues together: the share groups on this broker's partitions, the routes to coordinators and leaders on
 * all brokers, and the services in front of them. The route to leaders also forwards unary {@code Produce} calls.
 */
final class NodeQueues implements AutoCloseable {
    private static final int RECEIVE_PART_OF_HEAP = 8;

    /** Short, because appends and retention wait for the coordinators. */
    private static final Duration SCHEDULED_TIMEOUT = Duration.ofSeconds(2);

    private final UUID clusterId;
    private final ClientServices.Sources sources;
    private final CurrentImages images;
    private final ShareRouter coordinators;
    private final PartitionLeaders leaders;
    private final AppendForwarder forwarder;
    private final ShareLeaders shares;
    private final LocalAppends appends;
    private final LocalLeader local;
    private final QueueRouter router;
    private final AckRouter acks;
    private final DueTimeCheck dueTimes;
    private final JobCensus jobs;
    private final long receiveBytes = Runtime.getRuntime().maxMemory() / RECEIVE_PART_OF_HEAP;

    /**
     * @param clock its wall time decides when records are due
     * @param thread runs the router, and nothing else
     */
    NodeQueues(
            ClientServices.Sources sources,
            PeerChannels channels,
            RequestListener listener,
            LoopClock clock,
            ScheduledExecutorService thread,
            Path dataDirectory,
            Consumer<Throwable> onFatal) {
        ImageView view = sources.view();
        BrokerId self = sources.membership().self();
        CoordinatorTopic topic = sources.coordinatorTopic();
        this.clusterId = view.image().clusterId();
        this.sources = sources;
        this.images = new CurrentImages(view, topic.images()::next);
        this.coordinators = new ShareRouter(
                self, view, topic::whenThere, sources.groups().access().shares(), channels, clock.nanos());
        this.leaders = new PartitionLeaders(self, view, this::local, channels, clock.nanos());
        this.forwarder =
                new AppendForwarder(view, images, leaders, sources.appends(), new Retries(thread, clock.nanos()));
        var deadLetters = new ForwardedDeadLetters(forwarder);
        this.shares = ShareLeaders.start(
                new ShareLeaderPorts(
                        sources.partitions(),
                        coordinators,
                        deadLetters,
                        view::image,
                        clock,
                        new IndexFile(dataDirectory)),
                onFatal);
        this.jobs = new JobCensus(this::scheduled, this::storedState, clock.nanos());
        this.dueTimes = new DueTimeCheck(() -> scheduled().thenApply(queues -> queues::read), clock.wallMillis());
        Appender appender = Appender.of(
                sources.produceParts(PeerSettings.LISTENER, listener, dueTimes), clock.wallMillis(), clock.nanos());
        this.appends = appender::appendForwarded;
        this.local = new LocalLeader(view, shares, appends, thread);
        var parts = new QueueRouter.Parts(view, leaders, coordinators, listener, thread, clock.nanos());
        this.router = new QueueRouter(parts, receiveBytes);
        this.acks = new AckRouter(parts, images);
    }

    /** To be called before the first image arrives. */
    void start(ScheduledExecutorService timer, MetricsRegistry metrics) {
        coordinators.start(sources.view(), timer);
        leaders.start(sources.view(), timer);
        router.start();
        MemoryMeters.register(metrics, "receives", router::heldBytes, receiveBytes);
    }

    /** The share groups on the partitions that this broker leads. */
    ShareLeaders shares() {
        return shares;
    }

    JobCensus jobs() {
        return jobs;
    }

    /** As {@link JobCensus#rescue}, for a partition that this broker leads. */
    CompletableFuture<Long> rescue(PartitionId partition, long endOffset) {
        return jobs.rescue(partition, endOffset, shares::rescue);
    }

    private CompletableFuture<SavedState> storedState(ShareKey key) {
        return coordinators.exportState(key).orTimeout(SCHEDULED_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Asks all coordinators. */
    private CompletableFuture<ScheduledQueues> scheduled() {
        return ScheduledQueues.of(
                new QueueCensus(sources.view()::image, coordinators::list, leaders::figures, SCHEDULED_TIMEOUT));
    }

    ShareRouter groups() {
        return coordinators;
    }

    PartitionLeaders leaders() {
        return leaders;
    }

    DueTimeCheck dueTimes() {
        return dueTimes;
    }

    Forwarder forwarder() {
        return forwarder;
    }

    LocalAppends appends() {
        return appends;
    }

    CurrentImages images() {
        return images;
    }

    private LocalLeader local() {
        return local;
    }

    BindableService forClients() {
        return new QueueEndpoint(router, acks, images);
    }

    AckRouter acks() {
        return acks;
    }

    List<BindableService> forPeers() {
        return List.of(
                new PeerQueueEndpoint(clusterId, local),
                new PeerShareEndpoint(clusterId, sources.groups().access().shares()));
    }

    /** Ends the calls that wait for records. */
    void stopWaiting() {
        router.stop();
    }

    @Override
    public void close() {
        shares.close();
        leaders.close();
        coordinators.close();
    }
}
