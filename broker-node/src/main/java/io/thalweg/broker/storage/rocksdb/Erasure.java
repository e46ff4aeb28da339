package io.thalweg.broker.storage.rocksdb;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Bounds how long deleted records stay on the disk. Every half of the limit a sweep begins, which ends the open journal
 * file and copies every table that has a dead batch. A record that dies just after one sweep has begun goes with the
 * next one, which has the other half of the limit to finish. For one thread at a time.
 */
final class Erasure {
    private static final long NEVER = Long.MIN_VALUE;

    private final SerialWriter writer;
    private final Database database;
    private final @Nullable Duration limit;

    /** Tables that the current sweep has yet to see deleted. */
    private final Set<Long> pending = new HashSet<>();

    /** All that died before this time is gone. */
    private long erasedAtMillis = NEVER;

    private long sweepBeganMillis = NEVER;
    private boolean foundTables;

    Erasure(Database database, SerialWriter writer, @Nullable Duration limit) {
        this.database = database;
        this.writer = writer;
        this.limit = limit;
    }

    /** Called once, after recovery. */
    void begin() {
        erasedAtMillis = StateReader.number(database, StateRows.CollectorValue.ERASED_AT.key(), NEVER);
        sweepBeganMillis = erasedAtMillis;
    }

    /** A clock that was set back makes a sweep due, because it is unknown how much time has passed. */
    boolean isDue(long nowMillis) {
        return limit != null
                && (sweepBeganMillis == NEVER
                        || nowMillis < sweepBeganMillis
                        || nowMillis - sweepBeganMillis >= limit.toMillis() / 2);
    }

    /** @param tables all that have a batch of before the time, counted after it */
    void beginSweep(long nowMillis, Collection<TableUsage> tables) {
        if (limit != null && pending.isEmpty()) {
            // The stored time is that of the last sweep with work, and the broker may have been down since.
            erasedAtMillis =
                    erasedAtMillis == NEVER ? nowMillis : Math.max(erasedAtMillis, nowMillis - limit.toMillis() / 2);
        }
        sweepBeganMillis = nowMillis;
        tables.stream()
                .filter(TableUsage::hasDeadBatches)
                .forEach(table -> pending.add(table.table().first()));
        foundTables |= !pending.isEmpty();
    }

    boolean isPending(TableUsage table) {
        return pending.contains(table.table().first());
    }

    /** Ends the sweep if its tables are gone. A sweep that found nothing stores nothing, so an idle store is silent. */
    void remaining(Set<Long> tables) {
        pending.retainAll(tables);
        if (pending.isEmpty()) {
            erasedAtMillis = sweepBeganMillis;
            if (foundTables) {
                writer.note(StateRows.CollectorValue.ERASED_AT.key(), StateRows.number(erasedAtMillis));
            }
            foundTables = false;
        }
    }

    /** Returns by how much the oldest record that may be left has exceeded the limit. */
    long overdueMillis(long nowMillis) {
        return limit == null || pending.isEmpty() ? 0 : Math.max(0, nowMillis - erasedAtMillis - limit.toMillis());
    }
}
