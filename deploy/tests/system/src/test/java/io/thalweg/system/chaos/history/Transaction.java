package io.thalweg.system.chaos.history;

import java.util.List;
import java.util.Map;

/**
 * One transaction of a writer, and what the writer was told. Times are of one monotonic clock.
 *
 * @param partitionByValue its records; each value is unique in the history, and the values of a writer grow
 * @param commitInvokedNanos when the writer asked to commit; {@link #NEVER} if it did not
 * @param outcome {@link Outcome#REFUSED} if the writer aborted, abandoned the transaction, or was told that it aborted
 * @param fenced whether another producer had initialized the same id before the writer asked to commit
 */
public record Transaction(
        int writer, Map<Long, Integer> partitionByValue, long commitInvokedNanos, Outcome outcome, boolean fenced) {
    public static final long NEVER = Long.MAX_VALUE;

    public Transaction {
        partitionByValue = Map.copyOf(partitionByValue);
    }

    /** The records as plain writes, each with the outcome of the whole transaction. */
    List<Write> writes() {
        return partitionByValue.entrySet().stream()
                .map(record -> new Write(writer, record.getKey(), record.getValue(), 0, 0, outcome, -1))
                .toList();
    }

    @Override
    public String toString() {
        return "transaction of writer " + writer + " with values "
                + partitionByValue.keySet().stream().sorted().toList() + " (" + outcome + ")";
    }
}
