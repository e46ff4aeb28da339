package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.LogId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link TableUsage} of every table up to date. For one thread at a time. It reads the list of a table:
 *
 * <ul>
 *   <li>when the table is new, or the collector has copied out of it;
 *   <li>when its witness has expired or was cut, or most of it is about to expire;
 *   <li>once after a start ({@link UnreadTables}). Until then the table is neither copied nor deleted;
 *   <li>in each round of the {@link Recount}.
 * </ul>
 *
 * <p>Except in the first case, a call reads a bounded slice of lists, and {@link #hasBacklog} says that more are due.
 */
final class TableCatalog {
    /** A lookup in the index costs as much as counting this many extents. */
    private static final int EXTENTS_PER_LOOKUP = 16;

    private static final int LISTS_PER_SLICE = Recount.SLICE_EXTENTS / Recount.EXTENTS_PER_LIST;
    private static final long NO_MORE = -1;

    private final Database database;
    private final Heads heads;
    private final SerialWriter writer;
    private final Lifetimes lifetimes;
    private final ExtentLists lists;
    private final LongSupplier usableBytes;
    private final UsageIndex usages = new UsageIndex();
    private final NavigableSet<TableUsage> dead = usages.subset(TableUsage::isDead, UsageIndex.BY_POSITION);
    private final NavigableSet<TableUsage> expiring = usages.subset(TableUsage::expiring, UsageIndex.BY_POSITION);
    private final CutNotes cuts = new CutNotes();
    private final Recount recount = new Recount(usages, cuts);

    /** Tables that are new, that have no valid list, or whose stored header the collector has changed. */
    private final NavigableSet<Long> changed = new TreeSet<>();

    /** Tables that may have died, in the order in which they are counted. */
    private final Set<Long> suspects = new LinkedHashSet<>();

    /** The sources of the current copy. Their lists are verified only when it has ended. */
    private final Set<Long> copying = new HashSet<>();

    private long listedPosition;
    private long positionAtStart;
    private @Nullable UnreadTables unread;

    /** The position from which stored lists have yet to be checked for a missing table. */
    private long orphansFrom;

    /** Extents and index entries that have been read. */
    private long work;

    /** @param usableBytes free space for new lists */
    TableCatalog(Database database, Heads heads, SerialWriter writer, Lifetimes lifetimes, LongSupplier usableBytes) {
        this.usableBytes = usableBytes;
        this.database = database;
        this.heads = heads;
        this.writer = writer;
        this.lifetimes = lifetimes;
        this.lists = new ExtentLists(database);
    }

    /** Called once, after recovery and before the first write. */
    void begin() {
        positionAtStart = writer.nextPosition();
        listedPosition = StateReader.number(database, StateRows.CollectorValue.LISTED_POSITION.key(), positionAtStart);
        recount.begin(totals());
        changed.addAll(database.tables().takeChanged());
        changed.addAll(
                tables().subMap(listedPosition, DataTable.FIRST_RUN_POSITION).keySet());
        unread = new UnreadTables(tables(), listedPosition);
    }

    private NavigableMap<Long, DataTable> tables() {
        return database.tables().byFirst();
    }

    /** The counted tables by their first positions. */
    NavigableMap<Long, TableUsage> usages() {
        return usages.byFirst();
    }

    UsageIndex index() {
        return usages;
    }

    List<DataTable> deadTables() {
        return dead.stream().map(TableUsage::table).toList();
    }

    /** Whether a table of the journal was written before the start. */
    boolean predatesStart(long table) {
        return table < positionAtStart;
    }

    /** Whether every list has been read since the start. */
    boolean isLoaded() {
        return unread == null;
    }

    /** Returns the size of the tables whose lists have not been read since the start. */
    long unreadBytes() {
        return isLoaded() ? 0 : Math.max(0, database.tables().bytes() - usages.fileBytes());
    }

    /** Whether more calls of {@link #refresh} and {@link #countSlice} should follow in this pass. */
    boolean hasBacklog() {
        return !isLoaded() || orphansFrom != NO_MORE || !suspects.isEmpty() || recount.isBehind();
    }

    boolean isInRound() {
        return recount.isInRound();
    }

    /** Has the following slices count everything that has died until now. */
    void demandExactCounts() {
        recount.demand();
    }

    /** Whether the last {@link #demandExactCounts} has been met. The sources of a copy are exact only after it. */
    boolean hasExactCounts() {
        return recount.hasMetDemand() && copying.isEmpty();
    }

    List<Extent> extents(TableUsage usage) {
        return lists.extents(usage.table().first(), usage.header());
    }

    /** Returns a number that grows by the length of every batch that dies. */
    long diedBytes() {
        return writer.betweenWrites(() -> writer.appendedBytes() - heads.sizeBytes());
    }

    private Recount.Totals totals() {
        return new Recount.Totals(writer.sequence(), writer.appendedBytes(), diedBytes(), writer.cutCount());
    }

    /** Lists new tables, and counts those that may have died or that the collector has changed. */
    void refresh(Pass pass) {
        countChanged(pass);
        if (suspects.isEmpty()) {
            expiring.forEach(this::suspect);
        }
        usages.takeExpiredWitnesses(heads, this::suspect);
        countSuspects(pass);
    }

    private void suspect(TableUsage usage) {
        suspects.add(usage.first());
    }

    private void countSuspects(Pass pass) {
        for (long limit = work + Recount.SLICE_EXTENTS; work < limit && !suspects.isEmpty(); ) {
            long first = suspects.iterator().next();
            update(first, pass);
            suspects.remove(first);
        }
    }

    /**
     * Counts the tables whose witnesses were cut, and then a slice of the unread tables or of the current round. Called
     * only after a {@link #refresh} that has run to its end.
     */
    void countSlice(Pass pass, boolean diskIsFull) {
        countCutWitnesses(pass);
        deleteOrphans();
        load(pass);
        if (isLoaded()) {
            continueRound(recount.planSlice(totals(), diskIsFull), pass);
        }
    }

    /** A list that is written later is made from the index as it is after these cuts. */
    private void countCutWitnesses(Pass pass) {
        Map<LogId, Long> lowestOffsets = cuts.readNew(database, writer);
        lowestOffsets.forEach((log, offset) -> usages.forWitnessesAbove(log, offset, usage -> {
            if (cuts.affects(usage.table(), usage.cutsApplied(), log, usage.witnessEnd())) {
                suspect(usage);
            }
        }));
        if (!lowestOffsets.isEmpty()) {
            countSuspects(pass);
        }
    }

    private void load(Pass pass) {
        UnreadTables left = unread;
        if (left == null) {
            return;
        }
        boolean more = true;
        for (long limit = work + Recount.SLICE_EXTENTS; work < limit && more; ) {
            DataTable table = left.take();
            more = table != null;
            if (table != null && !usages().containsKey(table.first())) {
                // If the pass ends here, the next refresh counts the table.
                changed.add(table.first());
                update(table.first(), pass);
            }
        }
        countChanged(pass);
        unread = more ? left : null;
    }

    private void continueRound(long extents, Pass pass) {
        for (long limit = work + extents; work < limit; ) {
            TableUsage next = recount.next();
            if (next == null) {
                cuts.deleteUpTo(recount.endRound(), writer);
                return;
            }
            long before = work;
            update(next.first(), pass);
            recount.counted(next, work - before);
        }
    }

    /** Deletes the lists of tables that were deleted just before a crash, or that it kept from being ingested. */
    private void deleteOrphans() {
        if (orphansFrom != NO_MORE) {
            List<Long> listed = lists.tables(orphansFrom, LISTS_PER_SLICE);
            listed.stream().filter(table -> !tables().containsKey(table)).forEach(this::forget);
            orphansFrom = listed.size() < LISTS_PER_SLICE ? NO_MORE : listed.get(LISTS_PER_SLICE - 1) + 1;
        }
    }

    /** Deletes the lists of the tables that have been deleted. */
    void forgetDeleted() {
        changed.addAll(database.tables().takeChanged());
        for (long table : List.copyOf(changed)) {
            if (!tables().containsKey(table)) {
                forget(table);
                changed.remove(table);
            }
        }
    }

    private void forget(long table) {
        List<byte[]> keys = lists.keys(table);
        if (!keys.isEmpty()) {
            writer.writeRows(rows -> keys.forEach(key -> rows.delete(Family.STATE, key)));
        }
        usages.remove(table);
    }

    private void countChanged(Pass pass) {
        long nextPosition = writer.nextPosition();
        forgetDeleted();
        List<DataTable> written = changed.stream()
                .map(tables()::get)
                .filter(table -> table != null && (table.hasRuns() || table.last() < nextPosition))
                .toList();
        listNew(written, pass);
        written.forEach(table -> update(table.first(), pass));
    }

    private void listNew(List<DataTable> tables, Pass pass) {
        List<DataTable> unlisted = new ArrayList<>();
        for (DataTable table : tables) {
            ExtentLists.Header header = lists.header(table.first());
            if (header == null || header.last() != table.last()) {
                unlisted.add(table);
                if (header != null) {
                    forget(table.first());
                }
            }
        }
        if (!unlisted.isEmpty()) {
            listedPosition = new TableLister(database, heads, writer, pass)
                    .list(unlisted, listedPosition, usableBytes.getAsLong());
        }
    }

    /** A table without a valid list is left out: there was no room to list it, or RocksDB has replaced it. */
    private void update(long first, Pass pass) {
        DataTable table = tables().get(first);
        ExtentLists.Header header = lists.header(first);
        if (table != null && header != null && header.last() == table.last()) {
            usages.put(count(table, header, pass));
            changed.remove(first);
            suspects.remove(first);
        }
        pass.step();
    }

    private TableUsage count(DataTable table, ExtentLists.Header stored, Pass pass) {
        List<Extent> extents = lists.extents(table.first(), stored);
        work += Recount.EXTENTS_PER_LIST + extents.size();
        TableUsage known = usages().get(table.first());
        int applied = known == null ? 0 : known.cutsApplied();
        Predicate<Extent> inDoubt =
                extent -> stored.unverified() || cuts.affects(table, applied, extent.log(), extent.endOffset());
        if (copying.contains(table.first())
                || (!stored.unverified() && extents.stream().noneMatch(inDoubt))) {
            return TableUsage.count(table, stored, extents, heads, lifetimes, cuts.generation());
        }
        List<Extent> verified = new ArrayList<>();
        for (Extent extent : extents) {
            if (!inDoubt.test(extent)) {
                verified.add(extent);
                continue;
            }
            extent.liveBatches(database, heads, table, batches -> {
                batches.forEach(batch -> ExtentLists.add(verified, Extent.of(extent.log(), batch)));
                work += EXTENTS_PER_LOOKUP + batches.size();
                pass.step();
                return true;
            });
        }
        ExtentLists.Header header = stored.asVerified();
        writer.writeRows(rows -> {
            ExtentLists.putPart(rows, table.first(), 1, verified);
            ExtentLists.putHeader(rows, table.first(), header);
        });
        return TableUsage.count(table, header, verified, heads, lifetimes, cuts.generation());
    }

    /** Follows every {@link #willCopyFrom}. The next {@link #refresh} verifies the lists of the sources. */
    void copyEnded() {
        copying.stream().filter(usages()::containsKey).forEach(changed::add);
        copying.clear();
    }

    /** Stores that batches are about to be copied out of these tables, so that their lists are verified afterwards. */
    void willCopyFrom(List<TableUsage> sources) {
        sources.forEach(source -> copying.add(source.table().first()));
        writer.writeRows(rows -> sources.forEach(source -> ExtentLists.putHeader(
                rows, source.table().first(), source.header().asUnverified())));
    }
}
