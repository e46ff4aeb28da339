package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.broker.log.testing.TestLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** A lookup in the index reads a few blocks, however large the table is and however full the write buffers are. */
class IndexLookupCostTest {
    private static final Path THREAD_IO = Path.of("/proc/thread-self/io");
    private static final long MEBIBYTE = 1 << 20;

    /** As with the defaults, write buffers can be larger than the block cache. */
    private static final StorageSettings SETTINGS =
            new StorageSettings(MEBIBYTE, 2, 64 * MEBIBYTE, 256 * MEBIBYTE, MEBIBYTE, 4 * MEBIBYTE, 2);

    private static final int FLUSHED_ROWS = 150_000;
    private static final int BUFFERED_ROWS = 30_000;
    private static final int LOOKUPS = 200;

    @TempDir
    Path directory;

    @Test
    void shouldReadAFewBlocksForOneRow() throws IOException, RocksDBException {
        assumeTrue(Files.isReadable(THREAD_IO), "the system counts the bytes that a thread reads");
        try (OpenStore opened = OpenStore.in(directory, SETTINGS)) {
            Database database = opened.database();
            putRows(database, 0, FLUSHED_ROWS);
            opened.flush();
            // A table that was opened in level 0 has its index block pinned in the cache.
            try (CompactRangeOptions rewrite = new CompactRangeOptions()) {
                rewrite.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce);
                database.rocks().compactRange(database.index(), null, null, rewrite);
            }
            putRows(database, FLUSHED_ROWS, BUFFERED_ROWS);
            assertThat(opened.store().memoryBytes()).isGreaterThan(2 * MEBIBYTE);
            Random random = new Random(1);
            lookUp(database, 0);

            long before = bytesRead();
            for (int i = 0; i < LOOKUPS; i++) {
                lookUp(database, random.nextInt(FLUSHED_ROWS));
            }

            assertThat((bytesRead() - before) / LOOKUPS).isLessThan(10_000);
        }
    }

    private static void lookUp(Database database, long offset) {
        try (IndexCursor cursor = IndexCursor.below(database, TestLog.ID, offset + 1)) {
            assertThat(cursor.floor(TestLog.ID, offset)).isNotNull();
        }
    }

    /** Writes index rows without batches, which is much faster than appending. */
    private static void putRows(Database database, long from, int count) throws RocksDBException {
        try (WriteBatch batch = new WriteBatch();
                WriteOptions options = new WriteOptions().setDisableWAL(true)) {
            for (long offset = from; offset < from + count; offset++) {
                batch.put(database.index(), IndexEntry.key(TestLog.ID, offset), new byte[IndexEntry.VALUE_BYTES]);
            }
            database.rocks().write(options, batch);
        }
    }

    private static long bytesRead() throws IOException {
        return Long.parseLong(Files.readAllLines(THREAD_IO).get(0).split(" ")[1]);
    }
}
