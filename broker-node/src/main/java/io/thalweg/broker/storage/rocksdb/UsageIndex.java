package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.LogId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The {@link TableUsage} of all counted tables, with running totals and indexes, so that no pass or job has to visit
 * every table. A table takes about 210 bytes of heap, and 40 more for each subset that has it. For one thread at a
 * time.
 */
final class UsageIndex {
    static final Comparator<TableUsage> BY_POSITION = Comparator.comparingLong(TableUsage::first);
    private static final Comparator<TableUsage> BY_WITNESS_END =
            Comparator.comparingLong(TableUsage::witnessEnd).thenComparing(BY_POSITION);

    private final NavigableMap<Long, TableUsage> all = new TreeMap<>();
    private final NavigableMap<Long, TableUsage> view = Collections.unmodifiableNavigableMap(all);
    private final Map<LogId, NavigableSet<TableUsage>> byWitness = new HashMap<>();
    private final List<Subset> subsets = new ArrayList<>();
    private final List<Watcher> watchers = new ArrayList<>();
    private long fileBytes;
    private long liveBytes;
    private long garbageBytes;
    private long liveExtents;

    private record Subset(Predicate<TableUsage> condition, NavigableSet<TableUsage> members) {}

    private record Watcher(Consumer<Long> added, Consumer<Long> removed) {}

    /** Returns a read-only view of the tables by their first positions. */
    NavigableMap<Long, TableUsage> byFirst() {
        return view;
    }

    /**
     * Returns a read-only view of the tables that meet a condition. Called before the first table is added.
     *
     * @param condition depends only on its argument
     * @param order tells any two tables apart
     */
    NavigableSet<TableUsage> subset(Predicate<TableUsage> condition, Comparator<TableUsage> order) {
        Subset subset = new Subset(condition, new TreeSet<>(order));
        subsets.add(subset);
        return Collections.unmodifiableNavigableSet(subset.members());
    }

    /** Reports the first position of each table that is counted for the first time, and of each that is removed. */
    void watch(Consumer<Long> added, Consumer<Long> removed) {
        watchers.add(new Watcher(added, removed));
    }

    long fileBytes() {
        return fileBytes;
    }

    long liveBytes() {
        return liveBytes;
    }

    long garbageBytes() {
        return garbageBytes;
    }

    long liveExtents() {
        return liveExtents;
    }

    void put(TableUsage usage) {
        Long first = usage.first();
        TableUsage old = all.put(first, usage);
        if (old != null) {
            unindex(old);
        }
        addToTotals(usage, 1);
        if (!usage.isDead()) {
            byWitness
                    .computeIfAbsent(usage.witnessLog(), log -> new TreeSet<>(BY_WITNESS_END))
                    .add(usage);
        }
        for (Subset subset : subsets) {
            if (subset.condition().test(usage)) {
                subset.members().add(usage);
            }
        }
        if (old == null) {
            watchers.forEach(watcher -> watcher.added().accept(first));
        }
    }

    void remove(long first) {
        TableUsage old = all.remove(first);
        if (old != null) {
            unindex(old);
            watchers.forEach(watcher -> watcher.removed().accept(first));
        }
    }

    private void unindex(TableUsage usage) {
        addToTotals(usage, -1);
        NavigableSet<TableUsage> ofLog = byWitness.get(usage.witnessLog());
        if (ofLog != null) {
            ofLog.remove(usage);
        }
        subsets.forEach(subset -> subset.members().remove(usage));
    }

    private void addToTotals(TableUsage usage, int sign) {
        fileBytes += sign * usage.table().bytes();
        liveBytes += sign * usage.liveBytes();
        garbageBytes += sign * usage.garbageBytes();
        liveExtents += (long) sign * usage.liveExtents();
    }

    /** Reports each table whose witness has expired or was deleted, once. The caller must count it again. */
    void takeExpiredWitnesses(Heads heads, Consumer<TableUsage> visitor) {
        byWitness.forEach((log, tables) -> {
            LogHead head = heads.head(log);
            long start = head == null ? Long.MAX_VALUE : head.state().logStart();
            while (!tables.isEmpty() && tables.first().witnessEnd() <= start) {
                visitor.accept(tables.pollFirst());
            }
        });
        byWitness.values().removeIf(NavigableSet::isEmpty);
    }

    /** Visits the tables whose witness belongs to a log and ends above an offset. */
    void forWitnessesAbove(LogId log, long offset, Consumer<TableUsage> visitor) {
        for (TableUsage usage :
                byWitness.getOrDefault(log, Collections.emptyNavigableSet()).descendingSet()) {
            if (usage.witnessEnd() <= offset) {
                return;
            }
            visitor.accept(usage);
        }
    }
}
