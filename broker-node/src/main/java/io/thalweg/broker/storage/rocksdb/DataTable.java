package io.thalweg.broker.storage.rocksdb;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;

/**
 * A file with batches. A table of the data family comes from the journal and has one position for each batch. A run
 * table comes from the collector and owns a fixed range of positions, one for each byte of the file.
 *
 * @param first the lowest position that belongs to the table; identifies it
 * @param last the highest one
 * @param bytes size of the file
 */
record DataTable(long first, long last, int level, long bytes, Path path) {
    /** The journal uses the positions below this one. */
    static final long FIRST_RUN_POSITION = 1L << 62;

    /** Positions of a run table, and so the limit of its size. */
    static final long RUN_TABLE_POSITIONS = 1L << 30;

    static boolean isInRun(long position) {
        return position >= FIRST_RUN_POSITION;
    }

    /** Lists the tables of both kinds in ascending order of their first positions. */
    static List<DataTable> list(RocksDB rocks) {
        return rocks.getLiveFilesMetaData().stream()
                .filter(file -> belongsTo(file, Family.DATA) || belongsTo(file, Family.RUNS))
                .map(DataTable::of)
                .sorted(Comparator.comparingLong(DataTable::first))
                .toList();
    }

    private static boolean belongsTo(LiveFileMetaData file, Family family) {
        return Arrays.equals(file.columnFamilyName(), family.title().getBytes(StandardCharsets.UTF_8));
    }

    private static DataTable of(LiveFileMetaData file) {
        long first = position(file.smallestKey());
        long last = position(file.largestKey());
        if (isInRun(first)) {
            first -= first % RUN_TABLE_POSITIONS;
            last = first + RUN_TABLE_POSITIONS - 1;
        }
        return new DataTable(first, last, file.level(), file.size(), Path.of(file.path() + file.fileName()));
    }

    private static long position(byte[] key) {
        return StateRows.row(key, Long.BYTES).getLong();
    }

    boolean hasRuns() {
        return isInRun(first);
    }

    Family family() {
        return hasRuns() ? Family.RUNS : Family.DATA;
    }

    boolean contains(long position) {
        return first <= position && position <= last;
    }
}
