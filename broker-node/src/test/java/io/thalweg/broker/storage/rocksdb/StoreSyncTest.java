package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.LogId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests of power failures assume that a sync reaches the kernel. The JVM's flight recorder shows that it does. */
final class StoreSyncTest {
    private static final int WRITES = 5;

    @Test
    void shouldForceTheJournalAtEachSyncAfterAWrite(@TempDir Path directory) throws IOException {
        Path logs = directory.resolve("logs");
        Path events = directory.resolve("events.jfr");
        try (var store = RocksDbLogStore.open(logs, StorageSettings.defaults(), fault -> {});
                var recording = new Recording()) {
            store.recover();
            recording.enable("jdk.FileForce").withThreshold(Duration.ZERO);
            recording.start();

            for (int log = 1; log <= WRITES; log++) {
                store.write(new LogChanges().create(new LogId(log), new BatchSeed(1, 1, 0)));
                store.sync();
            }

            recording.stop();
            recording.dump(events);
        }

        String thread = Thread.currentThread().getName();
        assertThat(RecordingFile.readAllEvents(events))
                .filteredOn(event -> thread.equals(event.getThread().getJavaName()))
                .map(event -> event.getString("path"))
                .filteredOn(path -> logs.resolve("journal").equals(Path.of(path).getParent()))
                .hasSizeGreaterThanOrEqualTo(WRITES);
    }
}
