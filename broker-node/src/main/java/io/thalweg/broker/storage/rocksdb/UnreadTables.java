package io.thalweg.broker.storage.rocksdb;

import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * The tables whose lists have not been read since the start. Long retention frees the oldest tables of each kind and
 * short retention the newest, so they are taken from these four ends in turn. For one thread at a time.
 */
final class UnreadTables {
    private static final int ENDS = 4;

    private final NavigableMap<Long, DataTable> tables;

    /** The lowest and highest unread positions of the journal, and then those of the runs. */
    private final long[] ends;

    private int turn;

    /** @param journalEnd tables of the journal from this position on are left out */
    UnreadTables(NavigableMap<Long, DataTable> tables, long journalEnd) {
        this.tables = tables;
        Map.Entry<Long, DataTable> last = tables.lastEntry();
        ends = new long[] {0, journalEnd - 1, DataTable.FIRST_RUN_POSITION, last == null ? 0 : last.getKey()};
    }

    /** Returns null when all tables have been taken. */
    @Nullable
    DataTable take() {
        for (int tried = 0; tried < ENDS; tried++) {
            int end = turn;
            turn = (turn + 1) % ENDS;
            int low = end - end % 2;
            Map.Entry<Long, DataTable> next =
                    end == low ? tables.ceilingEntry(ends[end]) : tables.floorEntry(ends[end]);
            if (next != null && ends[low] <= next.getKey() && next.getKey() <= ends[low + 1]) {
                ends[end] = next.getKey() + (end == low ? 1 : -1);
                return next.getValue();
            }
        }
        return null;
    }
}
