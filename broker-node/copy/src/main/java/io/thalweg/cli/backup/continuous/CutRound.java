package io.thalweg.cli.backup.continuous;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.rpc.access.AccessExport;
import io.thalweg.broker.rpc.cluster.ImageAnswers;
import io.thalweg.cli.backup.CutCoverage;
import io.thalweg.cli.backup.CutId;
import io.thalweg.cli.backup.Manifest;
import io.thalweg.cli.backup.StoredCut;
import io.thalweg.cli.copy.CopyLane;
import io.thalweg.cli.copy.CopySource;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.schedule.StepResult;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Topic;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Brings the content up to one cut of all topics that are not excluded. Runs once. */
final class CutRound implements CopySource {
    private static final int MAX_OUTDATED_CUTS = 20;

    /** About ten seconds. */
    private static final int MAX_EMPTY_READS = 50;

    /** A longer copy continues with a new cut, whose roots cover what the leaders have uploaded meanwhile. */
    private static final long MAX_COPY_MILLIS = 300_000;

    /** Reading the queues is expensive, so a quick retry uses them again. */
    private static final long MAX_QUEUE_AGE_MILLIS = 10_000;

    private static final long IMAGE_INTERVAL_MILLIS = 1_000;

    /** Each failed read may have taken the request timeout, so the leader's other logs are not tried. */
    private static final int MAX_TIMEOUTS_PER_LEADER = 3;

    private record Failure(TailCopy tail, RuntimeException cause) {}

    private final BackedUpCluster cluster;
    private final BackupHost host;
    private final CutContent content;
    private ClusterImage before;
    private ClusterImage after;
    private List<TopicShape> topics = List.of();
    private List<Lane> lanes = List.of();
    private Map<String, QueueCopy> queues = Map.of();
    private Map<String, UUID> queueTopics = Map.of();
    private long queuesMillis;
    private boolean hasQueues;
    private long coveredMillis;
    private long requestedMillis;
    private final AtomicLong imageMillis = new AtomicLong();
    private volatile ClusterImage recent;
    private int attempts;
    private volatile String outdatedBy = "";
    private HeldLogs held;

    /** The logs that this round has given up, and why. */
    private final Map<LogName, String> givenUp = new ConcurrentHashMap<>();

    private final Map<LogName, Integer> outdatedCuts = new ConcurrentHashMap<>();
    private final Map<Optional<BrokerId>, Integer> timeouts = new ConcurrentHashMap<>();

    /** Lanes do not throw, so that none is still running when the round has failed. */
    private volatile @Nullable Failure failure;

    CutRound(BackedUpCluster cluster, BackupHost host, CutContent content, ClusterImage image) {
        this.cluster = cluster;
        this.host = host;
        this.content = content;
        this.before = image;
        this.recent = image;
        this.after = image;
        this.held = new HeldLogs(content, image, List.of(), Set.of());
    }

    private final class Lane implements CopyLane {
        private final TailCopy tail;
        private int emptyReads;

        Lane(TailCopy tail) {
            this.tail = tail;
        }

        @Override
        public StepResult copy(Cut cut) {
            if (failure != null || isOverdue()) {
                return StepResult.OUTDATED;
            }
            if (timeouts.getOrDefault(leader(), 0) >= MAX_TIMEOUTS_PER_LEADER) {
                return giveUp(tail.subject() + "the reads from its leader time out");
            }
            try {
                tail.skipUploads(recentImage(), cut.decided());
                StepResult result = tail.isComplete() ? StepResult.DONE : tail.copy(cut);
                emptyReads = result == StepResult.IDLE ? emptyReads + 1 : 0;
                if (emptyReads == MAX_EMPTY_READS) {
                    throw ThalwegException.of(
                            ErrorReason.TIMED_OUT,
                            "the transaction at offset " + tail.log().end()
                                    + " has no marker; see `thalweg transaction list`");
                }
                if (result == StepResult.OUTDATED) {
                    outdatedBy = tail.subject()
                            + "records are deleted or compacted before the backup has read them; increase the topic's retention or min.compaction.lag.ms";
                    if (outdatedCuts.merge(tail.name(), 1, Integer::sum) >= MAX_OUTDATED_CUTS / 4 && mayGiveUp()) {
                        return giveUp(outdatedBy);
                    }
                }
                return result;
            } catch (ThalwegException e) {
                if (mayGiveUp()) {
                    timeouts.merge(leader(), e instanceof RetriableException ? 1 : 0, Integer::sum);
                    return giveUp(tail.subject() + e.getMessage());
                }
                failure = new Failure(
                        tail, ThalwegException.of(e.reason(), tail.subject() + e.getMessage(), e.details(), e));
            } catch (RuntimeException e) {
                failure = new Failure(tail, e);
            }
            return StepResult.OUTDATED;
        }

