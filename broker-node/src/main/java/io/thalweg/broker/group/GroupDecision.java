package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.Row;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Outcome of a call: rows to append (as one batch if they fit), effects to run once those and all earlier rows are
 * committed, and, if the call was refused, why (then there are no rows).
 *
 * @param notes who joined or left, as lines for the log
 */
public record GroupDecision(
        List<Row> rows,
        List<GroupEffect> effects,
        List<String> notes,
        @Nullable GroupRejection rejection) {
    static final GroupDecision NOTHING = new GroupDecision(List.of(), List.of(), List.of(), null);

    public GroupDecision {
        rows = List.copyOf(rows);
        effects = List.copyOf(effects);
        notes = List.copyOf(notes);
    }

    /** The members that the rows remove, other than those of the classic protocol. */
    public List<RemovedMember> removedMembers() {
        List<RemovedMember> removed = new ArrayList<>();
        for (Row row : rows) {
            RemovedMember member = GroupRows.removedMember(row);
            if (member != null) {
                removed.add(member);
            }
        }
        return removed;
    }

    public static GroupDecision refused(GroupRejection rejection) {
        return new GroupDecision(List.of(), List.of(), List.of(), rejection);
    }
}
