package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.LogId;
import io.thalweg.harness.ReleaseOnly;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The costs of the store as rules: space, writes and reads, at a 64th of the usual sizes. */
@ReleaseOnly("measures costs, in up to three minutes of CPU time")
class StoreCostTest {
    private static final long MEBIBYTE = OpenStore.MEBIBYTE;
    private static final long LARGE_DISK = 1L << 40;
    private static final int BATCH_BYTES = 16 << 10;

    /** 512 MiB, to scale. */
    private static final long OVERHEAD_BYTES = 8 * MEBIBYTE;

    private static final int KEPT = 1;
    private static final int BUSY = 2;
    private static final int IDLE = 3;

    @TempDir
    Path directory;

    private VirtualBroker broker(long diskBytes) {
        return new VirtualBroker(directory, diskBytes, null, false);
    }

    private static void assertCompact(VirtualBroker broker) {
        assertThat(broker.usedBytes()).isLessThan(broker.liveBytes() * 6 / 5 + OVERHEAD_BYTES);
    }

    @Test
    void shouldCopyNextToNothingWithOneRetention() {
        try (VirtualBroker broker = broker(LARGE_DISK)) {
            broker.create(IDLE, VirtualBroker.FOR_EVER);
            broker.append(IDLE, 10);
            broker.tellRetention();
            IntStream.range(10, 22).forEach(log -> broker.create(log, MEBIBYTE));
            for (int pass = 0; pass < 40; pass++) {
                IntStream.range(0, 96).forEach(batch -> broker.append(10 + batch % 12, BATCH_BYTES));
                broker.pass();
                assertCompact(broker);
            }
            assertThat(broker.copiedPerProduced()).isLessThan(0.01);
            broker.assertComplete();
        }
    }

    @Test
    void shouldCopyATenthOnceIfATenthIsKeptForEver() {
        try (VirtualBroker broker = broker(LARGE_DISK)) {
            broker.create(KEPT, VirtualBroker.FOR_EVER);
            broker.create(BUSY, 2 * MEBIBYTE);
            for (int pass = 0; pass < 40; pass++) {
                IntStream.range(0, 130).forEach(batch -> broker.append(batch % 10 == 0 ? KEPT : BUSY, BATCH_BYTES));
                broker.pass();
                assertCompact(broker);
            }
            assertThat(broker.copiedPerProduced()).isBetween(0.05, 0.11);
            broker.restart();
            broker.assertComplete();
        }
    }