        private Optional<BrokerId> leader() {
            return Optional.ofNullable(requireNonNull(tail.partitionIn(before)).leader());
        }

        private boolean mayGiveUp() {
            return content.failsAgain(tail.name());
        }

        private StepResult giveUp(String cause) {
            givenUp.put(tail.name(), cause);
            held.add(tail.name(), cause);
            return StepResult.DONE;
        }
    }

    private ClusterImage recentImage() {
        long now = host.monotonicMillis();
        long last = imageMillis.get();
        if (now - last >= IMAGE_INTERVAL_MILLIS && imageMillis.compareAndSet(last, now)) {
            recent = host.image();
        }
        return recent;
    }

    private boolean isOverdue() {
        return host.monotonicMillis() - requestedMillis > MAX_COPY_MILLIS;
    }

    @Override
    public void open() {
        readQueues();
    }

    private void readQueues() {
        coveredMillis = host.wallMillis();
        hasQueues = false;
        if (HeldLogs.unavailableCoordinator(before).isPresent()) {
            return;
        }
        List<TopicShape> known = shapes(before);
        var bytes = new AtomicLong();
        queues = cluster.queues(
                known,
                state -> content.requireRoomForPositions(bytes.addAndGet(CutContent.heapBytes(state.encoded()))));
        queueTopics = TopicShape.ids(known);
        queuesMillis = host.monotonicMillis();
        hasQueues = true;
    }

    /** Nothing reads a cut before it is stored, so {@link #cover} is early enough. */
    @Override
    public void copySchemas() {}

    @Override
    public Map<String, QueueCopy> queuesToHold() {
        return Map.of();
    }

    @Override
    public Optional<Cut> take(Cut request) {
        before = host.image();
        Failure failed = failure;
        if (failed != null && failed.tail().partitionIn(before) != null) {
            throw failed.cause();
        }
        if (!isOverdue() && attempts++ == MAX_OUTDATED_CUTS) {
            throw ThalwegException.of(ErrorReason.TIMED_OUT, outdatedBy);
        }
        failure = null;
        outdatedBy = "topics are created or changed faster than the backup can take a cut";
        if (!hasQueues || host.monotonicMillis() - queuesMillis > MAX_QUEUE_AGE_MILLIS) {
            readQueues();
            before = host.image();
        }
        requestedMillis = host.monotonicMillis();
        imageMillis.set(requestedMillis);
        recent = before;
        topics = shapes(before);
        Map<String, UUID> ids = TopicShape.ids(topics);
        Cut cut = cut(
                request, QueueCopy.select(queues, name -> Objects.equals(ids.get(name), queueTopics.get(name)), true));
        ClusterCut decided = cut.decided();
        Set<LogName> logs =
                topics.stream().flatMap(topic -> topic.logs().stream()).collect(Collectors.toSet());
        if (!decided.topics().equals(visibleTopics())
                || (!hasQueues && HeldLogs.unavailableCoordinator(before).isEmpty())
                || !logs.containsAll(decided.logs().keySet())) {
            return Optional.empty();
        }
        content.tails().removeIf(tail -> !logs.contains(tail.name()));
        begin(decided);
        content.planBlocks();
        content.requireRoom(cut.positions());
        Map<LogName, Instant> wasBehind = lastCoverage().behind();
        lanes = content.tails().stream()
                .filter(tail -> !tail.isHeld() && !tail.isComplete())
                .sorted(Comparator.comparing((TailCopy tail) -> wasBehind.containsKey(tail.name()))
                        .thenComparing(tail -> !tail.isUrgent()))
                .map(Lane::new)
                .toList();
        return Optional.of(cut);
    }

    private CutCoverage lastCoverage() {
        StoredCut last = content.last();
        return last == null ? CutCoverage.COMPLETE : last.coverage();
    }

