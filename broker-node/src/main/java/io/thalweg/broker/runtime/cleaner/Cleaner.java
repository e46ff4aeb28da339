package io.thalweg.broker.runtime.cleaner;

import io.thalweg.broker.compaction.Backlog;
import io.thalweg.broker.compaction.CleanerSettings;
import io.thalweg.broker.compaction.Cleaning;
import io.thalweg.broker.compaction.CleaningAborted;
import io.thalweg.broker.compaction.CleaningRules;
import io.thalweg.broker.compaction.ErasureSchedule;
import io.thalweg.broker.compaction.LogLayout;
import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.runtime.access.Descendants;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.hosting.HostedPartitions;
import io.thalweg.broker.runtime.link.DiskSpace;
import io.thalweg.broker.runtime.link.RuntimeListener;
import io.thalweg.broker.runtime.partition.HostedPartition;
import io.thalweg.broker.runtime.retention.JobRetention;
import io.thalweg.broker.runtime.retention.TimeBounds;
import io.thalweg.broker.runtime.retention.UndoSpace;
import io.thalweg.codec.retry.Backoff;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.Holder;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over the compacted partitions that are led here. It cleans those that are due: first those for which a
 * mirror waits, then the dirtiest. Called by one thread at a time; reads from the disk, and takes as long as its
 * cleanings.
 *
 * <p>A cleaning is due in these cases:
 *
 * <ul>
 *   <li>The dirty ratio is reached, unless the gain is below 1 MiB and no dirty record is a minute old.
 *   <li>The oldest dirty record is {@code max.compaction.lag.ms} old.
 *   <li>Tombstones remain, and the last cleaning was {@code delete.retention.ms} ago, and at least one second for each
 *       megabyte of log.
 * </ul>
 *
 * <p>The dirty ratio is the possible gain (eligible dirty records and unreferenced bytes) divided by that gain plus
 * everything else that would be copied. While a replica is catching up, the required ratio is at least 0.5, because a
 * replica that the cut overtakes must start again. Control batches after the last record have no age, so an idle log is
 * not cleaned repeatedly.
 */
public final class Cleaner {

    private static final Logger LOG = LoggerFactory.getLogger(Cleaner.class);
    private static final Backoff BACKOFF_MILLIS = new Backoff(1_000, 10 * 60_000);

    private final HostedPartitions hosted;
    private final CleanerSettings settings;
    private final DiskSpace disk;
    private final TimeBounds time;
    private final LongSupplier nanos;
    private final RuntimeListener listener;
    private final Pacer pacer;
    private final CleaningRequests requests;
    private final JobRetention jobs;
    private final UndoSpace undoSpace;
    private final Map<HostedPartition, Led> failedJobCleanings = new HashMap<>();
    private Map<HostedPartition, Led> led = Map.of();
    private Map<HostedPartition, Erasing> erasing = Map.of();
    private volatile @Nullable Descendants descendants;

    /** What is remembered of a partition during one leader epoch. */
    private static final class Led {
        private final long leaderEpoch;
        private final Backlog backlog = new Backlog();
        private long backoffMillis;
        private long failedMillis;
        private boolean toldOfUnreadable;
        private @Nullable Absorber absorber;

        /** The descendants, if the last look has found that they may have superseded records. */
        private Absorber.@Nullable Round heirs;
        /** Whether a mirror waits for this pass. */
        private boolean requested;

        Led(long leaderEpoch) {
            this.leaderEpoch = leaderEpoch;
        }
    }

    private record Erasing(Led state, Eraser eraser) {}

    private record Candidate(HostedPartition partition, Led state, Backlog.Finding finding) {}

    public Cleaner(
            HostedPartitions hosted,
            CleanerSettings settings,
            DiskSpace disk,
            TimeBounds time,
            LongSupplier nanos,
            RuntimeListener listener,
            CleaningRequests requests,
            JobRetention jobs,
            UndoSpace undoSpace) {
        this.undoSpace = undoSpace;
        this.jobs = jobs;
        this.requests = requests;
        this.hosted = hosted;
        this.settings = settings;
        this.disk = disk;
        this.time = time;
        this.nanos = nanos;
        this.listener = listener;
        this.pacer = new Pacer(settings.bytesPerSecond(), nanos);
    }

