package io.thalweg.broker.storage.rocksdb;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The tables that {@link CollectionPolicy} chooses from. Each kind of job has a subset that changes only when a table
 * is counted, and sees the first {@link #WINDOW} tables of it. For one thread at a time.
 */
final class Candidates {
    /** Far more tables than a job takes. */
    static final int WINDOW = 1_024;

    /** A table with less garbage is neither copied for space, nor waiting for its expiry. */
    private static final double MIN_RANKED_GARBAGE = 1.0 / 64;

    private final UsageIndex usages;
    private final NavigableSet<TableUsage> emptiest;
    private final NavigableSet<TableUsage> small;
    private final NavigableSet<TableUsage> sortedWhole;
    private final NavigableSet<TableUsage> sortedAgain;

    /** Tables with a batch that cannot be copied, with their live bytes. They are left alone until that changes. */
    private final Map<Long, Long> stuck = new HashMap<>();

    Candidates(UsageIndex usages, CollectionPolicy policy) {
        this.usages = usages;
        emptiest = usages.subset(
                table -> table.isDead() || table.garbageShare() >= MIN_RANKED_GARBAGE, CollectionPolicy.EMPTIEST_FIRST);
        small = liveTables(policy::isSmall);
        sortedWhole = liveTables(CollectionPolicy::isSortedWhole);
        sortedAgain = liveTables(policy::isSortedAgain);
        usages.watch(added -> {}, stuck::remove);
    }

    private NavigableSet<TableUsage> liveTables(Predicate<TableUsage> condition) {
        return usages.subset(table -> !table.isDead() && condition.test(table), UsageIndex.BY_POSITION);
    }

    void markStuck(TableUsage table) {
        stuck.put(table.first(), table.liveBytes());
    }

    private boolean canBeCopied(TableUsage table) {
        return !table.isDead() && table.liveBytes() != stuck.getOrDefault(table.first(), 0L);
    }

    /** Returns the first tables of a collection that can be copied. */
    List<TableUsage> firstOf(Collection<TableUsage> tables) {
        return tables.stream().filter(this::canBeCopied).limit(WINDOW).toList();
    }

    /**
     * Returns the emptiest tables, with the totals of the store. The totals leave out the tables in the window that
     * will not be copied.
     *
     * @param uncountedBytes of tables that have not been counted since the start, which are taken to be live
     */
    CollectionPolicy.Garbage forSpace(Predicate<TableUsage> awaitsExpiry, long uncountedBytes) {
        long garbageBytes = usages.garbageBytes();
        long liveBytes = usages.liveBytes() + uncountedBytes;
        Stream.Builder<TableUsage> tables = Stream.builder();
        for (TableUsage table : emptiest.stream().limit(WINDOW).toList()) {
            if (canBeCopied(table) && !awaitsExpiry.test(table)) {
                tables.add(table);
            } else {
                garbageBytes -= table.garbageBytes();
                liveBytes -= table.liveBytes();
            }
        }
        return new CollectionPolicy.Garbage(tables.build().toList(), garbageBytes, liveBytes);
    }

    List<TableUsage> forMerging() {
        return firstOf(small);
    }

    /** @param scattered further tables that may be worth sorting */
    List<TableUsage> forSorting(Collection<TableUsage> scattered) {
        return Stream.of(sortedWhole, sortedAgain, scattered)
                .flatMap(tables -> firstOf(tables).stream())
                .distinct()
                .sorted(UsageIndex.BY_POSITION)
                .toList();
    }
}
