package io.thalweg.broker.storage.rocksdb;

import static io.thalweg.broker.storage.rocksdb.OpenStore.MEBIBYTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.storage.journal.SmallFileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another program has filled the disk, including the broker's reserve. */
final class ReclaimOnAFullDiskTest {
    /** Tables of 1 MiB, and write buffers that hold all rows of the test. */
    private static final StorageSettings SETTINGS =
            new StorageSettings(MEBIBYTE, 2, 16L * MEBIBYTE, 64L * MEBIBYTE, MEBIBYTE, 4L * MEBIBYTE, 2);

    private static final LogId KEPT = new LogId(1);
    private static final int KEPT_BATCHES = 4_000;
    private static final int FREE_BYTES = 64 << 10;

    @TempDir
    private Path disk;

    @BeforeEach
    void mount() throws InterruptedException {
        SmallFileSystem.mount(disk, 64);
    }

    @AfterEach
    void unmount() throws InterruptedException {
        SmallFileSystem.unmount(disk);
    }

    @Test
    void shouldDeleteDeadTablesWhenTheRowsCannotBeFlushed() throws Exception {
        Path directory = disk.resolve("store");
        try (OpenStore opened = OpenStore.in(directory, SETTINGS, FREE_BYTES)) {
            TestLog deleted = TestLog.created(opened.store());
            deleted.valueBytes(64 << 10);
            for (int i = 0; i < 64; i++) {
                deleted.append(1);
            }
            opened.database().flushRows();
            deleted.delete();
            TestLog kept = TestLog.created(opened.store(), KEPT);
            for (int i = 0; i < KEPT_BATCHES; i++) {
                kept.append(1);
            }
            opened.database().ingestFullFiles();
            Files.write(
                    disk.resolve("ballast"), new byte[(int) opened.database().freeBytes() - FREE_BYTES]);

            opened.store().reclaim();

            assertThat(opened.database().freeBytes()).isGreaterThan(2L * MEBIBYTE);
        }
        Files.delete(disk.resolve("ballast"));
        try (OpenStore opened = OpenStore.in(directory, SETTINGS)) {
            assertThat(opened.store().read(KEPT, 0, KEPT_BATCHES, 8 * MEBIBYTE).nextOffset())
                    .isEqualTo(KEPT_BATCHES);
        }
    }
}
