package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scrubber gets to every table, although the store changes and restarts. */
class ScrubberTest {
    private static final int KEPT = 1;
    private static final int BUSY = 2;
    private static final int WHOLE_TABLE_BYTES = 1_000_000;

    @TempDir
    Path directory;

    @Test
    void shouldCheckRunTablesWhileTheJournalGrowsFasterThanItIsScrubbed() throws IOException {
        try (VirtualBroker broker = new VirtualBroker(directory, 1L << 40, null, true)) {
            broker.create(KEPT, VirtualBroker.FOR_EVER);
            broker.create(BUSY, 4L * WHOLE_TABLE_BYTES);
            broker.append(KEPT, 2_000);
            writeAndScrub(broker, 6);
            List<DataTable> tables = broker.opened().tables();
            DataTable runs = tables.get(tables.size() - 1);
            assertThat(runs.hasRuns()).isTrue();
            Files.write(runs.path(), new byte[0]);

            assertThatThrownBy(() -> writeAndScrub(broker, 8)).isInstanceOf(LogDamage.class);
        }
    }

    private static void writeAndScrub(VirtualBroker broker, int passes) {
        for (int pass = 0; pass < passes; pass++) {
            broker.append(BUSY, WHOLE_TABLE_BYTES);
            broker.append(BUSY, WHOLE_TABLE_BYTES);
            broker.pass();
        }
    }

    /** Without a stored position, the clock decides where a start begins: here always at the same table. */
    @Test
    void shouldContinueAfterARestart() {
        int tables = 32;
        try (VirtualBroker broker = new VirtualBroker(directory, 1L << 40, null, true)) {
            broker.create(KEPT, VirtualBroker.FOR_EVER);
            List<RecordBatch> batches = IntStream.range(0, tables)
                    .mapToObj(table -> broker.append(KEPT, WHOLE_TABLE_BYTES + table))
                    .toList();
            long[] scrubbed = new long[3];
            for (int start = 0; start < scrubbed.length; start++) {
                broker.restart();
                broker.opened().store().useTableFamilies();
                broker.passAfter(tables * 30_000L);
                scrubbed[start] = broker.usage().scrubbedBytes();
            }

            assertThat(scrubbed).doesNotHaveDuplicates();
            assertThat(batches)
                    .extracting(batch -> (long) batch.length())
                    .contains(scrubbed[0], scrubbed[1], scrubbed[2]);
        }
    }
}
