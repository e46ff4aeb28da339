package io.thalweg.cli.mirror.staging;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.CopyFailures;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.mirror.standby.MirrorFence;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.LogName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Commits the cuts of one mirror. A cut replaces another only if it contains that one, so whatever any mirror has
 * published is part of the stored cut. No clock decides this: a cut contains the cuts that were stored before it was
 * requested. A topic that a cut lacks keeps its previous cut, for as long as the target has its copy. For one thread at
 * a time.
 */
public final class CutLedger {
    private final CutRegister register;
    private final HiddenTopics topics;
    private final Map<TopicPartition, TargetLog> logs;
    private final Predicate<String> selected;
    private final long runId;

    private final CopyReport report;

    /** The stored cuts when the present cut was requested. */
    private List<StoredCut> before = List.of();

    /** The ids of the stored cuts that the present cut is known to contain. */
    private final Set<UUID> contained = new HashSet<>();

    /** The copies whose topics are gone, and whose staging has yet to be deleted. */
    private final Set<UUID> abandoned = new HashSet<>();

    /** Two mirrors that kept announcing would keep each other from committing. */
    private boolean contested;

    /**
     * @param logs by the partition of the source
     * @param selected whether the mirror would copy a topic of this name, if the source had one
     * @param report has the topics of the source that the mirror has given up on
     * @param runId a random number
     */
    public CutLedger(
            CutRegister register,
            HiddenTopics topics,
            Map<TopicPartition, TargetLog> logs,
            Predicate<String> selected,
            CopyReport report,
            long runId) {
        this.report = report;
        this.register = register;
        this.topics = topics;
        this.logs = logs;
        this.selected = selected;
        this.runId = runId;
    }

    /** Takes a cut. If its topics have no complete cut to protect, it is announced, and then needs no staging. */
    public Optional<Cut> begin(Supplier<Optional<Cut>> take) {
        before = register.known().cuts();
        contained.clear();
        before.forEach(cut -> contained.add(cut.id()));
        return take.get().flatMap(cut -> {
            Set<LogName> names = logs.values().stream().map(TargetLog::name).collect(Collectors.toSet());
            boolean hasCut = before.stream()
                    .filter(stored -> stored.state() != StoredCut.State.ANNOUNCED)
                    .flatMap(stored -> stored.logs().stream())
                    .anyMatch(log -> names.contains(log.name()));
            if (hasCut || contested || names.isEmpty()) {
                return Optional.of(cut);
            }
            List<StoredCut.Log> all = logs.values().stream()
                    .map(log -> new StoredCut.Log(log.name(), LogCut.upTo(0), log.checkpoint()))
                    .toList();
            var announcement = new StoredCut(
                    new UUID(runId, -cut.number()),
                    StoredCut.State.ANNOUNCED,
                    cut.requestedMillis(),
                    false,
                    all,
                    ReaderPositions.NONE);
            contained.add(announcement.id());
            return store(announcement, other -> false) ? Optional.of(cut.withoutStaging()) : Optional.empty();
        });
    }

    /** Whether a cut has no topic although the target has some, as after the loss of the source's data. */
    public boolean isEmptied(Cut cut) {
        return cut.logs().isEmpty()
                && before.stream().flatMap(stored -> stored.topics().stream()).anyMatch(selected);
    }

