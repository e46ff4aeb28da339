package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.coordinator.Row;
import java.util.ArrayList;
import java.util.List;

/** Collects the rows and effects of one call. */
final class DecisionDraft {
    private final List<Row> rows = new ArrayList<>();
    private final List<Runnable> effects = new ArrayList<>();

    void row(Row row) {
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
            rows.add(Row.proof());
        }
    }

    /** Runs an effect after the commit. */
    void then(Runnable effect) {
        effects.add(effect);
    }

    boolean hasRows() {
        return !rows.isEmpty();
    }

    /** @param first rows that go before those of the call */
    Decision build(List<Row> first) {
        rows.addAll(0, first);
        return new Decision(rows, () -> effects.forEach(Runnable::run));
    }
}