    /** Sets the way to the partitions to which keys have moved; from any thread. */
    public void askThrough(Descendants calls) {
        descendants = calls;
    }

    /** Ends the cleaning under way; from any thread. */
    public void stop() {
        pacer.stop();
    }

    /** Looks at every log, and cleans. */
    public void run() {
        Map<HostedPartition, CleaningRequests.Request> open =
                requests.open(partition -> partition.reader().positions().leading());
        eraseKeys(open.keySet());
        List<Candidate> all = look(open.keySet());
        listener.cleanerBacklog(
                all.stream().mapToLong(each -> each.finding().gainBytes()).sum(),
                all.stream().mapToLong(each -> each.finding().due() ? 1 : 0).sum(),
                all.stream()
                        .mapToLong(each -> each.finding().dirtyMillis())
                        .max()
                        .orElse(0));
        all.removeIf(each -> !each.finding().due() || !mayTry(each.state()));
        all.sort(Comparator.comparing((Candidate each) -> !each.state().requested)
                .thenComparingDouble(each -> -each.finding().ratio()));
        Map<HostedPartition, CleaningRequests.Request> notDue = new HashMap<>(open);
        all.forEach(each -> notDue.remove(each.partition()));
        notDue.forEach(requests::end);
        for (Candidate each : all) {
            guarded(each.partition(), each.state(), () -> clean(each.partition(), each.state()));
            CleaningRequests.Request request = open.get(each.partition());
            if (request != null) {
                requests.end(each.partition(), request);
            }
        }
        failedJobCleanings
                .entrySet()
                .removeIf(entry ->
                        !leaderOf(entry.getKey(), entry.getValue(), () -> true).isWanted());
        for (HostedPartition partition : jobs.toClean()) {
            Led state = failedJobCleanings.computeIfAbsent(
                    partition, _ -> new Led(partition.reader().positions().leaderEpoch()));
            guarded(partition, state, () -> cleanAroundJobs(partition, state));
            jobs.toClean().remove(partition);
        }
    }

    /** Looks at every replica that has had a mark. A mirror's staging is trimmed soon, and must keep its offsets. */
    private void eraseKeys(Set<HostedPartition> requested) {
        Map<HostedPartition, Erasing> still = new HashMap<>();
        ClusterImage image = hosted.image();
        for (HostedPartition partition : hosted.all()) {
            if (image == null || !partition.reader().layout().erasures().exist()) {
                continue;
            }
            Topic topic = image.topic(partition.name().id().topic());
            long epoch = partition.reader().positions().leaderEpoch();
            Erasing known = erasing.get(partition);
            Erasing each = known != null && known.state().leaderEpoch == epoch
                    ? known
                    : new Erasing(
                            new Led(epoch),
                            new Eraser(partition, epoch, new ErasureSchedule(jobs.eraseAfter()), pacer));
            still.put(partition, each);
            if (mayTry(each.state()) && (topic == null || !topic.hidden())) {
                guarded(partition, each.state(), () -> erase(partition, each, requested.contains(partition)));
            }
        }
        erasing = still;
    }

    private void erase(HostedPartition partition, Erasing each, boolean requested) {
        long began = nanos.getAsLong();
        var rules = new CleaningRules(
                partition.config().compaction(), settings, time.earliestMillis(), time.latestAppendMillis());
        try {
            long removed = each.eraser()
                    .step(
                            () -> leaderOf(partition, each.state(), () -> true),
                            rules,
                            config(partition).cleanupPolicy().compacts(),
                            requested,
                            began);
            if (removed >= 0) {
                each.state().backoffMillis = 0;
                listener.cleaned(removed, 0, nanos.getAsLong() - began);
            }
        } catch (CleaningAborted aborted) {
            if (leaderOf(partition, each.state(), () -> true).isWanted()) {
                backOff(each.state());
                undoSpace.onCleaningWithoutRoom(isDiskTight(partition) ? 0 : aborted.missingBytes());
                LOG.warn(
                        "The records of erased keys stay in partition {} until a retry succeeds: {}.",
                        partition.name().text(),
                        aborted.getMessage());
            }
        }
    }

