package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The settings of consumer groups, by group name. */
public record GroupSettings(Map<String, Map<String, String>> byGroup) {
    public static final GroupSettings NONE = new GroupSettings(Map.of());

    /** Returns the settings of the groups that the user may describe. */
    public static GroupSettings read(Admin admin) {
        return new GroupSettings(Workers.await(admin.listGroupSettings()));
    }

    public Map<String, String> of(String group) {
        return byGroup.getOrDefault(group, Map.of());
    }

    public GroupSettings only(Set<String> groups) {
        Map<String, Map<String, String>> kept = new TreeMap<>(byGroup);
        kept.keySet().retainAll(groups);
        return new GroupSettings(kept);
    }

    /** Replaces the settings of these groups in the target, and reports those that it rejects. */
    public void copyTo(Admin target, CopyReport report) {
        GroupSettings present = byGroup.isEmpty() ? NONE : read(target);
        Workers.each(byGroup.keySet(), group -> {
            Set<String> unset = new TreeSet<>(present.of(group).keySet());
            unset.removeAll(of(group).keySet());
            try {
                if (!of(group).equals(present.of(group))) {
                    Workers.await(target.alterGroupSettings(group, of(group), unset));
                }
            } catch (ThalwegException e) {
                CopyReport.rethrowOutage(e);
                report.note("the settings of group " + Words.printable(group) + " are not copied: " + e.getMessage());
            }
        });
    }
}
