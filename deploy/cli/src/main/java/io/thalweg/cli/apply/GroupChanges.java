package io.thalweg.cli.apply;

import io.thalweg.cli.apply.file.Declaration;
import io.thalweg.cli.apply.file.Problems;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.metadata.model.GroupSetting;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans the changes to the settings of a file's consumer groups. It sends no requests. */
record GroupChanges(GroupSettings existing, boolean pruneSettings, Plan plan, Problems problems) {

    void planGroups(List<Declaration.Group> groups) {
        for (Declaration.Group group : groups) {
            try {
                planGroup(group.name(), group.config());
            } catch (IllegalArgumentException e) {
                problems.invalid(group.line(), String.valueOf(e.getMessage()));
            }
        }
    }

    private void planGroup(String name, Map<String, String> config) {
        Map<String, String> before = existing.of(name);
        Set<String> unset = new TreeSet<>(before.keySet());
        unset.removeAll(config.keySet());
        if (!pruneSettings) {
            unset.forEach(key -> plan.unlisted(key + " of group " + name, Prune.SETTINGS));
            unset.clear();
        }
        Map<String, String> after = GroupSetting.changed(before, config, unset);
        String detail = Stream.of(GroupSetting.values())
                .map(GroupSetting::key)
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .map(key ->
                        key + " " + before.getOrDefault(key, "default") + " -> " + after.getOrDefault(key, "default"))
                .collect(Collectors.joining(", "));
        if (!detail.isEmpty()) {
            plan.add(new Change.Request(
                    Step.ALTER_GROUP, name, detail, client -> client.admin().alterGroupSettings(name, config, unset)));
        }
    }
}
