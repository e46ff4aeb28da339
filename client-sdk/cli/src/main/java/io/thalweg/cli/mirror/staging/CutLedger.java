package io.thalweg.cli.mirror.staging;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.LogCut;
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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Commits the cuts of one mirror. A cut replaces another only if it contains that one, so whatever any mirror has
 * published is part of the stored cut. No clock decides this: a cut contains the cuts that were stored before it was
 * requested. For one thread at a time.
 */
public final class CutLedger {
    private final CutRegister register;
    private final HiddenTopics topics;
    private final Map<TopicPartition, TargetLog> logs;
    private final Predicate<String> selected;
    private final long runId;

    /** The ids of the stored cuts that the present cut is known to contain. */
    private final Set<UUID> contained = new HashSet<>();

    /** The copies whose topics are gone, and whose staging has yet to be deleted. */
    private final Set<UUID> abandoned = new HashSet<>();

    /** Two mirrors that kept announcing would keep each other from committing. */
    private boolean contested;

    /**
     * @param logs by the partition of the source
     * @param selected whether the mirror would copy a topic of this name, if the source had one
     * @param runId a random number
     */
    public CutLedger(
            CutRegister register,
            HiddenTopics topics,
            Map<TopicPartition, TargetLog> logs,
            Predicate<String> selected,
            long runId) {
        this.register = register;
        this.topics = topics;
        this.logs = logs;
        this.selected = selected;
        this.runId = runId;
    }

    /** Takes a cut. If its topics have no complete cut to protect, it is announced, and then needs no staging. */
    public Optional<Cut> begin(Supplier<Optional<Cut>> take) {
        List<StoredCut> before = register.known().cuts();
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

    /** Returns false if another mirror has stored a cut that this one may not contain. Can be repeated. */
    public boolean commit(Cut cut) {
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
        var stored = new StoredCut(
                idOf(cut),
                StoredCut.State.COMMITTED,
                cut.requestedMillis(),
                decided != null,
                contents,
                cut.positions());
        // This lets a last run finish beside a continuous mirror, once the producers have stopped.
        return store(
                stored,
                other -> other.state() != StoredCut.State.ANNOUNCED
                        && other.logs().stream()
                                .filter(log -> selected.test(log.topic()))
                                .allMatch(log -> log.content().end() <= stable.getOrDefault(log.name(), -1L)));
    }

    /** Returns the topics whose first copy some mirror had not completed at the last commit. */
    public List<String> announced() {
        return register.known().cuts().stream()
                .filter(cut -> cut.state() == StoredCut.State.ANNOUNCED)
                .flatMap(cut -> cut.topics().stream())
                .toList();
    }

    /** Records that a promotion has nothing left to do for this cut. */
    public void applied(Cut cut) {
        register.update(state -> new StandbyState(
                state.sealed(),
                state.cuts().stream()
                        .map(each -> each.id().equals(idOf(cut)) ? each.applied() : each)
                        .toList()));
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
            if (other.id().getMostSignificantBits() != runId && Collections.disjoint(names, other.topics())) {
                cuts.add(other);
            } else if (contained.contains(other.id()) || contains.test(other)) {
                cuts.add(other.only(log -> !names.contains(log.topic()) && !selected.test(log.topic())));
            } else {
                return state;
            }
        }
        cuts.removeIf(other -> other.logs().isEmpty());
        cuts.add(cut);
        return new StandbyState(false, cuts);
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
