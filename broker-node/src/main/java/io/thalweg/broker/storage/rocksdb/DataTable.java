package io.thalweg.broker.storage.rocksdb;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.SstFileMetaData;

/**
 * A file with batches. A table of the data family comes from the journal and has one position for each batch. A run
 * table comes from the collector and owns a fixed range of positions, one for each byte of the file. A large store has
 * hundreds of thousands of tables, so a table refers to no object of its own.
 *
 * @param first the lowest position that belongs to the table; identifies it
 * @param last the highest one
 * @param bytes size of the file
 * @param familyNumber {@link TableFamily.Name#number}
 * @param fileNumber RocksDB's number of the file
 */
record DataTable(long first, long last, int level, long bytes, int familyNumber, Path directory, long fileNumber) {
    /** The journal uses the positions below this one. */
    static final long FIRST_RUN_POSITION = 1L << 62;

    /** Positions of a run table, and so the limit of its size. */
    static final long RUN_TABLE_POSITIONS = 1L << 30;

    private static final String SUFFIX = ".sst";
    private static final int FILE_NUMBER_DIGITS = 6;

    static boolean isInRun(long position) {
        return position >= FIRST_RUN_POSITION;
    }

    /**
     * Asks RocksDB for the tables of both kinds, in ascending order of their first positions. That holds RocksDB's
     * mutex and allocates for every file, so a running store uses {@link Database#tables} instead.
     */
    static List<DataTable> list(RocksDB rocks) {
        Path directory = Path.of(rocks.getName());
        List<DataTable> tables = new ArrayList<>();
        for (LiveFileMetaData file : rocks.getLiveFilesMetaData()) {
            TableFamily.Name name = TableFamily.Name.parse(file.columnFamilyName());
            if (name != null) {
                tables.add(of(file, file.level(), name.number(), directory));
            }
        }
        tables.sort(Comparator.comparingLong(DataTable::first));
        return tables;
    }

    static DataTable of(SstFileMetaData file, int level, int familyNumber, Path directory) {
        long first = position(file.smallestKey());
        long last = position(file.largestKey());
        if (isInRun(first)) {
            first -= first % RUN_TABLE_POSITIONS;
            last = first + RUN_TABLE_POSITIONS - 1;
        }
        return new DataTable(first, last, level, file.size(), familyNumber, directory, numberOf(file.fileName()));
    }

    /** Returns the number in the name or path of a table's file. */
    static long numberOf(String file) {
        return Long.parseLong(file, file.lastIndexOf('/') + 1, file.length() - SUFFIX.length(), 10);
    }

    private static long position(byte[] key) {
        return StateRows.row(key, Long.BYTES).getLong();
    }

    Path path() {
        String number = Long.toString(fileNumber);
        return directory.resolve("0".repeat(Math.max(0, FILE_NUMBER_DIGITS - number.length())) + number + SUFFIX);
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
