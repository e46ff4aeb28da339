package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start looks for the last batch in the tables. Damage there concerns one log, as it does anywhere else. */
class DamagedLastBatchTest {
    @TempDir
    Path directory;

    @Test
    void shouldOpenAndReportTheDamageOnARead() throws IOException {
        RecordBatch last;
        try (OpenStore opened = OpenStore.in(directory, OpenStore.SMALL)) {
            TestLog log = TestLog.created(opened.store());
            log.append(1);
            last = log.append(1);
            log.state(0, 2, 2);
        }
        // The replay moves the batches from the journal into a table.
        OpenStore.in(directory, OpenStore.SMALL).close();
        new CrashImage(directory).flipBit(last, RecordBatch.HEADER_BYTES * Byte.SIZE);

        try (OpenStore opened = OpenStore.in(directory, OpenStore.SMALL)) {
            assertThat(opened.store().journalDamage()).isEmpty();
            assertThat(opened.store().read(TestLog.ID, 0, 1, 1).nextOffset()).isEqualTo(1);
            assertThatThrownBy(() -> opened.store().read(TestLog.ID, 1, 2, 1)).isInstanceOf(LogDamage.class);
        }
    }
}