    /**
     * Stores a cut, unless it {@link #isEmptied}. Can be repeated.
     *
     * @param replacing receives the positions that the cut is about to replace
     * @return false if the cut has lost a log, or if another mirror has stored a cut that this one may not contain
     */
    public boolean commit(Cut cut, Consumer<ReaderPositions> replacing) {
        List<StoredCut.Log> contents = new ArrayList<>();
        Map<LogName, Long> stable = new HashMap<>();
        ClusterCut decided = cut.transactions();
        cut.logs().forEach((source, content) -> {
            TargetLog log = logs.get(source.partition());
            if (log != null && log.sourceTopicId().equals(source.topicId())) {
                contents.add(new StoredCut.Log(log.name(), content, log.checkpoint()));
                stable.put(
                        log.name(),
                        decided == null
                                ? content.end()
                                : requireNonNull(decided.logs().get(source)).stable());
            }
        });
        // A topic has vanished while it was copied. The others may be about to, and have parts of its transactions.
        if (decided != null && contents.size() < decided.logs().size()) {
            return false;
        }
        if (cut.logs().isEmpty()) {
            report.requireSameHistory(topic -> true);
        }
        if (isEmptied(cut)) {
            return true;
        }
        List<StoredCut> replaced = before.stream()
                .map(earlier -> earlier.only(log -> stable.containsKey(log.name())))
                .filter(earlier -> !earlier.logs().isEmpty())
                .toList();
        if (decided != null) {
            replaced.forEach(earlier ->
                    earlier.logs().forEach(log -> report.tryTopic(log.topic(), () -> requireContained(log, decided))));
        }
        if (contents.stream().anyMatch(log -> report.isIncomplete(log.topic()))) {
            return false;
        }
        before.forEach(earlier -> requireConfinedLoss(earlier, cut, stable.keySet()));
        replaced.forEach(earlier -> replacing.accept(earlier.positions()));
        var stored = new StoredCut(
                idOf(cut),
                StoredCut.State.COMMITTED,
                cut.requestedMillis(),
                decided != null,
                contents,
                cut.positions().without(foreignQueues(cut)));
        // This lets a last run finish beside a continuous mirror, once the producers have stopped.
        return store(
                stored,
                other -> other.state() != StoredCut.State.ANNOUNCED
                        && other.logs().stream()
                                .filter(log -> selected.test(log.topic()))
                                .allMatch(log -> log.content().end() <= stable.getOrDefault(log.name(), -1L)));
    }

    /**
     * A topic that has lost copied records stays behind only if that costs the earlier cut nothing. Otherwise the
     * source may have gone back as a whole, or the loss concerns transactions of other topics.
     */
    private void requireConfinedLoss(StoredCut earlier, Cut cut, Set<LogName> advancing) {
        StoredCut replaced = earlier.only(log -> advancing.contains(log.name()));
        StoredCut rest = earlier.only(log -> !advancing.contains(log.name()));
        Set<String> behind = rest.topics();
        if (!replaced.logs().isEmpty()) {
            report.requireSameHistory(topic ->
                    behind.contains(topic) && (cut.positions().takesBack(replaced.positions()) || hasStaging(rest)));
        }
    }

    /** A log ends below an earlier cut only if the source has gone back to an older state. */
    private void requireContained(StoredCut.Log earlier, ClusterCut decided) {
        TopicPartition partition = earlier.name().partition();
        var source = new LogName(partition, requireNonNull(logs.get(partition)).sourceTopicId());
        if (requireNonNull(decided.logs().get(source)).end() < earlier.content().end()) {
            throw CopyFailures.otherHistory(source);
        }
    }

    /**
     * Returns the unused queues of a cut whose names have progress in the cut of a vanished source. A worker creates
     * such a queue in an empty cluster, and its default settings must not replace the stored ones.
     */
    Set<String> foreignQueues(Cut cut) {
        Set<String> names = new HashSet<>();
        before.stream()
                .filter(stored ->
                        !stored.isRetired() && stored.topics().stream().noneMatch(this::isCopied))
                .forEach(stored ->
                        names.addAll(QueueCopy.select(stored.positions().queues(), selected, false)
                                .keySet()));
        names.retainAll(cut.positions().queues().keySet());
        names.removeAll(
                QueueCopy.select(cut.positions().queues(), topic -> true, false).keySet());
        return names;
    }

    private boolean isCopied(String topic) {
        return logs.containsKey(new TopicPartition(topic, 0));
    }

