package io.thalweg.cli.apply;

import io.thalweg.cli.apply.file.Declaration;
import io.thalweg.cli.apply.file.DeclarationWriter;
import io.thalweg.cli.apply.file.Problems;
import io.thalweg.cli.copy.TargetDefaults;
import io.thalweg.cli.copy.Workers;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.ClusterDefaults;
import io.thalweg.metadata.model.TopicDefaults;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Plans the change of the cluster's defaults for new topics. The cluster validates it in a dry run. */
record DefaultChanges(Admin admin, boolean pruneSettings, Plan plan, Problems problems) {
    private static final String NAME = "new topics";

    /** Returns the defaults that are in effect after the change. They also name each one that it removes. */
    TopicDefaults planDefaults(Declaration file) {
        ClusterDefaults present = TargetDefaults.read(admin);
        var before = new TopicDefaults(present.effective());
        if (!file.sections().contains(Declaration.TOPIC_DEFAULTS)) {
            return before;
        }
        Map<String, String> wanted = file.topicDefaults().config().values();
        Set<String> unset = new TreeSet<>(present.stored().keySet());
        unset.removeAll(wanted.keySet());
        if (!pruneSettings) {
            unset.forEach(name -> plan.unlisted("the default of " + name, Prune.SETTINGS));
            unset.clear();
        }
        Map<String, String> set = new TreeMap<>(wanted);
        set.entrySet().removeAll(present.stored().entrySet());
        if ((set.isEmpty() && unset.isEmpty())
                || !isAccepted(file.topicDefaults().line(), set, unset)) {
            return before;
        }
        Map<String, String> stored = new TreeMap<>(present.stored());
        stored.putAll(set);
        unset.forEach(name -> stored.put(name, new TopicDefaults(present.configured()).valueOf(name)));
        TopicDefaults after = new TopicDefaults(stored).over(before);
        String detail = TopicDefaults.NAMES.stream()
                .filter(name -> set.containsKey(name) || unset.contains(name))
                .map(name -> name + " " + DeclarationWriter.setting(name, before.valueOf(name)) + " -> "
                        + DeclarationWriter.setting(name, after.valueOf(name)))
                .collect(Collectors.joining(", "));
        plan.add(new Change.Request(
                Step.ALTER_DEFAULTS, NAME, detail, client -> client.admin().alterTopicDefaults(set, unset, false)));
        return after;
    }

    private boolean isAccepted(int line, Map<String, String> set, Set<String> unset) {
        try {
            Workers.await(admin.alterTopicDefaults(set, unset, true)).forEach(warning -> plan.warn(NAME, warning));
            return true;
        } catch (ThalwegException e) {
            String message = String.valueOf(e.getMessage());
            switch (e.reason()) {
                case INVALID_CONFIG -> problems.invalid(line, message);
                case FORBIDDEN -> problems.rejected(line, message);
                default -> throw e;
            }
            return false;
        }
    }
}
