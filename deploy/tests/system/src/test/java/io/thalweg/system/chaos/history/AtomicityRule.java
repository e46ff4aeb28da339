package io.thalweg.system.chaos.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * C6: no record is read before its transaction's commit was requested. C7: a transaction is stored whole or not at all,
 * also if its outcome is unknown. C19: a fenced producer commits nothing.
 */
final class AtomicityRule {
    private AtomicityRule() {}

    static List<Finding> findings(TransactionHistory history) {
        List<Finding> findings = new ArrayList<>();
        history.transactions().forEach(transaction -> earlyReads(history, transaction, findings));
        history.input().dumps().forEach((broker, records) -> {
            Set<Long> stored = records.stream().map(Sight::value).collect(Collectors.toSet());
            history.transactions().forEach(transaction -> stored(broker, stored, transaction, findings));
        });
        return findings;
    }

    private static void earlyReads(TransactionHistory history, Transaction transaction, List<Finding> findings) {
        for (long value : transaction.partitionByValue().keySet()) {
            Long read = history.firstReadNanos().get(value);
            if (read != null && read < transaction.commitInvokedNanos()) {
                findings.add(new Finding("C6", "value " + value + " was read before the commit of " + transaction));
            }
        }
    }

    private static void stored(String broker, Set<Long> stored, Transaction transaction, List<Finding> findings) {
        Set<Long> values = transaction.partitionByValue().keySet();
        List<Long> present = values.stream().filter(stored::contains).sorted().toList();
        if (!present.isEmpty() && present.size() < values.size()) {
            findings.add(new Finding("C7", broker + " has only " + present + " of the " + transaction));
        }
        if (transaction.fenced() && (!present.isEmpty() || transaction.outcome() == Outcome.DONE)) {
            findings.add(new Finding("C19", "a fenced producer committed the " + transaction));
        }
    }
}
