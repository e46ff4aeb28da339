package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.LogId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.TableProperties;

/** New log starts remove their index rows without accumulating range deletions in a write buffer. */
class IndexTrimTest {
    @TempDir
    Path directory;

    private OpenStore opened;

    @BeforeEach
    void open() {
        opened = OpenStore.in(directory, StorageSettings.defaults());
    }

    @AfterEach
    void close() {
        opened.close();
    }

    @Test
    void shouldTrimAQuietLogWithoutRangeDeletions() throws RocksDBException {
        TestLog log = filled(201);

        for (int start = 1; start <= 200; start++) {
            log.state(start, 201, 201);
        }

        assertThat(indexedOffsets()).containsExactly(199L, 200L);
        opened.flush();
        assertThat(flushedRangeDeletions()).isZero();
    }

    @Test
    void shouldTrimManyRowsWithOneRangeDeletion() throws RocksDBException {
        TestLog log = filled(201);

        log.state(100, 201, 201);
        log.state(200, 201, 201);

        assertThat(indexedOffsets()).containsExactly(199L, 200L);
        opened.flush();
        assertThat(flushedRangeDeletions()).isEqualTo(2);
    }

    @Test
    void shouldFlushAWriteBufferWithManyRangeDeletions() {
        LogChanges changes = new LogChanges();
        for (int uid = 1; uid <= 1_100; uid++) {
            changes.create(new LogId(uid), TestLog.SEED).delete(new LogId(uid));
        }

        opened.store().write(changes);
        filled(2);

        Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> flushedRangeDeletions() > 0);
    }

    @Test
    void shouldLeaveNoRowsBehindAfterARejectedWrite() {
        TestLog log = filled(10);
        LogChanges rejected =
                new LogChanges().state(log.id(), new LogState(5, 10, 10)).truncate(log.id(), 0);
        assertThatThrownBy(() -> opened.store().write(rejected)).isInstanceOf(IllegalStateException.class);

        log.state(9, 10, 10);

        assertThat(indexedOffsets()).containsExactly(8L, 9L);
    }

    @Test
    void shouldLeaveNoRowsBehindInALogThatWasCreatedAgain() {
        TestLog first = filled(10);
        first.state(9, 10, 10);
        first.delete();

        filled(5).state(4, 5, 5);

        assertThat(indexedOffsets()).containsExactly(3L, 4L);
    }

    private TestLog filled(int batches) {
        TestLog log = TestLog.created(opened.store());
        for (int i = 0; i < batches; i++) {
            log.append(1);
        }
        return log;
    }

    private List<Long> indexedOffsets() {
        List<Long> offsets = new ArrayList<>();
        try (IndexCursor cursor = IndexCursor.over(opened.database())) {
            for (IndexEntry entry = cursor.ceiling(TestLog.ID, 0); entry != null; entry = cursor.next(TestLog.ID)) {
                offsets.add(entry.baseOffset());
            }
        }
        return offsets;
    }

    private long flushedRangeDeletions() throws RocksDBException {
        Database database = opened.database();
        return database.rocks().getPropertiesOfAllTables(database.index()).values().stream()
                .mapToLong(TableProperties::getNumRangeDeletions)
                .sum();
    }
}
