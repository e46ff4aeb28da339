package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read checks the leader epoch and the append time of a batch, which its checksum does not cover. */
class BatchStampTest {
    private static final int IN_LEADER_EPOCH = 21;
    private static final int IN_APPEND_TIME = 26;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {IN_LEADER_EPOCH, IN_APPEND_TIME})
    void shouldReportAFlippedBitInAStamp(int headerByte) throws IOException {
        RecordBatch second;
        try (OpenStore opened = OpenStore.in(directory, OpenStore.SMALL)) {
            TestLog log = TestLog.created(opened.store());
            log.append(1);
            log.epoch(16);
            log.valueBytes(32 << 10);
            second = log.append(1);
            log.epoch(17);
            log.append(1);
            log.state(0, 3, 3);
        }
        // The replay moves the batches from the journal into a table.
        OpenStore.in(directory, OpenStore.SMALL).close();
        new CrashImage(directory).flipBit(second, headerByte * Byte.SIZE);

        try (OpenStore opened = OpenStore.in(directory, OpenStore.SMALL)) {
            assertThatThrownBy(() -> opened.store().read(TestLog.ID, 0, 3, 1 << 20))
                    .isInstanceOfSatisfying(
                            LogDamage.class,
                            damage -> assertThat(damage.offset()).isEqualTo(1));
            assertThat(opened.store().read(TestLog.ID, 0, 1, 1).nextOffset()).isEqualTo(1);
            assertThat(opened.store().read(TestLog.ID, 2, 3, 1).nextOffset()).isEqualTo(3);
        }
    }

    @Test
    void shouldReportNoDamageWhileTheEpochOfAnOffsetChanges() {
        try (OpenStore opened = OpenStore.in(directory, OpenStore.SMALL)) {
            TestLog log = TestLog.created(opened.store());
            log.append(1);
            long chain = log.chain();
            CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> {
                for (int epoch = 2; epoch < 300; epoch++) {
                    log.epoch(epoch);
                    log.append(1);
                    log.truncate(1, chain);
                }
            });

            while (!writes.isDone()) {
                assertThat(opened.store()
                                .read(TestLog.ID, 0, Long.MAX_VALUE, 1 << 20)
                                .nextOffset())
                        .isPositive();
            }
            writes.join();
        }
    }
}
