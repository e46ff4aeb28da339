package io.thalweg.cli.copy;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.ClusterDefaults;
import io.thalweg.metadata.model.TopicDefaults;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Copies a source's defaults for new topics. A default that the target has got from elsewhere stays, so a copy never
 * overrules the target's operator. For one thread.
 */
public final class TargetDefaults {
    private final Admin target;
    private final TargetOptions options;
    private final CopyReport report;

    /** The defaults that this run has stored, or has found equal in both clusters. They follow the source. */
    private final Map<String, String> followed = new HashMap<>();

    public TargetDefaults(Admin target, TargetOptions options, CopyReport report) {
        this.target = target;
        this.options = options;
        this.report = report;
    }

    public static ClusterDefaults read(Admin admin) {
        return Workers.await(admin.describeTopicDefaults());
    }

    /** @param whole false for a copy of some topics, which only reports the defaults: the target may be shared */
    public void copy(TopicDefaults source, boolean whole) {
        if (source.values().isEmpty() && followed.isEmpty()) {
            return;
        }
        ClusterDefaults present = read(target);
        var inEffect = new TopicDefaults(present.effective());
        followed.entrySet().retainAll(present.stored().entrySet());
        Map<String, String> set = new TreeMap<>();
        source.values().forEach((name, value) -> {
            if (value.equals(inEffect.valueOf(name))) {
                if (whole && present.stored().containsKey(name)) {
                    followed.put(name, value);
                }
            } else if (!whole) {
                omit(name, value, "only some topics are selected");
            } else if (options.overrides(name)) {
                omit(name, value, "--config overrides that setting");
            } else if (inEffect.values().containsKey(name) && !followed.containsKey(name)) {
                omit(name, value, "the target has its own, " + inEffect.valueOf(name));
            } else {
                set.put(name, value);
            }
        });
        Set<String> unset = followed.keySet().stream()
                .filter(name -> !source.values().containsKey(name))
                .collect(Collectors.toSet());
        if (!set.isEmpty() || !unset.isEmpty()) {
            alter(set, unset);
        }
    }

    private void alter(Map<String, String> set, Set<String> unset) {
        try {
            Workers.await(target.alterTopicDefaults(set, unset, false));
            followed.putAll(set);
            followed.keySet().removeAll(unset);
        } catch (ThalwegException e) {
            CopyReport.rethrowOutage(e);
            report.note("the defaults for new topics " + set + " are not copied: " + e.getMessage());
        }
    }

    private void omit(String name, String value, String why) {
        report.note("the default " + name + "=" + value + " for new topics is not copied, because " + why
                + "; set it with `thalweg topic defaults`");
    }
}
