package io.thalweg.system.chaos.history;

import java.util.List;
import java.util.Map;

/**
 * What transactional writers and copying groups did, and what readers of committed records saw.
 *
 * @param input the topic of the writers; its {@code writes} are only those outside transactions
 * @param firstReadNanos when a reader first received each input value
 * @param output the topic of the copies; it has no {@code writes}
 * @param unstable the partitions whose last stable offset did not reach the high watermark in the end
 */
public record TransactionHistory(
        List<Transaction> transactions,
        LogHistory input,
        Map<Long, Long> firstReadNanos,
        List<CopyGroup> groups,
        LogHistory output,
        List<String> unstable) {
    public TransactionHistory {
        transactions = List.copyOf(transactions);
        firstReadNanos = Map.copyOf(firstReadNanos);
        groups = List.copyOf(groups);
        unstable = List.copyOf(unstable);
    }
}
