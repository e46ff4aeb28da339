package io.thalweg.broker.transaction.partition;

import io.thalweg.broker.transaction.OpenTransaction;
import org.jspecify.annotations.Nullable;

/**
 * A committed marker in the index of markers.
 *
 * @param before the totals of all earlier markers
 * @param ended the transaction that the marker ended; null if it had no batch in this log
 */
record MarkerEntry(
        long offset,
        Totals before,
        boolean committed,
        @Nullable OpenTransaction ended) {
    /** Running counts of a replica. Only differences are meaningful, because replicas begin at different offsets. */
    record Totals(long markers, long abortedRecords) {
        static final Totals ZERO = new Totals(0, 0);
    }

    /** The transaction whose batches this marker hides; null if there is none. */
    @Nullable
    OpenTransaction aborted() {
        return committed ? null : ended;
    }

    Totals after() {
        OpenTransaction aborted = aborted();
        return new Totals(before.markers() + 1, before.abortedRecords() + (aborted == null ? 0 : aborted.records()));
    }
}
