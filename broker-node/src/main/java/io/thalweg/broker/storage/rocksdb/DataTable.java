package io.thalweg.broker.storage.rocksdb;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.rocksdb.LiveFileMetaData;

/** A table of the data family, with the positions of its first and last batch. */
record DataTable(long first, long last, int level) {
    /** Lists the tables in ascending order of their first positions. */
    static List<DataTable> list(Database database) {
        byte[] family = Family.DATA.title().getBytes(StandardCharsets.UTF_8);
        return database.rocks().getLiveFilesMetaData().stream()
                .filter(file -> Arrays.equals(file.columnFamilyName(), family))
                .map(DataTable::of)
                .sorted(Comparator.comparingLong(DataTable::first))
                .toList();
    }

    private static DataTable of(LiveFileMetaData file) {
        return new DataTable(position(file.smallestKey()), position(file.largestKey()), file.level());
    }

    private static long position(byte[] key) {
        return StateRows.row(key, Long.BYTES).getLong();
    }

    boolean contains(long position) {
        return first <= position && position <= last;
    }
}