    Set<String> storedTopics() {
        return register.known().cuts().stream()
                .flatMap(cut -> cut.topics().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the topics of all mirrors, except those whose move is complete. */
    Set<String> followedTopics() {
        return register.known().cuts().stream()
                .filter(cut -> cut.state() != StoredCut.State.APPLIED)
                .flatMap(cut -> cut.topics().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the topics whose first copy some mirror had not completed at the last commit. */
    public List<String> announced() {
        return register.known().cuts().stream()
                .filter(cut -> cut.state() == StoredCut.State.ANNOUNCED)
                .flatMap(cut -> cut.topics().stream())
                .toList();
    }

    /** Records that a promotion has nothing left to do for this cut, nor for the topics that were deleted before it. */
    public void applied(Cut cut) {
        register.update(state -> new StandbyState(
                state.sealed(),
                state.cuts().stream()
                        .map(each -> each.id().equals(idOf(cut)) ? each.applied() : each)
                        .map(each -> each.isRetired() && !state.sealed()
                                ? each.only(log -> !selected.test(log.topic()))
                                : each)
                        .filter(each -> !each.isRetired() || !each.logs().isEmpty())
                        .toList()));
    }

    /**
     * Drops the cuts of topics that stayed behind, and whose copies have been deleted.
     *
     * @param existing returns the ids of those of some topics that the target has
     */
    public void forgetDeleted(Function<Set<String>, Set<UUID>> existing) {
        Map<UUID, String> gone = new HashMap<>();
        register.known().cuts().stream()
                .flatMap(cut -> cut.logs().stream())
                .filter(log -> selected.test(log.topic()) && !isCopied(log.topic()))
                .forEach(log -> gone.put(log.name().topicId(), log.topic()));
        if (!gone.isEmpty()) {
            gone.keySet().removeAll(existing.apply(Set.copyOf(gone.values())));
        }
        if (!gone.isEmpty()) {
            register.update(state -> state.sealed()
                    ? state
                    : new StandbyState(
                            false,
                            state.cuts().stream()
                                    .map(cut -> cut.only(
                                            log -> !gone.containsKey(log.name().topicId())))
                                    .filter(cut -> !cut.logs().isEmpty())
                                    .toList()));
            abandoned.addAll(gone.keySet());
        }
    }

    /** Deletes earlier cuts, and the staging of deleted topics. */
    public void collectGarbage() {
        register.trim();
        logs.values().forEach(log -> abandoned.remove(log.name().topicId()));
        abandoned.forEach(id -> topics.delete(StagedLog.topicOf(id)));
        abandoned.clear();
    }

    private UUID idOf(Cut cut) {
        return new UUID(runId, cut.number());
    }

    private boolean store(StoredCut cut, Predicate<StoredCut> contains) {
        Set<UUID> dropped = topicIds(register.known());
        StandbyState result = register.update(state -> {
            if (state.sealed()) {
                throw MirrorFence.promoted();
            }
            return has(state, cut) ? state : replace(state, cut, contains);
        });
        dropped.removeAll(topicIds(result));
        abandoned.addAll(dropped);
        contested |= !has(result, cut);
        return has(result, cut);
    }

    private StandbyState replace(StandbyState state, StoredCut cut, Predicate<StoredCut> contains) {
        Set<String> names = cut.topics();
        List<StoredCut> cuts = new ArrayList<>();
        for (StoredCut other : state.cuts()) {
            boolean announcedHere =
                    other.state() == StoredCut.State.ANNOUNCED && other.id().getMostSignificantBits() == runId;
            if (!announcedHere && Collections.disjoint(names, other.topics())) {
                cuts.add(other);
            } else if (contained.contains(other.id()) || contains.test(other)) {
                cuts.add(other.only(log -> !names.contains(log.topic()) && !selected.test(log.topic())));
                if (other.state() != StoredCut.State.ANNOUNCED) {
                    StoredCut rest = other.only(log -> !names.contains(log.topic()) && selected.test(log.topic()));
                    Predicate<StoredCut.Log> inSource =
                            log -> isCopied(log.topic()) || report.isIncomplete(log.topic());
                    cuts.add(leaveBehind(rest.only(inSource), false));
                    cuts.add(leaveBehind(rest.only(inSource.negate()), true));
                }
            } else {
                return state;
            }
        }
        cuts.removeIf(other -> other.logs().isEmpty());
        cuts.add(cut);
        return new StandbyState(false, cuts);
    }

    private StoredCut leaveBehind(StoredCut rest, boolean deleted) {
        return rest.leftBehind(deleted, hasStaging(rest));
    }

    private boolean hasStaging(StoredCut cut) {
        return cut.logs().stream()
                .map(log -> StagedLog.topicOf(log.name().topicId()))
                .distinct()
                .anyMatch(staging -> topics.find(staging, 0).isPresent());
    }

    private static boolean has(StandbyState state, StoredCut cut) {
        return state.cuts().stream().anyMatch(stored -> stored.id().equals(cut.id()));
    }

    private static Set<UUID> topicIds(StandbyState state) {
        return state.cuts().stream()
                .flatMap(cut -> cut.logs().stream())
                .map(log -> log.name().topicId())
                .collect(Collectors.toCollection(HashSet::new));
    }
}
