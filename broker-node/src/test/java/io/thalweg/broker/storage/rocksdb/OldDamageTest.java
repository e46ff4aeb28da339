package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage in old batches is found without a reader, and stops neither collection nor other logs. */
class OldDamageTest {
    private static final int OLD = 1;
    private static final int OTHER = 2;
    private static final int BUSY = 3;

    @TempDir
    Path directory;

    @Test
    void shouldFindDamageInEveryLogByScrubbing() throws IOException {
        try (VirtualBroker broker = new VirtualBroker(directory, 1L << 40, null, true)) {
            broker.create(OLD, VirtualBroker.FOR_EVER);
            broker.create(OTHER, VirtualBroker.FOR_EVER);
            List<RecordBatch> batches = IntStream.range(0, 100)
                    .mapToObj(batch -> broker.append(batch % 2 == 0 ? OLD : OTHER, 60_000 + batch))
                    .toList();
            broker.pass();
            assertThat(broker.usage().scrubbedBytes()).isBetween(900_000L, 1_200_000L);
            broker.opened().database().flushRows();
            new CrashImage(directory).flipBit(batches.get(20), 8_000);
            new CrashImage(directory).flipBit(batches.get(21), 8_000);

            Set<Throwable> reports = new HashSet<>();
            for (int pass = 0; pass < 8; pass++) {
                try {
                    broker.pass();
                } catch (LogDamage damage) {
                    reports.add(damage);
                    reports.addAll(List.of(damage.getSuppressed()));
                }
            }

            assertThat(reports)
                    .anyMatch(report -> String.valueOf(report.getMessage()).startsWith("log 1 is damaged at offset 10"))
                    .anyMatch(
                            report -> String.valueOf(report.getMessage()).startsWith("log 2 is damaged at offset 10"));
        }
    }

    /** The bits are in the magic, the length, the base offset, the leader epoch and the records. */
    @ParameterizedTest
    @ValueSource(ints = {0, 50, 100, 190, 800})
    void shouldCollectATableWithADamagedBatchAndKeepReportingTheBatch(int bit) throws IOException {
        try (VirtualBroker broker = new VirtualBroker(directory, 1L << 40, null, false)) {
            broker.create(OLD, VirtualBroker.FOR_EVER);
            broker.create(BUSY, 0);
            broker.append(OLD, 100);
            RecordBatch damaged = broker.append(OLD, 100);
            broker.append(OLD, 100);
            IntStream.range(0, 50).forEach(batch -> broker.append(BUSY, 60_000));
            broker.opened().database().flushRows();
            new CrashImage(directory).flipBit(damaged, bit);

            assertThatThrownBy(broker::pass).isInstanceOf(LogDamage.class);

            assertThat(broker.opened().tables()).allMatch(DataTable::hasRuns);
            LogStore store = broker.opened().store();
            assertThat(store.read(new LogId(OLD), 0, 1, 1).nextOffset()).isEqualTo(1);
            assertThat(store.read(new LogId(OLD), 2, 3, 1).nextOffset()).isEqualTo(3);
            assertThatThrownBy(() -> store.read(new LogId(OLD), 0, 3, 1 << 20))
                    .isInstanceOfSatisfying(
                            LogDamage.class,
                            damage -> assertThat(damage.offset()).isEqualTo(1));
        }
    }

    @Test
    void shouldReportATableThatCannotBeReadAndKeepRunning() throws IOException {
        try (OpenStore opened = OpenStore.in(directory, OpenStore.SMALL, OpenStore.FORCED, () -> Long.MAX_VALUE)) {
            TestLog log = TestLog.created(opened.store());
            log.append(1);
            opened.store().reclaim();
            Files.write(opened.tables().get(0).path(), new byte[0]);

            assertThatThrownBy(opened.store()::reclaim)
                    .isInstanceOf(LogDamage.class)
                    .hasMessageContaining("cannot read");

            log.append(1);
            assertThat(opened.store().read(log.id(), 1, 2, 1).nextOffset()).isEqualTo(2);
        }
    }

    @Test
    void shouldLeaveABatchThatItDoesNotRecogniseAndComeToRest() throws IOException {
        try (VirtualBroker broker = new VirtualBroker(directory, 1L << 40, null, false)) {
            broker.create(OLD, VirtualBroker.FOR_EVER);
            broker.create(BUSY, 0);
            RecordBatch damaged = broker.append(OLD, 100);
            broker.append(OLD, 100);
            IntStream.range(0, 50).forEach(batch -> broker.append(BUSY, 60_000));
            broker.opened().database().flushRows();
            new CrashImage(directory).flipBit(damaged, 100);
            damaged.stamp(1L << 28, 1, damaged.appendTimeMillis());
            new CrashImage(directory).flipBit(damaged, 50);

            assertThatThrownBy(broker::pass).isInstanceOf(LogDamage.class);
            long copied = broker.usage().copiedBytes();
            broker.passes(3);

            assertThat(broker.opened().tables()).extracting(DataTable::hasRuns).containsExactly(false, true);
            assertThat(broker.usage().copiedBytes()).isEqualTo(copied);
            assertThat(broker.opened().store().read(new LogId(OLD), 1, 2, 1).nextOffset())
                    .isEqualTo(2);
        }
    }
}
