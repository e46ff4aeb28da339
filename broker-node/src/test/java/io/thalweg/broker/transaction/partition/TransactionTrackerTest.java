package io.thalweg.broker.transaction.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionFixtures;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.OpenTransaction;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TransactionTrackerTest {
    private static final BatchSeed SEED = new BatchSeed(1, 2, 0);
    private static final LogId LOG = new LogId(1);

    private final MemoryLogStore store = new MemoryLogStore();
    private TransactionTracker tracker = new TransactionTracker(store, LOG);
    private long end;

    @BeforeEach
    void createLog() {
        store.recover();
        store.write(new LogChanges().create(LOG, SEED));
    }

    @Test
    void shouldKeepATransactionOpenUntilItsMarkerIsCommitted() {
        RecordBatch batch = batch(1, 1, "a", "b");
        marker(1, 1, false);
        tracker.committed(2);
        assertThat(tracker.view().stableUpTo(2)).isZero();

        tracker.truncated(2);
        end = 2;
        marker(1, 1, true);
        tracker.committed(3);

        assertThat(tracker.view().stableUpTo(3)).isEqualTo(3);
        assertThat(tracker.view().isAborted(batch)).isFalse();
    }

    @Test
    void shouldKnowAnAbortBeforeDuringAndAfterItsWrite() {
        RecordBatch first = batch(1, 1, "a");
        RecordBatch next = batch(1, 2, "b");
        marker(1, 2, true);
        marker(1, 1, false);
        marker(1, 2, false);
        tracker.committed(end);
        TransactionView early = tracker.view();
        LogChanges changes = new LogChanges();
        tracker.store(end, changes);
        assertThat(tracker.view().isAborted(first)).isTrue();

        store.write(changes);
        tracker.written();

        assertThat(early.isAborted(first)).isTrue();
        assertThat(early.hiddenOffsets(0, 2)).isEqualTo(1);
        assertThat(tracker.view().isAborted(first)).isTrue();
        assertThat(restarted(end).isAborted(first)).isTrue();
        assertThat(tracker.view().isAborted(next))
                .as("only the first marker counts")
                .isFalse();
    }

    @Test
    void shouldRestoreOpenTransactionsOldestFirst() {
        batch(9, 1, "a");
        batch(3, 1, "b");
        batch(5, 1, "c");
        persist();
        batch(9, 1, "d", "e");
        marker(3, 1, true);
        persist();

        assertThat(restarted(end).open())
                .containsExactly(new OpenTransaction(9, 0, 1, 0, 3, 1_000), new OpenTransaction(5, 0, 1, 2, 1, 1_002));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReopenTransactionsWhoseMarkersWereCut(boolean byRecovery) {
        RecordBatch kept = batch(1, 1, "a");
        marker(1, 1, false);
        RecordBatch reopened = batch(2, 1, "b");
        marker(2, 1, false);
        batch(3, 1, "c");
        persist();

        end = 3;
        if (byRecovery) {
            LogChanges changes = new LogChanges();
            tracker.rewound(end, changes);
            store.write(changes);
        } else {
            restarted(end);
        }
        assertThat(tracker.view().open()).map(OpenTransaction::producerId).containsExactly(2L);
        marker(2, 1, true);
        persist();

        TransactionView view = restarted(end);
        assertThat(view.open()).isEmpty();
        assertThat(view.isAborted(kept)).isTrue();
        assertThat(view.isAborted(reopened)).isFalse();
        assertThat(view.hiddenOffsets(0, 3)).isEqualTo(2);
    }

    @Test
    void shouldCountMarkersAndAbortedRecordsFromAnyOffset() {
        batch(1, 1, "a", "b");
        marker(1, 1, true);
        batch(1, 2, "x", "x", "x");
        marker(1, 2, false);
        persist();
        batch(1, 3, "c");
        marker(1, 3, true);
        tracker.committed(end);

        long[] records = {3, 2, 1, 1, 1, 1, 1, 1};
        for (int from = 0; from < records.length; from++) {
            assertThat(8 - from - tracker.view().hiddenOffsets(from, 8))
                    .as("from %d", from)
                    .isEqualTo(records[from]);
        }
    }

    @Test
    void shouldKeepOnlyTheRowsOfTheRetainedLogThroughManyTransactions() {
        long retained = 100;
        for (int number = 1; number <= 20_000; number++) {
            batch(number, 1, "a");
            persist();
            marker(number, 1, false);
            if (number % 5_000 == 0) {
                persist();
                prune(end - 2 * retained);

                assertThat(rows()).isEqualTo(1 + 2 * retained);
            }
        }
    }

    /** A replica that was created after the aborted records were deleted has only their marker. */
    @Test
    void shouldIncludeTheLastAbortMarkerInTheEndEvenWithoutItsRecords() {
        batch(1, 1, "a");
        marker(1, 1, true);
        tracker.committed(end);
        assertThat(tracker.view().includingAborts(1, end)).isEqualTo(1);

        marker(2, 1, false);
        marker(3, 1, true);
        persist();

        assertThat(tracker.view().includingAborts(1, end)).isEqualTo(3);
        assertThat(restarted(end).includingAborts(1, end)).isEqualTo(3);
    }

    @Test
    void shouldStoreNothingForALogWithoutTransactions() {
        LogChanges changes = new LogChanges();

        tracker.store(10, changes);
        tracker.rewound(5, changes);

        assertThat(tracker.prune(5, changes)).isFalse();
        assertThat(changes.isEmpty()).isTrue();
        assertThat(tracker.view()).isSameAs(TransactionView.NONE);
    }

    private void prune(long storedStart) {
        boolean more = true;
        while (more) {
            int before = rows();
            LogChanges changes = new LogChanges();
            more = tracker.prune(storedStart, changes);
            store.write(changes);
            assertThat(before - rows()).isLessThanOrEqualTo(2 * TransactionTracker.MAX_PRUNED_MARKERS);
        }
    }

    private int rows() {
        AtomicInteger rows = new AtomicInteger();
        store.scan(LOG, TransactionRows.TABLE, new byte[0], (key, value) -> rows.incrementAndGet() > 0);
        return rows.get();
    }

    private TransactionView restarted(long highWatermark) {
        tracker = new TransactionTracker(store, LOG);
        tracker.recover(highWatermark);
        return tracker.view();
    }

    private void persist() {
        LogChanges changes = new LogChanges();
        tracker.store(end, changes);
        store.write(changes);
        tracker.written();
    }

    private RecordBatch batch(long producerId, long number, String... entries) {
        return append(TransactionFixtures.batch(SEED, producerId, number, 0, entries));
    }

    private void marker(long producerId, long number, boolean committed) {
        append(ControlRecords.transactionMarker(SEED, new TransactionMarker(producerId, number, committed)));
    }

    private RecordBatch append(RecordBatch batch) {
        batch.stamp(end, 1, 1_000 + end);
        end = batch.nextOffset();
        tracker.appended(batch);
        return batch;
    }
}