    private void cleanAroundJobs(HostedPartition partition, Led state) {
        TopicConfig config = config(partition);
        CleanedPartition leader =
                leaderOf(partition, state, () -> config.equals(config(partition)) && staysLocal(partition));
        if (partition.config().cleanupPolicy().compacts()
                || !mayTry(state)
                || !leader.isWanted()
                || !partition.reader().positions().epochCommitted()) {
            return;
        }
        try {
            jobs.clean(partition, config, leader, time, settings.partBytes());
            failedJobCleanings.remove(partition);
        } catch (CleaningAborted aborted) {
            backOff(state);
            LOG.warn(
                    "The expired records between the jobs of partition {} stay until a retry succeeds: {}.",
                    partition.name().text(),
                    aborted.getMessage());
        }
    }

    /** A log cannot have both a clean section and segments in the tier. */
    private boolean staysLocal(HostedPartition partition) {
        ClusterImage image = hosted.image();
        Topic topic = image == null ? null : image.topic(partition.name().id().topic());
        LogLayout layout = partition.shortener().storedLog().layout();
        return image != null
                && topic != null
                && !layout.hasTier()
                && (layout.hasWithheld() || !image.uploadsToTier(topic));
    }

    private CleanedPartition leaderOf(HostedPartition partition, Led state, BooleanSupplier permitted) {
        return new CleanedPartition(
                partition, state.leaderEpoch, permitted, pacer, disk, () -> isDiskTight(partition), time, listener);
    }

    private List<Candidate> look(Set<HostedPartition> requested) {
        Map<HostedPartition, Led> still = new HashMap<>();
        List<Candidate> all = new ArrayList<>();
        for (HostedPartition partition : hosted.all()) {
            if (!partition.config().cleanupPolicy().compacts()
                    || pacer.isStopped()
                    || hosted.isInTrash(partition.name().id())) {
                continue;
            }
            PartitionPositions positions = partition.reader().positions();
            if (positions.epochCommitted() && config(partition).cleanupPolicy().compacts()) {
                Led known = led.get(partition);
                boolean same = known != null && known.leaderEpoch == positions.leaderEpoch();
                Led state = known != null && same ? known : new Led(positions.leaderEpoch());
                state.requested = requested.contains(partition);
                still.put(partition, state);
                guarded(partition, state, () -> all.add(new Candidate(partition, state, find(partition, state))));
            }
        }
        led = still;
        return all;
    }

    private Backlog.Finding find(HostedPartition partition, Led state) {
        LogicalLog log = partition.shortener().storedLog();
        CleaningRules rules = rules(partition);
        boolean catchingUp = isCatchingUp(partition);
        Backlog.Finding own = state.backlog.look(log, rules, catchingUp, state.requested);
        Descendants calls = descendants;
        ClusterImage image = hosted.image();
        if (state.absorber == null && calls != null) {
            state.absorber = new Absorber(partition.name().id(), state.leaderEpoch, calls, pacer);
        }
        state.heirs = state.absorber == null || image == null ? null : state.absorber.look(image, log.layout());
        return state.heirs != null
                        && !catchingUp
                        && Backlog.isAbsorptionDue(
                                log, rules, own.copyBytes(), state.heirs.isCopied() && !state.requested)
                ? new Backlog.Finding(true, own.gainBytes(), own.ratio(), own.dirtyMillis(), own.copyBytes())
                : own;
    }

