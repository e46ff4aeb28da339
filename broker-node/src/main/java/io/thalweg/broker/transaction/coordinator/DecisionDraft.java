package io.thalweg.broker.transaction.coordinator;

import java.util.ArrayList;
import java.util.List;

/** Collects the rows and effects of one call. */
final class DecisionDraft {
    private final List<TransactionRow> rows = new ArrayList<>();
    private final List<Runnable> effects = new ArrayList<>();
    private boolean mayUseReserve;

    void row(TransactionRow row) {
        rows.add(row);
    }

    /** Stores an id as it is at this moment. */
    void store(IdState state) {
        rows.add(TransactionRows.of(state));
        state.uncommitted++;
        effects.add(() -> state.uncommitted--);
    }

    /** Makes sure that the decision has a row, so that a deposed coordinator cannot run its effects. */
    void prove() {
        if (rows.isEmpty()) {
            rows.add(TransactionRow.proof());
            mayUseReserve = true;
        }
    }

    void useReserve() {
        mayUseReserve = true;
    }

    /** Runs an effect after the commit. */
    void then(Runnable effect) {
        effects.add(effect);
    }

    boolean hasRows() {
        return !rows.isEmpty();
    }

    /** @param first rows that go before those of the call */
    TransactionDecision build(List<TransactionRow> first) {
        rows.addAll(0, first);
        return new TransactionDecision(rows, mayUseReserve, () -> effects.forEach(Runnable::run));
    }
}
