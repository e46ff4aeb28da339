package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.tier.AttachMarks;
import io.thalweg.broker.tier.DamagedSegment;
import io.thalweg.broker.tier.OldestCatalog;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierGarbage;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Inheritance;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Tiering;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules a broker's deletions in the bucket; {@link TierGarbage} has the rule. It stores nothing, because a listing
 * finds whatever a crash has left.
 *
 * <p>The sweeper holds an image until the committed catalog has reached its index, and only then deletes by it. So the
 * newest catalog is always restorable, and a deletion follows its cause within two catalog intervals, plus the time
 * for which it can be undone.
 *
 * <p>{@link #run} is for one thread and never blocks; the other methods are thread-safe. At most two tasks run at once.
 */
public final class TierSweeper {

    /** The longest interval between two listings of a partition: a week, by default. */
    public static final long PERIOD_PASSES = 7 * 24 * 60 * 60 * 2;

    private static final Logger LOG = LoggerFactory.getLogger(TierSweeper.class);

    /** The pause after a step that has failed or found nothing to do. */
    private static final int PAUSE_PASSES = 20;

    /** How often the oldest catalog is read in the time for which a deletion can be undone. */
    private static final int REFRESHES = 24;

    /** The interval at which marks that delay a deletion are listed: a minute, by default. */
    private static final int MARKS_PASSES = 120;

    private final AttachMarks marks = new AttachMarks();
    private final OriginRelease origins = new OriginRelease();
    private final TierStore store;
    private final @Nullable OldestCatalog oldest;
    private final Executor executor;
    private final long passMillis;
    private final LeaderSweeps leaderSweeps;
    private final List<Lane> lanes;
    private final AtomicLong failures = new AtomicLong();
    private volatile boolean standsIn;
    private volatile long nextMarksMillis = Long.MIN_VALUE;
    private AttachMarks.Listing listing = marks.listing();
    private @Nullable ClusterImage waiting;
    private @Nullable ClusterImage safe;

    /**
     * Creates the sweeper.
     *
     * @param requestCommit raises the version of a led partition's root; called on the executor
     */
    public TierSweeper(
            BrokerId self,
            TierStore store,
            Executor executor,
            TierSettings settings,
            Consumer<PartitionUid> requestCommit) {
        this.store = store;
        this.executor = executor;
        this.passMillis = settings.passMillis();
        this.oldest = settings.undoMillis() == 0 ? null : new OldestCatalog(store, settings.undoMillis() / REFRESHES);
        this.leaderSweeps = new LeaderSweeps(self, settings, requestCommit);
        var deletedTopics = new DeletedTopicSweep(self, passMillis);
        this.lanes = List.of(new Lane(leaderSweeps::run), new Lane(step -> {
            origins.run(store);
            if (step.nowMillis() >= nextMarksMillis) {
                nextMarksMillis = step.nowMillis() + MARKS_PASSES * passMillis;
                marks.refresh(store, step.garbage().keys());
                // Marks never expire, so the alert must fire for those of an abandoned drill.
                if (!marks.delayed().isEmpty()) {
                    failures.incrementAndGet();
                }
            }
            return deletedTopics.run(step, standsIn);
        }));
    }

    /** The sweeps list a partition again when it leaves this map. */
    private Map<PartitionUid, List<Inheritance>> heirs(ClusterImage image) {
        Map<PartitionUid, List<Inheritance>> heirs = AttachedOrigins.inOwnTier(image);
        marks.delayed().forEach(uid -> heirs.putIfAbsent(uid, List.of()));
        return heirs;
    }

    /** Starts the steps that are due at a monotonic time. Call it once per pass, with images that never go back. */
    public void run(ClusterImage image, long nowMillis) {
        Tiering tiering = image.tiering();
        if (tiering == null) {
            return;
        }
        origins.observe(image);
        if (waiting == null || waiting.index() <= tiering.deletableIndex()) {
            safe = waiting;
            listing = marks.listing();
            waiting = image;
        }
        if (safe != null) {
            var keys = new TierKeys(tiering.id().toString());
            ClusterImage covered = safe;
            AttachMarks.Listing listed = listing;
            Supplier<SweepStep> step = () -> new SweepStep(
                    new TierGarbage(store, keys, heirs(image), listed),
                    covered,
                    oldest == null ? covered : oldest.image(image, nowMillis),
                    image,
                    nowMillis);
            lanes.forEach(lane -> advance(lane, step, nowMillis));
        }
    }

    /** Sets whether this broker sweeps deleted topics even if an active broker has a lower id. */
    public void standIn(boolean standsIn) {
        this.standsIn = standsIn;
    }

    /** Notes that a failed upload of a led partition may have left objects. */
    public void request(PartitionUid uid) {
        leaderSweeps.request(uid);
    }

    /** A segment of each led partition that a listing has found to be missing, or the scrub to be corrupt. */
    public Map<PartitionUid, DamagedSegment> damage() {
        return leaderSweeps.damage();
    }

    /** The number of failed steps since the broker started, and of listings that found a mark delaying a deletion. */
    public long failures() {
        return failures.get();
    }

    /** Why deletions fail or wait; empty if the latest steps succeeded and spared nothing for another cluster. */
    public String lastError() {
        return lanes.stream()
                .map(lane -> lane.error)
                .filter(error -> !error.isEmpty())
                .findFirst()
                .orElseGet(marks::warning);
    }

    private void advance(Lane lane, Supplier<SweepStep> step, long nowMillis) {
        CompletableFuture<Boolean> task = lane.task;
        if (task != null && task.isDone()) {
            lane.task = null;
            Throwable failure = TierJobs.failureOf(task);
            if (failure != null) {
                failed(failure, lane.error.isEmpty());
            }
            lane.error = failure == null ? "" : String.valueOf(failure.getMessage());
            lane.resumeMillis = nowMillis + (failure == null && task.join() ? 0 : PAUSE_PASSES * passMillis);
        }
        if (lane.task == null && nowMillis >= lane.resumeMillis) {
            lane.task = CompletableFuture.supplyAsync(() -> lane.work.test(step.get()), executor);
        }
    }

    private void failed(Throwable failure, boolean first) {
        failures.incrementAndGet();
        if (failure instanceof Error fatal) {
            throw fatal;
        } else if (first && failure instanceof TierFailure) {
            LOG.warn("Deleted records stay in the bucket until a retry succeeds. {}", failure.getMessage());
        } else if (first) {
            LOG.error("A sweep of the bucket failed and will be retried.", failure);
        }
    }

    /** Steps that run one after the other. Each returns whether work is left. */
    private static final class Lane {
        final Predicate<SweepStep> work;

        @Nullable
        CompletableFuture<Boolean> task;

        long resumeMillis = Long.MIN_VALUE;
        volatile String error = "";

        Lane(Predicate<SweepStep> work) {
            this.work = work;
        }
    }
}
