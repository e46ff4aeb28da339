package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.LogId;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.CompactionOptions;
import org.rocksdb.RocksDBException;

/** Tables that no pass has seen before the start, as in the data directory of an older version. */
class OlderDirectoryTest {
    private static final int DELETED = 1_000;

    @TempDir
    Path directory;

    @Test
    void shouldKeepTablesInsideTheRangeOfAMergedOne() throws RocksDBException {
        try (VirtualBroker broker = new VirtualBroker(directory, 1L << 40, null, false);
                CompactionOptions options = new CompactionOptions()) {
            broker.create(1, VirtualBroker.FOR_EVER);
            broker.create(DELETED, VirtualBroker.FOR_EVER);
            broker.append(DELETED, 100_000);
            broker.restart();
            IntStream.range(0, 25).forEach(batch -> broker.append(1, 100_000));
            broker.opened().database().ingestFullFiles();
            broker.restart();
            List<String> replayed = broker.opened().tables().stream()
                    .filter(table -> table.level() == 0)
                    .map(table -> table.path().toString())
                    .toList();
            Database database = broker.opened().database();
            database.rocks().compactFiles(options, database.data(), replayed, 0, -1, null);
            assertThat(broker.opened().tables().get(0).last()).isEqualTo(25);
            broker.delete(DELETED);

            broker.passes(2);

            broker.assertComplete();
        }
    }

    @Test
    void shouldDeleteDeadTablesBeforeItHasRoomToListAllOthers() {
        int live;
        try (VirtualBroker broker = new VirtualBroker(directory, 1L << 40, null, false)) {
            IntStream.range(0, 500).forEach(log -> broker.create(log, VirtualBroker.FOR_EVER));
            broker.create(DELETED, VirtualBroker.FOR_EVER);
            IntStream.range(0, 4_000).forEach(batch -> broker.append(batch % 500, 1_500));
            broker.opened().database().ingestFullFiles();
            live = broker.opened().tables().size() + 1;
            IntStream.range(0, 50).forEach(batch -> broker.append(DELETED, 100_000));
            broker.delete(DELETED);
        }
        try (OpenStore full = OpenStore.in(directory, OpenStore.SMALL, 0)) {
            full.store().reclaim();

            assertThat(full.tables()).hasSize(live);
            assertThat(new ExtentLists(full.database()).tables(0, 100)).hasSizeBetween(1, live / 2);

            IntStream.range(0, live).forEach(pass -> full.store().reclaim());
            assertThat(new ExtentLists(full.database()).tables(0, 100)).hasSize(live);
            for (int log = 0; log < 500; log++) {
                assertThat(full.store().read(new LogId(log), 0, 8, 1 << 20).nextOffset())
                        .isEqualTo(8);
            }
        }
    }
}
