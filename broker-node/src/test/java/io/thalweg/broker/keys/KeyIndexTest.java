package io.thalweg.broker.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.codec.compression.Codec;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What an index costs, and when it is built again. */
final class KeyIndexTest {
    private static final KeyScheme SCHEME = KeyScheme.of(0, 1);
    private static final int MANY = 100_000;

    private final IndexedLog log = new IndexedLog(SCHEME);

    @Test
    void shouldReadOneRowAndOneBatchForAKeyAndNoBatchForAnAbsentOne() {
        log.appendKeys(MANY);
        long first = log.append("k5");
        log.append("k5");
        log.keepUp();

        KeyResult present = log.find(KeyQuery.Kind.LATEST, "k5", 0);
        KeyResult absent = log.find(KeyQuery.Kind.LATEST, "other", 0);

        assertThat(present.records()).map(KeyedRecord::offset).containsExactly(first + 1);
        assertThat(present.readBytes()).isBetween(1L, 200L);
        assertThat(absent.latest()).isNull();
        assertThat(absent.readBytes()).isZero();
        assertThat(log.rows.finds()).isEqualTo(2);
    }

    @Test
    void shouldBoundTheMemoryOfAStepHoweverWellTheRecordsCompress() {
        for (int batch = 0; batch < 3; batch++) {
            BatchBuilder dense = new BatchBuilder(IndexedLog.SEED).codec(Codec.ZSTD);
            IntStream.range(0, 40_000).forEach(unused -> dense.add(new byte[] {'k'}, new byte[0], 0));
            log.append(dense.build());
        }

        log.index.catchUp(log.view(), 0);

        assertThat(log.index.end()).isEqualTo(40_000);
        assertThat(log.rows.maxRowsPerWrite()).isEqualTo(Generation.MAX_ROWS_PER_WRITE);
        assertThat(log.latest("k")).isEqualTo(119_999);
        assertThat(log.rows.rowCount()).isEqualTo(120_000);
    }

    @Test
    void shouldIndexNoRecordAgainAfterARestartOrAnElection() {
        log.appendKeys(5_000);
        log.keepUp();

        log.index = log.open(SCHEME);
        log.epoch++;

        assertThat(log.latest("k4999")).isEqualTo(4_999);
        assertThat(log.indexedRecords).isEqualTo(5_000);
    }

    @Test
    void shouldBuildAgainIfARecoveryHasReplacedRecordsBelowItsEnd() {
        log.append("a");
        log.append("lost");
        log.keepUp();

        log.rewind(1);
        log.append("new");

        assertThat(log.latest("new")).isEqualTo(1);
        assertThat(log.latest("lost")).isEqualTo(-1);
        assertThat(log.rows.generations()).hasSize(1);
    }

    @Test
    void shouldPaceAndPauseABuildAndNeverCallAKeyAbsent() {
        log.appendKeys(1_000);

        log.limit.diskSpace = false;
        assertThat(log.status(KeyQuery.Kind.LATEST, "k0")).isEqualTo(KeyLookup.Status.AWAITS_INDEX);
        log.limit.diskSpace = true;
        log.limit.open = false;
        assertThat(log.keepUp()).isFalse();
        assertThat(log.indexedRecords).isZero();

        log.limit.open = true;
        assertThat(log.latest("k0")).isZero();
        assertThat(log.limit.spentBytes).isPositive();
    }

    @Test
    void shouldNotPaceNewRecordsAndFollowAFewOnAFullDisk() {
        log.keepUp();
        log.limit.open = false;
        log.appendKeys(MANY);
        assertThat(log.keepUp()).isTrue();

        log.limit.diskSpace = false;
        long offset = log.append("k0");

        assertThat(log.latest("k0")).isEqualTo(offset);
    }

    @Test
    void shouldBoundRowsAndRebuildsOverManyRetentionPeriods() {
        int retained = 2_000;
        for (int round = 0; round < 200; round++) {
            log.appendKeys(200);
            log.startAt(Math.max(0, log.end - retained));
            log.keepUp();
            assertThat(log.rows.rowCount()).isLessThanOrEqualTo(2L * retained);
        }

        assertThat(log.indexedRecords).isLessThan(2 * log.end);
    }

    @Test
    void shouldBoundRowsOverManyCleanings() {
        for (int round = 0; round < 30; round++) {
            log.appendKeys(100);
            log.keepUp();
            log.clean();
            log.keepUp();
            assertThat(log.rows.rowCount()).isLessThanOrEqualTo(400);
        }

        assertThat(log.find(KeyQuery.Kind.HISTORY, "k7", 0).records()).hasSize(1);
    }

    @Test
    void shouldServeFromTheOldGenerationWhileTheNextIsBuilt() {
        log.appendKeys(3 * MANY);
        log.keepUp();
        log.startAt(2 * MANY);
        log.limit.open = false;

        assertThat(log.keepUp()).isFalse();

        assertThat(log.latest("k0")).isEqualTo(-1);
        assertThat(log.latest("k" + 2 * MANY)).isEqualTo(2 * MANY);
    }

    @Test
    void shouldRebuildWhenLookupsMeetManyRemovedRecords() {
        log.index = log.open(new KeyScheme(0, 1, key -> 0));
        log.appendKeys(1_000);
        IntStream.range(0, 100).forEach(unused -> log.append("hot"));
        log.keepUp();
        log.clean();
        log.keepUp();
        assertThat(log.rows.rowCount()).isEqualTo(1_100);

        assertThat(log.latest("k0")).isZero();
        log.keepUp();

        assertThat(log.rows.rowCount()).isEqualTo(1_001);
    }

    @Test
    void shouldRemoveTheRowsOfDeletedRecordsInTimeAndOnlyThen() {
        log.maxAgeMillis = 1_000;
        log.index = log.open(SCHEME);
        log.append("deleted");
        log.appendKeys(100);
        log.keepUp();
        log.nowMillis += 999;
        log.startAt(1);
        log.keepUp();
        assertThat(log.rows.rowCount()).isEqualTo(101);

        log.index = log.open(SCHEME);
        log.nowMillis += 1;
        log.keepUp();
        assertThat(log.rows.rowCount()).isEqualTo(100);

        log.nowMillis += 10_000;
        log.keepUp();
        assertThat(log.indexedRecords).isEqualTo(201);
    }

    @Test
    void shouldServeNoLookupWhileTheLogHasAMisplacedRecord() {
        KeyScheme half = KeyScheme.of(0, 2);
        List<String> keys = IntStream.range(0, 20)
                .mapToObj(key -> "k" + key)
                .sorted(Comparator.comparing(key -> half.owns(StandardCharsets.UTF_8.encode(key))))
                .toList();
        log.append(keys.get(0));
        log.append(keys.get(19));
        log.keepUp();

        log.index = log.open(half);
        assertThat(log.status(KeyQuery.Kind.PLACEMENT, "")).isEqualTo(KeyLookup.Status.MISPLACED);

        log.startAt(1);
        assertThat(log.latest(keys.get(19))).isEqualTo(1);
    }
}
