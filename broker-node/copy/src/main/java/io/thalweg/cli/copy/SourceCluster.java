package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.Identity;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.Copying;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.client.api.copy.SourceRead;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cluster that a backup or a mirror reads. Thread-safe. */
public final class SourceCluster {

    private static final int MOST_ROUNDS = 100;

    /** Groups whose names begin so hold checkpoints, which mean nothing in another cluster. */
    public static final String CHECKPOINT_GROUPS = "thalweg-copy-";

    private static final Duration WAIT = Duration.ofSeconds(1);
    private static final int MOST_WAITS = 30;

    /** Two hours, which is twice the default of the longest transaction timeout. */
    private static final int MAX_TRANSACTION_WAITS = 7_200;

    private static final int WAITS_PER_NOTE = 60;
    private static final String OPEN_REMEDY =
            "find it with `thalweg transaction list`, and end it with `thalweg transaction abort`";

    private final ThalwegClient client;

    public SourceCluster(ThalwegClient client) {
        this.client = client;
    }

    public void requireLevel() {
        LevelCheck.require(client.admin(), "source");
    }

    /**
     * Fails if the cluster may hide chosen topics, or groups, from this user.
     *
     * @param copied the topics that the target has from earlier runs
     */
    public void requireVisible(TopicChoice choice, Set<String> copied, boolean withGroups) {
        Identity user = Workers.await(client.access().whoAmI());
        if (choice.onlyVisible() || user.superUser() || user.mode() != AccessMode.ENFORCE) {
            return;
        }
        List<String> listed = logs().topics().stream().map(TopicSummary::name).toList();
        // No topic is wanted, so only a hidden one counts.
        SourceVisibility.requireTopics(choice, copied, listed, name -> mayExist(name, _ -> false));
        if (withGroups) {
            SourceVisibility.requireGroups(group -> !isVisible(group));
        }
    }

    public Copying logs() {
        return client.copying();
    }

    /** The chosen topics; fails if one that was named is not there. */
    public List<TopicShape> topics(TopicChoice choice) {
        return topics(choice, Set.of());
    }

    /** @param copied topics that may be named although they have been deleted */
    public List<TopicShape> topics(TopicChoice choice, Set<String> copied) {
        List<String> names = logs().topics().stream().map(TopicSummary::name).toList();
        choice.requireIn(Stream.concat(names.stream(), copied.stream()).toList(), "the cluster resource");
        return describe(names.stream().filter(choice::has).toList());
    }

    /** Those of these topics that still exist. */
    public List<TopicShape> describe(List<String> names) {
        return Workers.map(names, this::find).stream().flatMap(Optional::stream).toList();
    }

