package io.thalweg.broker.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.keys.KeyLookup.Status;
import io.thalweg.broker.keys.KeyQuery.Kind;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.ErasureMarks;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.TransactionFixtures;
import io.thalweg.broker.record.TransactionMarker;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lookups that spare the index and the log: from the cache, and without the newest rows. */
final class HotKeysTest {
    private final IndexedLog log = new IndexedLog(KeyScheme.of(0, 1));

    private static KeyQuery query(Kind kind) {
        return KeyQuery.of(kind, StandardCharsets.UTF_8.encode("k"));
    }

    private boolean isRecalled() {
        return new KeyLookup(query(Kind.LATEST)).recall(log.index, log::view);
    }

    @Test
    void shouldReadNoFileForAHotKeyNorWhileRecalling() {
        long offset = log.append("k");
        log.keepUp();
        assertThat(isRecalled()).isFalse();
        assertThat(log.rows.finds()).isZero();
        long readBytes = log.find(Kind.LATEST, "k", 0).readBytes();

        assertThat(log.store.evict()).isNotDone();

        assertThat(isRecalled()).isTrue();
        assertThat(log.latest("k")).isEqualTo(offset);
        assertThat(log.find(Kind.LATEST, "k", 0).readBytes()).isEqualTo(readBytes);
        assertThat(log.rows.finds()).isOne();
    }

    @Test
    void shouldFollowWritesAndErasures() {
        log.append("other");
        assertThat(log.latest("k")).isEqualTo(-1);
        long offset = log.append("k");
        assertThat(isRecalled()).isFalse();
        assertThat(log.latest("k")).isEqualTo(offset);

        var tombstone = new BatchBuilder(IndexedLog.SEED).add(PlainRecord.of(new byte[] {'k'}, null, 0));
        log.append(ErasureMarks.mark(tombstone.build(), IndexedLog.SEED));

        assertThat(isRecalled()).isFalse();
        assertThat(log.latest("k")).isEqualTo(-1);
        assertThat(log.rows.finds()).isOne();
    }

    @Test
    void shouldHideATrimmedRecordUntilTheTrimIsUndone() {
        long offset = log.append("k");
        log.append("other");
        assertThat(log.latest("k")).isEqualTo(offset);

        log.trimmedTo = offset + 1;
        assertThat(log.latest("k")).isEqualTo(-1);
        log.index.drop();
        assertThat(log.latest("k")).isEqualTo(-1);

        log.trimmedTo = 0;
        assertThat(log.latest("k")).isEqualTo(offset);
    }

    @Test
    void shouldReadAgainAfterACleaningOrAnElection() {
        log.append("k");
        long offset = log.append("k");
        for (Runnable change : List.<Runnable>of(log::clean, () -> log.epoch++)) {
            assertThat(log.latest("k")).isEqualTo(offset);
            assertThat(isRecalled()).isTrue();
            change.run();
            log.index.catchUp(log.view(), log.nowMillis);
            assertThat(isRecalled()).isFalse();
        }
    }

    @Test
    void shouldForgetTheRecordsOfATruncatedLog() {
        log.append("other");
        long offset = log.append("k");
        assertThat(log.latest("k")).isEqualTo(offset);

        log.rewind(offset);
        log.append("other");

        assertThat(log.latest("k")).isEqualTo(-1);
    }

    @Test
    void shouldNotKeepWhatOnlyItsOwnTransactionSees() {
        long offset = log.append(TransactionFixtures.batch(IndexedLog.SEED, 7, 1, 0, "k=value"));
        var own = new KeyLookup(query(Kind.LATEST), new KeyVisibility(7, 1, Long.MAX_VALUE, List.of()));
        assertThat(log.run(own)).isEqualTo(Status.DONE);
        assertThat(own.result().records()).map(KeyedRecord::offset).containsExactly(offset);

        assertThat(log.latest("k")).isEqualTo(-1);
        log.append(ControlRecords.transactionMarker(IndexedLog.SEED, new TransactionMarker(7, 1, false)));
        assertThat(log.latest("k")).isEqualTo(-1);
    }

    @Test
    void shouldStayWithinItsBudgetAndReuseTheSpaceOfADeletedIndex() {
        log.appendKeys(1_000);
        for (int key = 0; key < 1_000; key++) {
            assertThat(log.latest("k" + key)).isEqualTo(key);
        }
        assertThat(log.hotKeys.bytes()).isBetween(IndexedLog.HOT_KEY_BYTES / 2L, (long) IndexedLog.HOT_KEY_BYTES);

        log.index.drop();

        assertThat(isRecalled()).isFalse();
        long offset = log.append("k");
        assertThat(log.latest("k")).isEqualTo(offset);
        assertThat(isRecalled()).isTrue();
        assertThat(log.hotKeys.bytes()).isLessThanOrEqualTo(IndexedLog.HOT_KEY_BYTES);
    }

    @Test
    void shouldNotAnswerFromTheEntriesOfADeletedIndex() {
        long first = log.append("k");
        assertThat(log.latest("k")).isEqualTo(first);
        long bytes = log.hotKeys.bytes();

        log.index.drop();
        long second = log.append("k");
        log.keepUp();

        assertThat(log.hotKeys.bytes()).isEqualTo(bytes);
        assertThat(isRecalled()).isFalse();
        assertThat(log.latest("k")).isEqualTo(second);
    }

    @Test
    void shouldLeaveOnlyAFewUnindexedRecordsToTheCondition() {
        log.append("k");
        log.keepUp();
        long unindexed = log.append("k");

        assertThat(log.find(Kind.INDEXED_VERSION, "k", 0).asCondition().checkedEnd())
                .isEqualTo(unindexed);

        log.appendKeys(2_000);
        assertThat(log.find(Kind.INDEXED_VERSION, "k", 0).records())
                .map(KeyedRecord::offset)
                .containsExactly(unindexed);
    }

    @Test
    void shouldNotWaitForATransactionThatAnUnindexedRecordHasOvertaken() {
        log.append(TransactionFixtures.batch(IndexedLog.SEED, 7, 1, 0, "k=value"));
        log.keepUp();
        long offset = log.append("k");

        assertThat(log.find(Kind.INDEXED_VERSION, "k", 0).records())
                .map(KeyedRecord::offset)
                .containsExactly(offset);
    }
}