    /** The client retries a complete cut until its timeout, so an election does not make a cut partial. */
    private Cut cut(Cut request, Map<String, QueueCopy> selected) {
        if (HeldLogs.unavailableCoordinator(before).isPresent()) {
            return cluster.cutOfLogs(request, topics);
        }
        if (!lastCoverage().isPartial()) {
            try {
                return cluster.cut(request, topics, selected);
            } catch (RetriableException unavailable) {
                // The image also shows the broker that the writer does not hang.
                recent = host.image();
            }
        }
        return cluster.partialCut(request, topics, selected);
    }

    private Map<String, UUID> visibleTopics() {
        return before.topics().stream()
                .filter(topic -> !topic.hidden())
                .collect(Collectors.toMap(Topic::name, topic -> topic.id().value()));
    }

    private void begin(ClusterCut decided) {
        held = new HeldLogs(content, before, topics, decided.plainTopics());
        for (TopicShape topic : topics) {
            for (LogName log : topic.logs()) {
                String cause = decided.logs().containsKey(log)
                        ? givenUp.get(log)
                        : content.tail(log).subject() + "it has no leader, or cannot commit its records";
                if (cause != null) {
                    held.add(log, cause);
                }
            }
        }
        held.apply();
        topics.forEach(topic -> topic.logs().stream()
                .filter(log -> !held.contains(log))
                .forEach(log -> content.tail(log).begin(before, topic, decided, requestedMillis)));
    }

    private static List<TopicShape> shapes(ClusterImage image) {
        return image.topics().stream()
                .filter(topic -> !topic.hidden() && topic.config().backedUp())
                .map(topic -> shape(image, topic))
                .toList();
    }

    private static TopicShape shape(ClusterImage image, Topic topic) {
        int replicas = topic.partitions().stream()
                .mapToInt(uid -> requireNonNull(image.partition(uid)).goal().size())
                .min()
                .orElse(1);
        Map<String, String> config = new HashMap<>(ImageAnswers.settingsToCopy(topic));
        config.keySet().removeIf(TopicShape::isThrottle);
        return new TopicShape(
                        topic.name(), topic.id().value(), topic.partitions().size(), replicas, config)
                .withSplitsOf(topic.growth());
    }

    @Override
    public Collection<? extends CopyLane> lanes() {
        return lanes;
    }

    @Override
    public Cut cover(Cut cut) {
        after = host.image();
        content.copySchemas(after);
        held.apply();
        return cut.with(held.positions(cut.positions()), cut.transactions());
    }

    int maxBatchBytes() {
        return before.topics().stream()
                .filter(topic -> !topic.hidden())
                .mapToInt(topic -> topic.config().maxMessageBytes())
                .reduce(1, Math::max);
    }

    /** Whether the covered cut may be stored. */
    boolean confirm() {
        return content.tails().stream().allMatch(tail -> tail.isHeld() || tail.confirm(after));
    }

    HeldLogs held() {
        return held;
    }

    /** The image from before the cut, with the tier roots that the tails continue. */
    ClusterImage roots() {
        var edit = new ImageEdit(before, before.index() + 1);
        boolean changed = false;
        for (TailCopy tail : content.tails()) {
            Partition present = requireNonNull(tail.partitionIn(before));
            Partition stored = tail.stored(present);
            if (!stored.equals(present)) {
                edit.put(stored);
                changed = true;
            }
        }
        return changed ? edit.image() : before;
    }

    /** The cut has everything that was acknowledged before this wall clock time, also by queues. */
    long coveredMillis() {
        return coveredMillis;
    }

    /** The compacted topics, and those of which retention may keep only the scheduled jobs. */
    Set<String> cleanableTopics() {
        return Stream.concat(
                        topics.stream().filter(TopicShape::isCompacted).map(TopicShape::name),
                        queues.values().stream()
                                .filter(QueueCopy::isScheduled)
                                .flatMap(queue -> queue.startOffsets().keySet().stream())
                                .map(TopicPartition::topic))
                .collect(Collectors.toSet());
    }

    Manifest manifest(CutId id, Cut cut) {
        return new Manifest(
                id.toString(),
                before.clusterId().toString(),
                id.time(),
                topics.stream()
                        .map(topic -> new Manifest.Topic(
                                topic,
                                topic.logs().stream()
                                        .map(log -> content.tail(log).log())
                                        .toList()))
                        .toList(),
                cut.positions().groups(),
                cut.positions().queues(),
                new ExportedAccess(
                        AccessMode.valueOf(after.access().mode().name()),
                        Base64.getEncoder().encodeToString(AccessExport.entries(after.access()))),
                new GroupSettings(after.groupSettings()),
                List.of(),
                after.topicDefaults());
    }
}
