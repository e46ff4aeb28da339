package io.thalweg.cli.backup.continuous;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.backup.CutCoverage;
import io.thalweg.cli.backup.CutId;
import io.thalweg.cli.backup.StoredCut;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.TopicNames;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The logs that one cut takes over from the last, because they cannot be read. Unless they are all in topics
 * without transactions, any newer transaction may have written to one, or depend on one that has. The cut then also
 * holds all topics with transactions, and all offsets and queues, and gains only records outside transactions. It does
 * the same while a coordinator partition is unavailable.
 *
 * <p>{@link #add} is for any thread, and the other methods are for one.
 */
final class HeldLogs {
    private final CutContent content;
    private final ClusterImage image;
    private final List<TopicShape> topics;
    private final Set<UUID> plainTopics;
    private final Optional<Integer> unavailableCoordinator;
    private final @Nullable StoredCut last;

    /** Each cause begins with {@link TailCopy#subject}. */
    private final Map<LogName, String> unreadable = new ConcurrentHashMap<>();

    private final Map<LogName, Instant> behind = new HashMap<>();
    private Set<UUID> transactional = Set.of();
    private boolean holdsTransactions;

    /** @param plainTopics as in the cut */
    HeldLogs(CutContent content, ClusterImage image, List<TopicShape> topics, Set<UUID> plainTopics) {
        this.plainTopics = plainTopics;
        this.unavailableCoordinator = unavailableCoordinator(image);
        this.content = content;
        this.image = image;
        this.topics = topics;
        this.last = content.last();
    }

    /** The index of a coordinator partition that cannot commit. */
    static Optional<Integer> unavailableCoordinator(ClusterImage image) {
        return Stream.ofNullable(image.topic(TopicNames.COORDINATOR))
                .flatMap(topic -> topic.partitions().stream())
                .map(uid -> requireNonNull(image.partition(uid)))
                .filter(shard -> shard.leader() == null || image.inSync(shard).size() < image.minInsyncReplicas(shard))
                .map(shard -> shard.id().index())
                .findFirst();
    }

    void add(LogName log, String cause) {
        unreadable.put(log, cause);
    }

    /** Resets the held logs to the last cut. Call it before the logs are read, and again afterwards. */
    void apply() {
        Set<UUID> seen = content.transactionalTopics(_ -> false);
        holdsTransactions = unavailableCoordinator.isPresent()
                || unreadable.keySet().stream()
                        .map(LogName::topicId)
                        .anyMatch(topic -> seen.contains(topic) || !plainTopics.contains(topic));
        transactional = holdsTransactions ? content.transactionalTopics(topic -> !plainTopics.contains(topic)) : seen;
        for (TopicShape topic : topics) {
            boolean held = holdsTransactions && transactional.contains(topic.id());
            for (LogName log : topic.logs()) {
                if (held || unreadable.containsKey(log)) {
                    behind.put(log, timeOf(content.hold(log, image, held)));
                }
            }
        }
    }

    boolean contains(LogName log) {
        return behind.containsKey(log);
    }

    private Instant timeOf(TailCopy tail) {
        if (last == null) {
            return Instant.EPOCH;
        }
        Instant time = last.manifest().began();
        if (last.tails().containsKey(tail.name())) {
            return last.coverage().behind().getOrDefault(tail.name(), time);
        }
        // Either the log is newer than the last cut, or its topic was excluded.
        return tail.partitionIn(last.catalog().image()) == null ? time : Instant.EPOCH;
    }

    /** The tier must keep the last cut's image if a held log needs a segment that the present one has dropped. */
    long imageIndex() {
        boolean dropped =
                behind.keySet().stream().anyMatch(log -> content.tail(log).needsSegmentsBefore(image));
        return dropped && last != null
                ? CutId.parse(last.manifest().id()).orElseThrow().imageIndex()
                : image.index();
    }

    CutCoverage coverage(List<CutCoverage.Retained> retained) {
        Instant positions = last == null
                ? Instant.EPOCH
                : Optional.ofNullable(last.coverage().positions())
                        .orElse(last.manifest().began());
        return new CutCoverage(Map.copyOf(behind), holdsTransactions ? positions : null, transactional, retained);
    }

    /** Returns the positions that match the held logs. */
    ReaderPositions positions(ReaderPositions current) {
        if (behind.isEmpty() && !holdsTransactions) {
            return current;
        }
        ReaderPositions earlier = earlierPositions();
        ReaderPositions chosen = holdsTransactions ? earlier : current;
        Map<TopicPartition, Long> ends = behind.keySet().stream()
                .collect(Collectors.toMap(
                        LogName::partition, log -> content.tail(log).log().end()));
        Map<String, Map<TopicPartition, CommittedOffset>> groups = new TreeMap<>();
        chosen.groups().forEach((group, offsets) -> {
            Map<TopicPartition, CommittedOffset> limited = new HashMap<>(offsets);
            limited.replaceAll((partition, at) -> {
                long end = ends.getOrDefault(partition, Long.MAX_VALUE);
                return at.offset() > end ? new CommittedOffset(end, -1, at.metadata()) : at;
            });
            groups.put(group, limited);
        });
        Map<String, QueueCopy> queues = new TreeMap<>(chosen.queues());
        queues.replaceAll((name, queue) -> limit(queue, earlier.queues().get(name), ends));
        return new ReaderPositions(groups, queues, current.settings());
    }

    /** Without those in topics that were deleted or excluded since. */
    private ReaderPositions earlierPositions() {
        if (last == null) {
            return ReaderPositions.NONE;
        }
        Map<String, UUID> ids = TopicShape.ids(topics);
        Set<String> kept = last.manifest().topics().stream()
                .filter(topic -> topic.shape().id().equals(ids.get(topic.shape().name())))
                .map(topic -> topic.shape().name())
                .collect(Collectors.toSet());
        return new ReaderPositions(
                        last.manifest().groups(),
                        last.manifest().queues(),
                        last.manifest().groupSettings())
                .only(kept::contains);
    }

    /** A queue's present state may describe records beyond a held log. */
    private static QueueCopy limit(QueueCopy queue, @Nullable QueueCopy earlier, Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Long> starts = new HashMap<>(queue.startOffsets());
        Map<TopicPartition, QueueState> states = new HashMap<>(queue.states());
        for (TopicPartition partition : queue.startOffsets().keySet()) {
            Long end = ends.get(partition);
            if (end != null) {
                starts.merge(partition, end, Math::min);
                states.remove(partition);
                if (earlier != null && earlier.states().containsKey(partition)) {
                    starts.put(partition, requireNonNull(earlier.startOffsets().get(partition)));
                    states.put(partition, earlier.states().get(partition));
                }
            }
        }
        return new QueueCopy(queue.settings(), starts, states);
    }

    /** For the cluster's health; empty if nothing is held. */
    Optional<String> summary() {
        return summaryOfLogs()
                .or(() -> unavailableCoordinator.map(index -> "all transactions, offsets and queues are behind, because"
                        + " coordinator partition " + index + " has no leader, or cannot commit its records"));
    }

    private Optional<String> summaryOfLogs() {
        Comparator<LogName> urgency = Comparator.comparing((LogName log) -> !transactional.contains(log.topicId()))
                .thenComparing(log -> requireNonNull(behind.get(log)))
                .thenComparing(LogName::toString);
        return unreadable.keySet().stream()
                .min(urgency)
                .map(log -> behind.size() + " of " + content.tails().size() + " partitions are behind"
                        + (holdsTransactions ? ", and so are all transactions, offsets and queues" : "")
                        + "; `thalweg backup list` names them. "
                        + (imageIndex() < image.index() ? "Deletions in the bucket wait for them. " : "")
                        + "The backup of one "
                        + CutCoverage.lacks(requireNonNull(behind.get(log))) + ": " + unreadable.get(log));
    }
}
