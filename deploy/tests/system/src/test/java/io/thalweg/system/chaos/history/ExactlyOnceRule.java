package io.thalweg.system.chaos.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * C16: each group has copied every input record below its committed offset exactly once, and the output contains
 * nothing else.
 */
final class ExactlyOnceRule {
    private ExactlyOnceRule() {}

    static List<Finding> findings(TransactionHistory history) {
        List<Finding> findings = new ArrayList<>();
        history.output().dumps().forEach((broker, output) -> {
            Map<Long, Integer> copies = new HashMap<>();
            output.forEach(record -> copies.merge(record.value(), 1, Integer::sum));
            List<Sight> input = history.input().dumps().getOrDefault(broker, List.of());
            history.groups().forEach(group -> account(group, input, copies, findings));
            copies.keySet().stream()
                    .sorted()
                    .forEach(value -> findings.add(
                            new Finding("C16", broker + " has the copy " + value + " of no committed input record")));
        });
        return findings;
    }

    /** Removes the group's copies of the input from {@code copies}. */
    private static void account(CopyGroup group, List<Sight> input, Map<Long, Integer> copies, List<Finding> findings) {
        for (Sight record : input) {
            long committed = group.committed().getOrDefault(record.partition(), 0L);
            Integer removed = copies.remove(CopyGroup.copyOf(group.index(), record.value()));
            int count = removed == null ? 0 : removed;
            if (count != (record.offset() < committed ? 1 : 0)) {
                findings.add(new Finding(
                        "C16",
                        "group " + group.name() + " has committed offset " + committed + " and " + count + " copies of "
                                + record));
            }
        }
    }
}