    @Test
    void shouldKeepAcceptingWritesWith85PercentOfTheDiskLive() {
        long disk = 128 * MEBIBYTE;
        try (VirtualBroker broker = broker(disk)) {
            broker.create(IDLE, VirtualBroker.FOR_EVER);
            broker.append(IDLE, 10);
            broker.create(KEPT, disk * 60 / 100);
            broker.create(BUSY, disk * 25 / 100);
            while (broker.producedBytes() < 5 * disk) {
                IntStream.range(0, 128).forEach(batch -> broker.append(batch % 4 == 0 ? KEPT : BUSY, BATCH_BYTES));
                assertThat(broker.freeBytes()).isGreaterThan(VirtualBroker.RESERVE_BYTES);
                broker.pass();
            }
            assertThat(broker.liveBytes()).isGreaterThanOrEqualTo(disk * 85 / 100);
            broker.assertComplete();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFreeAFullDiskInOnePass(boolean deletes) {
        try (VirtualBroker broker = broker(24 * MEBIBYTE)) {
            broker.create(KEPT, VirtualBroker.FOR_EVER);
            broker.create(BUSY, VirtualBroker.FOR_EVER);
            while (broker.freeBytes() > 2 * MEBIBYTE) {
                IntStream.range(0, 8).forEach(batch -> broker.append(batch % 4 == 0 ? BUSY : KEPT, BATCH_BYTES));
            }
            broker.pass();
            assertThat(broker.usage().copiedBytes()).as("copied without a gain").isZero();

            if (deletes) {
                broker.delete(BUSY);
            } else {
                broker.retain(BUSY, 0);
            }
            broker.pass();

            assertThat(broker.freeBytes()).isGreaterThan(VirtualBroker.RESERVE_BYTES);
            broker.assertComplete();
        }
    }

    @Test
    void shouldComeToRestWithSmallBatches() {
        try (VirtualBroker broker = new VirtualBroker(directory, LARGE_DISK, Duration.ofMinutes(1), true)) {
            IntStream.range(0, 100).forEach(log -> broker.create(log, VirtualBroker.FOR_EVER));
            IntStream.range(0, 60_000).forEach(batch -> broker.append(batch % 100, 10));
            broker.passes(3);
            assertCompact(broker);
            long frame = lastFrame(broker);
            List<DataTable> tables = broker.opened().tables();

            broker.passes(50);

            assertThat(lastFrame(broker)).isEqualTo(frame);
            assertThat(broker.opened().tables()).isEqualTo(tables);
            broker.assertComplete();
        }
    }

    private static long lastFrame(VirtualBroker broker) {
        broker.opened().store().sync();
        return broker.opened().database().durableFrame();
    }

    @Test
    void shouldSortTheSmallBatchesOfManyLogsIntoRuns() {
        try (VirtualBroker broker = broker(LARGE_DISK)) {
            IntStream.range(0, 20).forEach(log -> broker.create(log, VirtualBroker.FOR_EVER));
            IntStream.range(0, 16_000).forEach(batch -> broker.append(batch % 20, 1_000));
            assertThat(reads(broker, 7, 700)).isEqualTo(700);

            broker.passes(2);

            assertThat(reads(broker, 7, 700)).isLessThanOrEqualTo(3);
            broker.assertComplete();
        }
    }

    /** Returns how many separate ranges of files hold the beginning of a log. */
    private static int reads(VirtualBroker broker, int number, long end) {
        LogId log = new LogId(number);
        int reads = 0;
        try (IndexCursor cursor = IndexCursor.below(broker.opened().database(), log, end)) {
            IndexEntry before = null;
            for (IndexEntry entry = cursor.from(log, 0); entry != null; entry = cursor.next(log)) {
                reads += before != null && entry.adjoins(before) ? 0 : 1;
                before = entry;
            }
        }
        return reads;
    }

    @Test
    void shouldNotSortBatchesThatExpireSoon() {
        try (VirtualBroker broker = broker(LARGE_DISK)) {
            IntStream.range(0, 20).forEach(log -> broker.create(log, 200 << 10));
            for (int pass = 0; pass < 20; pass++) {
                IntStream.range(0, 240).forEach(batch -> broker.append(batch % 20, 4_000));
                broker.pass();
            }
            broker.passes(2);

            assertThat(broker.usage().copiedBytes()).isZero();
        }
    }

    /** A busy, a quiet and an idle log, with daily erasure and a restart every week. */
    @Test
    void shouldCostTheSameAfterAMonth() {
        long passMillis = Duration.ofMinutes(5).toMillis();
        try (VirtualBroker broker = new VirtualBroker(directory, 64 * MEBIBYTE, Duration.ofDays(1), false)) {
            broker.create(IDLE, VirtualBroker.FOR_EVER);
            broker.append(IDLE, 10);
            broker.create(KEPT, VirtualBroker.FOR_EVER);
            broker.create(BUSY, 4 * MEBIBYTE);
            for (int day = 1; day <= 30; day++) {
                for (long millis = 0; millis < Duration.ofDays(1).toMillis(); millis += passMillis) {
                    broker.append(KEPT, 1_000);
                    IntStream.range(0, 10).forEach(batch -> broker.append(BUSY, 3_000));
                    broker.passAfter(passMillis);
                }
                assertCompact(broker);
                assertThat(broker.opened().tables()).hasSizeLessThan(100);
                assertThat(collectorRows(broker))
                        .isLessThan(3 * broker.opened().tables().size() + 10);
                if (day % 7 == 0) {
                    broker.restart();
                }
            }
            broker.assertComplete();
        }
    }

    private static int collectorRows(VirtualBroker broker) {
        List<byte[]> keys = new ArrayList<>();
        byte[] end = {Byte.MAX_VALUE};
        StateReader.scan(broker.opened().database(), StateRows.extentsPrefix(), end, (key, value) -> keys.add(key));
        return keys.size();
    }
}