    private void clean(HostedPartition partition, Led state) {
        CleanedPartition leader = leaderOf(
                partition, state, () -> config(partition).cleanupPolicy().compacts());
        // The cleanings before this one may have taken long.
        Backlog.Finding finding = find(partition, state);
        if (!finding.due() || !leader.isWanted()) {
            return;
        }
        long began = nanos.getAsLong();
        try {
            CleaningRules rules = state.requested ? rules(partition).withLargerParts() : rules(partition);
            var cleaning = new Cleaning(leader, partition.name().seed(), rules, began, state.heirs);
            Cleaning.Result result = cleaning.run(finding.copyBytes());
            if (state.heirs != null) {
                state.heirs.store(cleaning.absorbed());
            }
            state.backoffMillis = 0;
            jobs.holds().cleaned(partition.name().id(), result);
            listener.cleaned(result.removedRecords(), result.unreadableBatches(), nanos.getAsLong() - began);
            warnOfUnreadable(partition, state, result.unreadableBatches());
        } catch (CleaningAborted aborted) {
            if (leader.isWanted()) {
                backOff(state);
                undoSpace.onCleaningWithoutRoom(isDiskTight(partition) ? 0 : aborted.missingBytes());
                LOG.warn(
                        "Partition {} was not compacted: {}. No data is lost, and compaction will be retried.",
                        partition.name().text(),
                        aborted.getMessage());
            }
        }
    }

    private static void warnOfUnreadable(HostedPartition partition, Led state, int batches) {
        if (batches > 0 && !state.toldOfUnreadable) {
            state.toldOfUnreadable = true;
            LOG.warn(
                    "Partition {} has {} batches that cannot be decoded. Compaction keeps them, and every tombstone"
                            + " after the first of them, until the log is trimmed past them.",
                    partition.name().text(),
                    batches);
        }
    }

    /** The trouble of one log keeps no other from being cleaned. */
    private void guarded(HostedPartition partition, Led state, Runnable task) {
        try {
            task.run();
        } catch (LogDamage damage) {
            backOff(state);
            partition.loop().post(turn -> partition.onDamage(turn, damage));
        } catch (StorageFault fault) {
            throw fault;
        } catch (RuntimeException bug) {
            backOff(state);
            LOG.error(
                    "Compaction of partition {} failed and will be retried.",
                    partition.name().text(),
                    bug);
        }
    }

    /** Each attempt may leave parts behind, so attempts that fail become rare. */
    private void backOff(Led state) {
        listener.cleaningFailed();
        state.failedMillis = pacer.nowMillis();
        state.backoffMillis = BACKOFF_MILLIS.after(state.backoffMillis);
    }

    private boolean mayTry(Led state) {
        return state.backoffMillis == 0 || pacer.nowMillis() - state.failedMillis >= state.backoffMillis;
    }

    /** New or stricter compaction waits until its undo entry has ended. */
    private TopicConfig config(HostedPartition partition) {
        return hosted.limits(partition).stored();
    }

    private CleaningRules rules(HostedPartition partition) {
        TopicConfig config = config(partition);
        return new CleaningRules(
                config.compaction(),
                settings,
                time.earliestMillis(),
                time.latestAppendMillis(),
                jobs.holds()
                        .tombstonesFrom(
                                partition.name().id(),
                                config,
                                partition.reader().sizeBytes()),
                jobs.holds().unreadFrom(partition.name().id(), config),
                Absorber.absorbedTo(hosted.image(), partition.name().id()));
    }

    private boolean isDiskTight(HostedPartition hostedPartition) {
        ClusterImage image = hosted.image();
        Partition partition =
                image == null ? null : image.partition(hostedPartition.name().id());
        return partition != null
                && hostedPartition
                        .shortener()
                        .isDiskTight(partition.holders().stream().map(Holder::broker));
    }

    /** Whether a replica on a live broker is not in the holder set. */
    private boolean isCatchingUp(HostedPartition hostedPartition) {
        ClusterImage image = hosted.image();
        Partition partition =
                image == null ? null : image.partition(hostedPartition.name().id());
        if (image == null || partition == null) {
            return false;
        }
        return partition.replicas().stream().anyMatch(replica -> {
            Broker broker = image.broker(replica);
            return broker != null
                    && broker.active()
                    && partition.holders().stream()
                            .noneMatch(holder -> holder.broker().equals(replica));
        });
    }
}
