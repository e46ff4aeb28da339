package io.thalweg.broker.runtime;

import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.log.UnfinishedJobs;
import io.thalweg.broker.producer.ProducerCache;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.runtime.access.Descendants;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.cleaner.Cleaner;
import io.thalweg.broker.runtime.cleaner.CleaningRequests;
import io.thalweg.broker.runtime.hosting.HostedPartitions;
import io.thalweg.broker.runtime.hosting.Hosting;
import io.thalweg.broker.runtime.hosting.ImageDispatcher;
import io.thalweg.broker.runtime.hosting.LeaseWaiters;
import io.thalweg.broker.runtime.hosting.RuntimeAccess;
import io.thalweg.broker.runtime.link.PeerDisks;
import io.thalweg.broker.runtime.loop.LoopClock;
import io.thalweg.broker.runtime.loop.LoopEvents;
import io.thalweg.broker.runtime.loop.LoopGroup;
import io.thalweg.broker.runtime.partition.CopyWatch;
import io.thalweg.broker.runtime.partition.PartitionEnvironment;
import io.thalweg.broker.runtime.partition.Watchers;
import io.thalweg.broker.runtime.remote.RemotePorts;
import io.thalweg.broker.runtime.remote.RemoteReads;
import io.thalweg.broker.runtime.remote.RemoteThreads;
import io.thalweg.broker.runtime.retention.CollectionPass;
import io.thalweg.broker.runtime.retention.JobRetention;
import io.thalweg.broker.runtime.retention.PassSchedule;
import io.thalweg.broker.runtime.retention.ReaderHolds;
import io.thalweg.broker.runtime.retention.RetentionPass;
import io.thalweg.broker.runtime.retention.TimeBounds;
import io.thalweg.broker.runtime.retention.UndoSpace;
import io.thalweg.broker.runtime.sending.BulkThrottle;
import io.thalweg.broker.runtime.sending.ColdReaders;
import io.thalweg.broker.runtime.sending.FollowerSenders;
import io.thalweg.broker.runtime.sending.MoveThrottle;
import io.thalweg.broker.runtime.tail.TailCache;
import io.thalweg.broker.runtime.tier.HostedTier;
import io.thalweg.broker.runtime.tier.PassTime;
import io.thalweg.broker.runtime.tier.TierPass;
import io.thalweg.broker.tier.SegmentReader;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.broker.tier.TierParts;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.image.ThrottledLinks;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Tiering;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data plane of one broker: hosts its replicas on partition loops, from the first image that holds its registration
 * until {@link #close}. Thread-safe, but images come from one thread at a time.
 */
public final class BrokerRuntime implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerRuntime.class);
    private static final long TERMINATION_TIMEOUT_SECONDS = 10;
    private static final int HOT_READER_THREADS = 2;
    private static final int LEASE_CHECK_MILLIS = 20;
    private static final int COPY_CHECK_MILLIS = 500;
    /** How long a bulk lane that was held back waits before it tries again. */
    private static final int THROTTLE_MILLIS = 10;
    /** Small enough not to be a humongous object of the heap, large enough to make the cost of a message vanish. */
    private static final int SEND_MESSAGE_BYTES = 256 << 10;

    /** A look at a log that is not due costs next to nothing, so the cleaner looks more often than retention. */
    private static final long CLEANER_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Below this limit, the block cache gets the same share of the heap as the tails. */
    private static final long MAX_BLOCK_CACHE_BYTES = 64L << 20;

    private final BrokerId self;
    private final LoopGroup loops;
    private final Hosting hosting;
    private final ImageDispatcher images;
    private final RuntimeAccess access;
    private final RuntimePorts ports;
    private final ExecutorService hotReaders;
    private final ScheduledExecutorService bulkReader;
    private final FollowerSenders senders;
    private final TailCache tails;
    private final List<ProducerCache> producers;
    private final ScheduledExecutorService housekeeping;
    private final ScheduledExecutorService cleanerThread;
    private final TimeBounds time;
    private final Cleaner cleaner;
    private final UndoSpace undoSpace;
    private final ScheduledThreadPoolExecutor collectorThread;
    private final CollectionPass collection;
    private final AtomicBoolean collectionIsDue = new AtomicBoolean();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final RemoteThreads remoteThreads;
    private final RemoteReads remoteReads;
    private final PeerDisks peerDisks = new PeerDisks();
    private final Consumer<Throwable> fatalErrors;
    private volatile @Nullable TierStore tierStore;
    private volatile RetentionPass.ExpiryGate expiryGate = (positions, logStart) -> true;
    private final JobRetention jobs = new JobRetention();

    private BrokerRuntime(
            RuntimeSettings settings, RuntimePorts ports, RuntimeCallbacks callbacks, List<StoredLog> recovered) {
        this.ports = ports;
        this.self = settings.self();
        this.fatalErrors = callbacks.onFatal();
        Consumer<Throwable> onFatal = callbacks.onFatal();
        hotReaders = Executors.newFixedThreadPool(HOT_READER_THREADS, named("thalweg-reader-", onFatal));
        bulkReader = Executors.newSingleThreadScheduledExecutor(named("thalweg-bulk-reader-", onFatal));
        housekeeping = Executors.newSingleThreadScheduledExecutor(named("thalweg-retention-", onFatal));
        cleanerThread = Executors.newSingleThreadScheduledExecutor(named("thalweg-cleaner-", onFatal));
        collectorThread = collectorThread(onFatal);
        time = TimeBounds.begin(ports.clock(), ports.store(), recovered);
        LoopClock appendClock = new LoopClock(time::latestMillis, ports.clock().nanos());
        LoopEvents events = new LoopEvents(ports.listener(), ports.peers()::flushData, ports.peers()::flush, onFatal);
        loops = new LoopGroup(settings.loops(), appendClock, ports.store(), events);
        Watchers watchers = new Watchers();
        BulkThrottle throttle = new BulkThrottle(
                settings.bulkBytesPerSecond(), ports.clock().nanos().getAsLong() / 1_000_000L);
        senders = new FollowerSenders(
                settings.streamCreditBytes(),
                SEND_MESSAGE_BYTES,
                throttle,
                moveThrottle(ports.clock(), bulkReader, onFatal));
        tails = new TailCache(settings.tailBytesPerPartition(), settings.tailBytesTotal());
        producers = producerCaches(settings);
        remoteThreads = new RemoteThreads(named("thalweg-tier-reader-", onFatal));
        RemotePorts remote = remoteThreads.ports(this::segments, ports.clock().nanos());
        remoteReads = new RemoteReads(remote, Math.min(MAX_BLOCK_CACHE_BYTES, settings.tailBytesTotal()));
        hosting = new Hosting(loops, environment(watchers, callbacks));
        scheduleHeldBackSends(throttle, onFatal);
        images = hosting.imageFollower(
                new ImageDispatcher.Identity(settings.self(), settings.incarnation()),
                ports.metadata(),
                ports.appliers(),
                recovered,
                callbacks.appliedImageIndex());
        CleaningRequests cleanings = new CleaningRequests(() -> wakeCleaner(onFatal));
        access = new RuntimeAccess(
                hosting.partitions(),
                watchers,
                ports.disk(),
                cleanings::request,
                leaseWaiters(callbacks),
                watch(),
                callbacks.readsSuspended());
        undoSpace = new UndoSpace(
                hosted(), ports.disk(), ports.metadata(), ports.clock().nanos());
        cleaner = new Cleaner(
                hosting.partitions(),
                settings.cleaner(),
                ports.disk(),
                time,
                ports.clock().nanos(),
                ports.listener(),
                cleanings,
                jobs,
                undoSpace);
        collection = new CollectionPass(
                hosting.partitions(), ports.store(), ports.listener(), ports.clock(), settings.reclaimInterval());
        schedulePasses(settings, callbacks);
    }

    /** Lets compaction remove the records of keys that have moved to other partitions. */
    public void askDescendantsThrough(Descendants calls) {
        cleaner.askThrough(calls);
    }

    /** The runtime's own timers can block on the disk, so the JDK's timer checks the lease. */
    private static LeaseWaiters leaseWaiters(RuntimeCallbacks callbacks) {
        Executor timer = CompletableFuture.delayedExecutor(LEASE_CHECK_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);
        return new LeaseWaiters(callbacks.lease(), timer);
    }

    private PartitionEnvironment environment(Watchers watchers, RuntimeCallbacks callbacks) {
        return new PartitionEnvironment(
                ports.store(),
                ports.quarantine(),
                tails,
                producers,
                senders,
                ports.peers(),
                watchers,
                ports.listener(),
                callbacks.lease(),
                ports.disk(),
                peerDisks,
                coldReaders(callbacks.onFatal()),
                ports.coordinators(),
                remoteReads);
    }

    /** Sets the bucket from which tiered records are read. Call it before the first image. */
    public void readTierFrom(TierStore store) {
        tierStore = store;
    }

    /** Runs the pass on the retention thread from now on. Call it before the first image. */
    public void startUploads(TierPass pass, long intervalMillis) {
        HostedTier tier = new HostedTier(hosting.partitions(), ports.disk(), peerDisks, this::passTime, pass, holds());
        expiryGate = tier::mayExpire;
        pass.retainJobsOf(jobs::find);
        jobs.onCleaningDue(pass::onHeldByJobs);
        housekeeping.scheduleWithFixedDelay(
                () -> guarded(tier::run, fatalErrors), intervalMillis, intervalMillis, TimeUnit.MILLISECONDS);
    }

    private PassTime passTime() {
        long monotonicMillis =
                TimeUnit.NANOSECONDS.toMillis(ports.clock().nanos().getAsLong());
        return new PassTime(monotonicMillis, time.earliestMillis(), time.latestAppendMillis());
    }

    public ReaderHolds holds() {
        return jobs.holds();
    }

    public UndoSpace undoSpace() {
        return undoSpace;
    }

    public HostedPartitions hosted() {
        return hosting.partitions();
    }

    public RemoteReads remoteReads() {
        return remoteReads;
    }

    private TierParts segments(PartitionUid uid) {
        ClusterImage image = hosting.partitions().image();
        Tiering tiering = image == null ? null : image.tiering();
        TierStore store = tierStore;
        if (tiering == null || store == null) {
            throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "The broker is starting.");
        }
        Partition partition = image == null ? null : image.partition(uid);
        if (partition == null) {
            throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "The topic is being created or deleted.");
        }
        return SegmentReader.of(store, new TierKeys(tiering.id().toString()), partition)
                .preferringOrigin();
    }

    private ColdReaders coldReaders(Consumer<Throwable> onFatal) {
        return new ColdReaders(
                task -> hotReaders.execute(() -> guarded(task, onFatal)),
                task -> bulkReader.execute(() -> guarded(task, onFatal)));
    }

    /** The wall clock's time or, while that clock is in doubt, the earliest time that it can be. */
    public long earliestMillis() {
        return time.earliestMillis();
    }

    /** As {@link #earliestMillis}, but the latest time that it can be. */
    public long latestMillis() {
        return time.latestMillis();
    }

    private void wakeCleaner(Consumer<Throwable> onFatal) {
        try {
            cleanerThread.execute(() -> guarded(cleaner::run, onFatal));
        } catch (RejectedExecutionException stopping) {
            // The mirror repeats its request at the next leader.
        }
    }

    /** Tells retention how to find the unfinished jobs of a partition. Call it before the first image. */
    public void retainJobsOf(
            Function<PartitionId, CompletableFuture<UnfinishedJobs>> queues, @Nullable Duration eraseAfter) {
        jobs.findWith(queues);
        jobs.eraseAfter(eraseAfter);
    }

    private CopyWatch watch() {
        CopyWatch watch = new CopyWatch(
                hosting.partitions()::all, ports.listener(), ports.clock().nanos());
        bulkReader.scheduleWithFixedDelay(
                () -> guarded(watch::check, fatalErrors), COPY_CHECK_MILLIS, COPY_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        return watch;
    }

    private void scheduleHeldBackSends(BulkThrottle throttle, Consumer<Throwable> onFatal) {
        if (throttle.isLimited()) {
            bulkReader.scheduleWithFixedDelay(
                    () -> guarded(() -> hosting.sendAgain(throttle.takeHeldBack()), onFatal),
                    THROTTLE_MILLIS,
                    THROTTLE_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    private void schedulePasses(RuntimeSettings settings, RuntimeCallbacks callbacks) {
        Consumer<Throwable> onFatal = callbacks.onFatal();
        RetentionPass retention = new RetentionPass(
                hosting.partitions(),
                ports.listener(),
                time,
                () -> callbacks.isLedByAnother(settings.self()),
                settings.producerExpiry().toMillis(),
                (positions, logStart) -> expiryGate.mayExpire(positions, logStart));
        long interval = settings.reclaimInterval().toNanos();
        long check = interval / PassSchedule.CHECKS_PER_INTERVAL;
        PassSchedule schedule = new PassSchedule(ports.disk());
        Runnable ifDue = () -> {
            if (schedule.isDue()) {
                retention.run(jobs);
                collectSoon(check / 2, onFatal);
            }
        };
        housekeeping.scheduleWithFixedDelay(() -> guarded(ifDue, onFatal), check, check, TimeUnit.NANOSECONDS);
        collectorThread.scheduleWithFixedDelay(() -> guarded(collection::separate, onFatal), 1, 1, TimeUnit.SECONDS);
        bulkReader.scheduleWithFixedDelay(() -> guarded(undoSpace::check, onFatal), check, check, TimeUnit.NANOSECONDS);
        long pause = Math.min(interval, CLEANER_INTERVAL_NANOS);
        cleanerThread.scheduleWithFixedDelay(() -> guarded(cleaner::run, onFatal), pause, pause, TimeUnit.NANOSECONDS);
    }

    /** The delay lets the partition loops store the new log starts. At most one pass waits behind the running one. */
    private void collectSoon(long delayNanos, Consumer<Throwable> onFatal) {
        if (collectionIsDue.compareAndSet(false, true)) {
            Runnable pass = () -> {
                collectionIsDue.set(false);
                guarded(collection::run, onFatal);
            };
            collectorThread.schedule(pass, delayNanos, TimeUnit.NANOSECONDS);
        }
    }

    /**
     * Starts the loops and the replication streams. Nothing is hosted before {@link #onImage}.
     *
     * @param recovered every log that {@code LogStore.recover} returned
     */
    public static BrokerRuntime start(
            RuntimeSettings settings, RuntimePorts ports, RuntimeCallbacks callbacks, List<StoredLog> recovered) {
        BrokerRuntime runtime = new BrokerRuntime(settings, ports, callbacks, recovered);
        runtime.loops.start();
        ports.peers().start(runtime.hosting.peerListener());
        return runtime;
    }

    /** The next image, in order; returns at once. */
    public void onImage(ClusterImage image, ImageChanges changes) {
        if (!changes.empty()) {
            senders.links().update(ThrottledLinks.from(self, image));
        }
        images.onImage(image, changes);
    }

    /** Bytes of batches that leaders here sent on a lane and that the followers have not stored yet. */
    public long bytesUnderWay(Lane lane) {
        return senders.underWay(lane);
    }

    /** Bytes of the newest batches that are kept for readers; bounded by the settings. */
    public long tailBytes() {
        return tails.bytes();
    }

    /** The estimated heap size of the cached producer rows. */
    public long producerBytes() {
        return producers.stream().mapToLong(ProducerCache::bytes).sum();
    }

    private static List<ProducerCache> producerCaches(RuntimeSettings settings) {
        int count = settings.loops().loops();
        return Stream.generate(() -> new ProducerCache(settings.producerBytes() / count))
                .limit(count)
                .toList();
    }

    /** The partitions, for services. Works before the first image too, and refuses everything then. */
    public PartitionAccess access() {
        return access;
    }

    /**
     * Stops: refuses appends, closes the streams, stores what is worth it, syncs, and ends all threads. The store stays
     * open. Leaders that should move first are moved by draining the broker before.
     */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        access.close();
        remoteThreads.close();
        cleaner.stop();
        cleanerThread.shutdown();
        ports.peers().close();
        housekeeping.shutdown();
        collection.stop();
        collectorThread.shutdown();
        hosting.closePartitions();
        try {
            loops.stop();
            hotReaders.shutdown();
            bulkReader.shutdown();
            awaitTermination("reader", hotReaders);
            awaitTermination("bulk reader", bulkReader);
            awaitTermination("retention", housekeeping);
            awaitTermination("collector", collectorThread);
            awaitTermination("cleaner", cleanerThread);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void awaitTermination(String name, ExecutorService executor) throws InterruptedException {
        if (!executor.awaitTermination(TERMINATION_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("A {} thread is still running {} s after its shutdown", name, TERMINATION_TIMEOUT_SECONDS);
        }
    }

    private static ScheduledThreadPoolExecutor collectorThread(Consumer<Throwable> onFatal) {
        ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
                1, named("thalweg-collector-", onFatal), new ThreadPoolExecutor.DiscardPolicy());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return thread;
    }

    private static MoveThrottle moveThrottle(
            LoopClock clock, ScheduledExecutorService timer, Consumer<Throwable> onFatal) {
        return new MoveThrottle(SEND_MESSAGE_BYTES, clock.nanos(), task -> {
            try {
                timer.schedule(() -> guarded(task, onFatal), THROTTLE_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException stopped) {
                // The loops have ended, and with them the reads that wait.
            }
        });
    }

    private static void guarded(Runnable task, Consumer<Throwable> onFatal) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            onFatal.accept(e);
        }
    }

    private static ThreadFactory named(String prefix, Consumer<Throwable> onFatal) {
        AtomicInteger next = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, prefix + next.getAndIncrement());
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler((failed, cause) -> onFatal.accept(cause));
            return thread;
        };
    }
}
