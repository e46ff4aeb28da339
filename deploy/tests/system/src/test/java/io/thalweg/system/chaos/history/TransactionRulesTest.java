package io.thalweg.system.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Each test changes one fact of a correct history, and expects exactly the rules that forbid it. */
final class TransactionRulesTest {
    private static final int GROUP = 1;

    private final List<Transaction> transactions = new ArrayList<>(List.of(
            new Transaction(1, Map.of(10L, 0, 11L, 1), 100, Outcome.DONE, false),
            new Transaction(1, Map.of(12L, 0, 13L, 1), Transaction.NEVER, Outcome.REFUSED, false),
            new Transaction(2, Map.of(20L, 0, 21L, 1), 200, Outcome.UNKNOWN, false),
            new Transaction(3, Map.of(30L, 0, 31L, 1), 300, Outcome.UNKNOWN, true)));
    private final List<Sight> input = new ArrayList<>(List.of(at(0, 0, 10), at(1, 0, 11)));
    private final List<Sight> inputReads = new ArrayList<>(input);
    private final Map<Long, Long> firstReadNanos = new HashMap<>(Map.of(10L, 101L, 11L, 150L));
    private final List<Sight> output = new ArrayList<>(List.of(copy(0, 10), copy(1, 11)));
    private final List<Sight> outputReads = new ArrayList<>(output);
    private final Map<Integer, Long> committed = new HashMap<>(Map.of(0, 1L, 1, 1L));
    private final List<String> unstable = new ArrayList<>();

    private static Sight at(int partition, long offset, long value) {
        return new Sight("reader", partition, offset, value, 1);
    }

    private static Sight copy(long offset, long inputValue) {
        return at(0, offset, CopyGroup.copyOf(GROUP, inputValue));
    }

    private static LogHistory log(List<Sight> reads, List<Sight> stored) {
        return new LogHistory(List.of(), reads, List.of(), Map.of("broker 1", stored, "broker 2", stored));
    }

    private List<String> broken() {
        TransactionHistory history = new TransactionHistory(
                transactions,
                log(inputReads, input),
                firstReadNanos,
                List.of(new CopyGroup("copiers", GROUP, committed)),
                log(outputReads, output),
                unstable);
        return TransactionRules.findings(history).stream()
                .map(Finding::rule)
                .distinct()
                .toList();
    }

    @Test
    void shouldAcceptAnUnknownOutcomeWithoutAnyRecord() {
        assertThat(broken()).isEmpty();
    }

    @Test
    void shouldAcceptAnUnknownOutcomeWithAllRecords() {
        input.addAll(List.of(at(0, 4, 20), at(1, 4, 21)));

        assertThat(broken()).isEmpty();
    }

    @Test
    void shouldFindATornTransactionWithAnUnknownOutcome() {
        input.add(at(0, 4, 20));

        assertThat(broken()).containsExactly("C7");
    }

    @Test
    void shouldFindALostTransaction() {
        transactions.add(new Transaction(1, Map.of(14L, 0, 15L, 1), 400, Outcome.DONE, false));

        assertThat(broken()).containsExactly("C1");
    }

    @Test
    void shouldFindACommitThatLostOnePartition() {
        transactions.add(new Transaction(1, Map.of(14L, 0, 15L, 1), 400, Outcome.DONE, false));
        input.add(at(0, 4, 14));

        assertThat(broken()).containsExactly("C1", "C7");
    }

    @Test
    void shouldFindAnAbortedTransactionInTheFinalLog() {
        input.addAll(List.of(at(0, 2, 12), at(1, 2, 13)));

        assertThat(broken()).containsExactly("C5");
    }

    @Test
    void shouldFindAnAbortedReadThatTheFinalLogHides() {
        inputReads.add(at(0, 2, 12));

        assertThat(broken()).containsExactly("C1", "C5");
    }

    @Test
    void shouldFindAReadBeforeTheCommitWasRequested() {
        firstReadNanos.put(11L, 99L);

        assertThat(broken()).containsExactly("C6");
    }

    @Test
    void shouldFindADuplicateRecord() {
        input.add(at(0, 4, 10));

        assertThat(broken()).containsExactly("C4");
    }

    @Test
    void shouldFindAReaderThatPassedAnOpenTransaction() {
        input.addAll(List.of(at(0, 4, 20), at(1, 4, 21)));
        inputReads.set(0, at(0, 4, 20));

        assertThat(broken()).containsExactly("C11");
    }

    @Test
    void shouldFindACommitOfAFencedProducer() {
        input.addAll(List.of(at(0, 4, 30), at(1, 4, 31)));

        assertThat(broken()).containsExactly("C19");
    }

    @Test
    void shouldFindARecordThatWasCopiedTwice() {
        output.add(copy(3, 10));

        assertThat(broken()).containsExactly("C16", "C4");
    }

    @Test
    void shouldFindAnOffsetThatIsAheadOfTheOutput() {
        input.addAll(List.of(at(0, 4, 20), at(1, 4, 21)));
        committed.put(0, 5L);

        assertThat(broken()).containsExactly("C16");
    }

    @Test
    void shouldFindOutputThatIsAheadOfTheOffset() {
        committed.remove(1);

        assertThat(broken()).containsExactly("C16");
    }

    @Test
    void shouldFindACopyOfAnAbortedRecord() {
        output.add(copy(3, 12));

        assertThat(broken()).containsExactly("C16");
    }

    @Test
    void shouldFindAReadOfAnAbortedCopy() {
        outputReads.add(copy(3, 11));

        assertThat(broken()).containsExactly("C1", "C4");
    }

    @Test
    void shouldFindATransactionThatStaysOpen() {
        unstable.add("input-0");

        assertThat(broken()).containsExactly("C17");
    }
}
