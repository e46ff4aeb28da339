package io.thalweg.broker.compaction;

import static io.thalweg.broker.compaction.ModelReplica.SEED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.CompactionRecords;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Cleanings of logs that have many more keys than the key map holds. */
final class ManyKeysTest {

    private static final int KEYS = 3_000;
    private static final int BATCH_RECORDS = 100;

    /** Holds about 190 of the keys. */
    private static final int MAP_BYTES = 6 << 10;

    private final ModelPartition partition = new ModelPartition();
    private long producedBytes;
    private long copiedBytes;

    @BeforeEach
    void countBytes() {
        partition.settings = new CleanerSettings(1, MAP_BYTES, 16 << 10, 0, 0);
        partition.onCommitted = batch -> {
            producedBytes += batch.isControl() ? 0 : batch.length();
            copiedBytes += CompactionRecords.isWithheld(batch) ? batch.length() : 0;
        };
    }

    @Test
    void shouldRemoveAllOldValuesWithOneCopy() {
        write(0, KEYS, "old");
        partition.clean();
        write(0, KEYS, "mid");
        write(0, KEYS, "new");
        long survivorBytes = producedBytes / 3;
        copiedBytes = 0;

        Cleaning.Result result = partition.clean();

        assertThat(result.removedRecords()).isEqualTo(2L * KEYS);
        assertHasEachKeyOnce(0, KEYS, "new");
        assertThat(copiedBytes).isLessThan(survivorBytes * 11 / 10);
    }

    @Test
    void shouldWriteAtMostTwiceWhatIsProduced() {
        for (int round = 0; round < 4; round++) {
            for (int first = 0; first < KEYS; first += 500) {
                write(first, first + 500, "v-" + round);
                for (int cleanings = 0; cleanings < 100 && partition.look().due(); cleanings++) {
                    partition.clean();
                }
            }
        }

        assertThat(copiedBytes).isPositive().isLessThanOrEqualTo(2 * producedBytes);
    }

    @Test
    void shouldReadTheLogAboutOncePerFullMap() {
        write(0, KEYS, "old");
        write(0, KEYS, "new");

        partition.clean();

        assertThat(partition.readBytes).isLessThan(30 * producedBytes);
    }

    @Test
    void shouldRemoveTheRightRecordsWhenTheLogStartMovesBetweenPasses() {
        write(0, KEYS, "old");
        partition.clean();
        write(0, KEYS / 2, "new");
        long[] start = {0};
        partition.meanwhile = () -> {
            start[0] += 37;
            if (start[0] < KEYS / 2) {
                partition.trim(start[0]);
            }
        };

        partition.clean();

        assertThat(partition.readAll())
                .extracting(read -> read.key() + "=" + read.value())
                .containsExactlyElementsOf(IntStream.range(KEYS / 2, KEYS + KEYS / 2)
                        .mapToObj(index -> key(index % KEYS) + (index < KEYS ? "=old" : "=new"))
                        .toList());
    }

    @Test
    void shouldTakeSeveralCleaningsWhenNotEvenOneBitPerRecordFits() {
        partition.settings = new CleanerSettings(1, 1_200, 16 << 10, 0, 0);
        for (int round = 0; round < 200; round++) {
            write(0, BATCH_RECORDS, "v-" + round);
        }

        long removedByFirst = partition.clean().removedRecords();
        for (int cleanings = 0; cleanings < 10; cleanings++) {
            partition.clean();
        }

        assertThat(removedByFirst).isBetween(1L, 100L * BATCH_RECORDS);
        assertHasEachKeyOnce(0, BATCH_RECORDS, "v-199");
    }

    private void assertHasEachKeyOnce(int from, int to, String value) {
        assertThat(partition.readAll())
                .extracting(read -> read.key() + "=" + read.value())
                .containsExactlyElementsOf(IntStream.range(from, to)
                        .mapToObj(index -> key(index) + "=" + value)
                        .toList());
    }

    private void write(int fromKey, int toKey, String value) {
        for (int first = fromKey; first < toKey; first += BATCH_RECORDS) {
            BatchBuilder batch = new BatchBuilder(SEED);
            for (int index = first; index < first + BATCH_RECORDS; index++) {
                batch.add(key(index).getBytes(UTF_8), value.getBytes(UTF_8), 5);
            }
            partition.append(batch.build());
        }
        partition.commit();
    }

    private static String key(int index) {
        return "account-" + (10_000_000 + index);
    }
}
