package io.thalweg.system.chaos.history;

import java.util.ArrayList;
import java.util.List;

/**
 * The rules of transactions. The input must also keep all {@link LogRules}, with each record counted as acknowledged,
 * refused or unknown according to its transaction. That excludes lost transactions (C1), duplicates (C4) and aborted
 * reads (C5). C17: no transaction stays open.
 */
public final class TransactionRules {
    private TransactionRules() {}

    public static List<Finding> findings(TransactionHistory history) {
        List<Finding> findings = new ArrayList<>(LogRules.findings(inputWithTransactions(history)));
        findings.addAll(AtomicityRule.findings(history));
        findings.addAll(ExactlyOnceRule.findings(history));
        findings.addAll(LossRule.findings(history.output()));
        findings.addAll(PlaceRule.findings(history.output()));
        findings.addAll(ReaderRule.findings(history.output()));
        findings.addAll(ReplicaRule.findings(history.output()));
        history.unstable().forEach(partition -> findings.add(new Finding("C17", "still open: " + partition)));
        return findings;
    }

    private static LogHistory inputWithTransactions(TransactionHistory history) {
        LogHistory input = history.input();
        List<Write> writes = new ArrayList<>(input.writes());
        history.transactions().forEach(transaction -> writes.addAll(transaction.writes()));
        return new LogHistory(writes, input.sights(), input.ends(), input.dumps());
    }
}