    private Optional<TopicShape> find(String name) {
        try {
            TopicShape shape = TopicShape.of(Workers.await(client.admin().describeTopicWithDefaults(name)));
            return Optional.of(
                    shape.partitions() == 1
                            ? shape
                            : shape.withSplits(Workers.await(client.admin().listTopicSplits(name))));
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.TOPIC_NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Asks the metadata leader: a broker that does not know a topic may only be behind. */
    public boolean isDeleted(LogName log) {
        return !mayExist(log.partition().topic(), topic -> topic.id().equals(log.topicId()));
    }

    /** Whether a topic exists, or is hidden from this user. */
    public boolean mayExist(String name) {
        return mayExist(name, topic -> true);
    }

    private boolean mayExist(String name, Predicate<TopicShape> wanted) {
        try {
            return find(name).filter(wanted).isPresent();
        } catch (RejectedException e) {
            if (e.reason() != ErrorReason.FORBIDDEN) {
                throw e;
            }
            return true;
        }
    }

    /**
     * Takes a cut with whole transactions and the offsets of the groups.
     *
     * @param queues read before this call; null to leave out groups and queues
     */
    public Cut cut(Cut request, Collection<TopicShape> topics, @Nullable Map<String, QueueCopy> queues) {
        return withPositions(request, queues, logs().cut(TopicShape.ids(topics)).orElseThrow());
    }

    /** As {@link #cut}, but the cut lacks the logs of unavailable partitions. */
    public Cut partialCut(Cut request, Collection<TopicShape> topics, @Nullable Map<String, QueueCopy> queues) {
        return withPositions(
                request, queues, logs().partialCut(TopicShape.ids(topics)).orElseThrow());
    }

    private static Cut withPositions(Cut request, @Nullable Map<String, QueueCopy> queues, ClusterCut decided) {
        if (queues == null) {
            return request.with(ReaderPositions.NONE, decided);
        }
        var groups = new TreeMap<>(decided.positions());
        groups.keySet().removeIf(group -> group.startsWith(CHECKPOINT_GROUPS));
        return request.with(new ReaderPositions(groups, queues, GroupSettings.NONE), decided);
    }

    /** Warns if a mirror has written topics of the cut, because copied batches do not show their transactions. */
    public static void warnOfStandby(Cut cut, Consumer<String> notes) {
        if (cut.decided().positions().containsKey(CHECKPOINT_GROUPS + "mirror")) {
            notes.accept(
                    "the source is the target of a mirror, and is not promoted, so this copy can contain a part of a mirrored transaction");
        }
    }

    /** Whether these are exactly the chosen topics of a cut. A transaction may have written to a new partition. */
    public static boolean matches(Cut cut, Collection<TopicShape> topics, Predicate<String> chosen) {
        ClusterCut decided = cut.decided();
        Set<String> names = TopicShape.ids(topics).keySet();
        return decided.topics().keySet().stream().allMatch(name -> names.contains(name) || !chosen.test(name))
                && decided.logs()
                        .keySet()
                        .equals(topics.stream()
                                .flatMap(topic -> topic.logs().stream())
                                .collect(Collectors.toSet()));
    }

    /** Whether the user may describe a group or queue of this name. A cut omits the others. */
    public boolean isVisible(String group) {
        try {
            Workers.await(client.admin().describeGroup(group));
            return true;
        } catch (RejectedException e) {
            return e.reason() != ErrorReason.FORBIDDEN;
        }
    }

    /** The queues that have read these topics. Unless topics were named, also those that have not read any. */
    public Map<String, QueueCopy> queues(Collection<TopicShape> topics, TopicChoice choice) {
        return QueueCopy.select(
                StoredQueues.read(client.admin().queues()),
                TopicShape.ids(topics)::containsKey,
                choice.named().isEmpty());
    }

    /** Adds the complete progress of the queues. It must be read before the logs, like the offsets of groups. */
    public Map<String, QueueCopy> withStates(
            Map<String, QueueCopy> queues, Collection<TopicShape> topics, Consumer<String> notes) {
        return withStates(queues, topics, notes, state -> {});
    }

    /** @param onState receives each state, on any thread, and may end the export with an exception */
    public Map<String, QueueCopy> withStates(
            Map<String, QueueCopy> queues,
            Collection<TopicShape> topics,
            Consumer<String> notes,
            Consumer<QueueState> onState) {
        Map<String, UUID> ids = TopicShape.ids(topics);
        Map<String, QueueCopy> complete = new TreeMap<>();
        List<Runnable> exports = new ArrayList<>();
        queues.forEach((name, queue) -> {
            Map<TopicPartition, QueueState> states = new ConcurrentHashMap<>();
            complete.put(name, new QueueCopy(queue.settings(), queue.startOffsets(), states));
            for (TopicPartition partition : queue.startOffsets().keySet()) {
                var log = new LogName(partition, Objects.requireNonNull(ids.get(partition.topic())));
                exports.add(() ->
                        export(name, log, notes).ifPresent(onState.andThen(state -> states.put(partition, state))));
            }
        });
        Workers.each(exports, Runnable::run);
        return complete;
    }

    private Optional<QueueState> export(String queue, LogName log, Consumer<String> notes) {
        try {
            return Optional.of(logs().exportQueue(queue, log)).filter(state -> state.readPosition() >= 0);
        } catch (ThalwegException e) {
            CopyReport.rethrowOutage(e);
            notes.accept(QueueCopy.startOnly(queue, log.partition(), String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }

    /** As {@link TargetGroups.History#isNoNewer}. */
    public boolean isNoNewer(LogName log, long offset, long epoch) {
        try {
            return logs().read(log, offset, -1).stream().limit(1).anyMatch(batch -> batch.leaderEpoch() <= epoch);
        } catch (ThalwegException e) {
            CopyReport.rethrowOutage(e);
            return false;
        }
    }

    /**
     * Waits until everything that was acknowledged so far is readable, and returns the ends of the log; their {@code
     * offset} is the last stable offset. Transactions that are open at the call are awaited, because the offsets that
     * they commit may already be part of the copy.
     *
     * @param notes receives a message when a transaction keeps the copy waiting
     */
    public static ListedOffset acknowledged(StoredLogs logs, LogName log, Consumer<String> notes) {
        ListedOffset ends = replicated(logs, log);
        long wanted = ends.highWatermark();
        int waits = 0;
        while (ends.offset() < Math.min(wanted, ends.highWatermark())) {
            String open = "an open transaction in " + log + " at offset " + ends.offset();
            if (waits == MAX_TRANSACTION_WAITS) {
                throw new CommandFailure(ExitCode.UNREACHABLE, "TIMED_OUT", "gave up waiting for " + open, OPEN_REMEDY);
            }
            if (waits++ % WAITS_PER_NOTE == 1) {
                notes.accept("waiting for " + open + "; to stop waiting, " + OPEN_REMEDY);
            }
            logs.awaitCommit(log, ends.offset(), WAIT);
            ends = logs.ends(log);
        }
        return ends;
    }

    /**
     * As {@link StoredLogs#readSource}, and also detects a recovery at the first offset on disk, which brokers do
     * not validate. That takes a second read wherever the leader epoch changes.
     */
    public static SourceRead readSameHistory(
            StoredLogs logs, LogName log, long offset, long epochBefore, int maxBytes) {
        SourceRead read = logs.readSource(log, offset, epochBefore, maxBytes);
        if (epochBefore < 0
                || read.batches().isEmpty()
                || read.batches().get(0).batch().leaderEpoch() == epochBefore) {
            return read;
        }
        // A gap that continues beyond the offset can span several epochs.
        boolean replaced = readBefore(logs, log, offset).stream()
                .filter(batch -> batch.offset() < offset && (!batch.control() || batch.nextOffset() == offset))
                .anyMatch(batch -> batch.leaderEpoch() > epochBefore);
        if (replaced) {
            throw ThalwegException.of(
                    ErrorReason.OFFSET_OUT_OF_RANGE,
                    "a recovery has replaced the records of " + log + " below offset " + offset);
        }
        return read;
    }

    /** Returns nothing at the log start. Only there does it need the metadata quorum. */
    private static List<StoredBatch> readBefore(StoredLogs logs, LogName log, long offset) {
        try {
            return logs.read(log, offset - 1, -1);
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.OFFSET_OUT_OF_RANGE
                    || offset > logs.ends(log).logStart()) {
                throw e;
            }
            return List.of();
        }
    }

    /** Ends with a high watermark above all that was acknowledged so far, also by the leader alone. */
    private static ListedOffset replicated(StoredLogs logs, LogName log) {
        ListedOffset ends = logs.ends(log);
        long written = ends.logEnd();
        int fruitless = 0;
        while (ends.highWatermark() < Math.min(written, ends.logEnd())) {
            if (fruitless == MOST_WAITS) {
                throw ThalwegException.of(
                        ErrorReason.NOT_ENOUGH_REPLICAS, log + " has not committed its latest records");
            }
            long before = ends.highWatermark();
            logs.awaitCommit(log, before, WAIT);
            ends = logs.ends(log);
            fruitless = ends.highWatermark() > before ? 0 : fruitless + 1;
        }
        return ends;
    }

    /**
     * A record that compaction has removed may have its successor beyond the end that a copy began with. So a copy goes
     * on to the new end until it has read a stretch of which nothing was removed. This bounds those rounds.
     */
    public static void requireAheadOfCompaction(LogName log, int rounds) {
        if (rounds == MOST_ROUNDS) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "RECORDS_EXPIRED",
                    log + " is compacted faster than it is copied",
                    "increase its min.compaction.lag.ms, or skip the topic with --exclude");
        }
    }

    /** Needs no permission. */
    public AccessMode accessMode() {
        return Workers.await(client.access().whoAmI()).mode();
    }

    /** @param otherwise how to do without */
    public ExportedAccess access(String otherwise) {
        try {
            return logs().exportAccess();
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.FORBIDDEN && e.reason() != ErrorReason.UNAUTHENTICATED) {
                throw e;
            }
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    e.reason().name(),
                    "cannot read users and ACLs: " + e.getMessage(),
                    "authenticate as a super user with a password or" + " certificate, or with the admin secret; or "
                            + otherwise);
        }
    }

    /** Like queues, groups that have read no copied topic are included unless the topics were named. */
    public GroupSettings groupSettings(Set<String> readers, TopicChoice choice) {
        GroupSettings all = GroupSettings.read(client.admin());
        return choice.named().isEmpty() ? all : all.only(readers);
    }
}
