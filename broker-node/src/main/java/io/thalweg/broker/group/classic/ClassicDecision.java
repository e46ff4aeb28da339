package io.thalweg.broker.group.classic;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupEffect;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Outcome of a call: rows to append as one batch, and answers to send once those and all earlier rows are committed.
 * A join or sync may be answered by the decision of a later call; each is answered once.
 *
 * @param effects for members with a stream
 * @param notes lines for the log
 */
public record ClassicDecision(
        List<Row> rows, Map<Ticket, ClassicAnswer> answers, List<GroupEffect> effects, List<String> notes) {

    /** Whether there is nothing to do. */
    public boolean isEmpty() {
        return rows.isEmpty() && answers.isEmpty() && effects.isEmpty() && notes.isEmpty();
    }

    /** Collects the outcome of one call. Of two rows of one key the later one counts, as in the table. */
    static final class Builder {
        private final List<Row> rows = new ArrayList<>();
        private final Map<Ticket, ClassicAnswer> answers = new LinkedHashMap<>();
        private final List<GroupEffect> effects = new ArrayList<>();
        private final List<String> notes = new ArrayList<>();
        private final int nextUid;

        /** @param nextUid for the rows of groups */
        Builder(int nextUid) {
            this.nextUid = nextUid;
        }

        int nextUid() {
            return nextUid;
        }

        void row(Row row) {
            rows.add(row);
        }

        void add(GroupDecision other) {
            rows.addAll(other.rows());
            effects.addAll(other.effects());
            notes.addAll(other.notes());
        }

        void answer(Ticket ticket, ClassicAnswer answer) {
            answers.put(ticket, answer);
        }

        void answer(Ticket ticket, ClassicError error) {
            answer(ticket, new ClassicAnswer.Plain(error));
        }

        void note(String line) {
            notes.add(line);
        }

        ClassicDecision build() {
            return new ClassicDecision(rows, answers, effects, notes);
        }
    }
}
