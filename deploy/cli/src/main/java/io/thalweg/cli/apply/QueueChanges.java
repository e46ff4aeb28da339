package io.thalweg.cli.apply;

import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareSetting;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.cli.apply.file.Declaration;
import io.thalweg.cli.apply.file.Problems;
import io.thalweg.cli.copy.Workers;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import io.thalweg.client.api.admin.queue.QueueDescription;
import io.thalweg.metadata.model.TopicConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans the creation or alteration of a file's queues. Thread-safe. */
record QueueChanges(
        Admin admin, Declaration file, boolean pruneSettings, boolean keepRecords, Plan plan, Problems problems) {
    /** Listeners set these. Without them, jobs would be dropped, reordered or run early. */
    private static final Set<String> NEVER_PRUNED = Set.of(
            ShareSettingCatalogue.DEAD_LETTER_TOPIC, ShareSettingCatalogue.ORDER, ShareSettingCatalogue.SCHEDULE);

    /** Returns the settings that differ from those of a queue which the native API creates. */
    static Map<String, String> withoutDefaults(Map<String, String> settings) {
        Map<String, String> different = new TreeMap<>(settings);
        different.entrySet().removeIf(setting -> setting.getValue().equals(defaultOf(setting.getKey())));
        return different;
    }

    private static String defaultOf(String key) {
        ShareSetting setting = ShareSettingCatalogue.find(key);
        return setting == null ? "" : setting.defaultValue();
    }

    void planQueue(Declaration.Queue queue) {
        try {
            QueueDescription before = find(admin.queues().describeStored(queue.name()), ErrorReason.GROUP_NOT_FOUND);
            if (before == null) {
                create(queue);
            } else {
                alter(queue, before);
            }
        } catch (ShareException e) {
            problems.invalid(queue.line(), String.valueOf(e.getMessage()));
        } catch (RejectedException e) {
            problems.rejected(queue.line(), "queue '" + queue.name() + "': " + e.getMessage());
        }
    }

    private void create(Declaration.Queue queue) {
        Map<String, String> settings = ShareSettingCatalogue.nativeSettings(queue.config());
        checkDeadLetterTopic(queue, settings);
        List<String> details = new ArrayList<>();
        new TreeMap<>(queue.config()).forEach((key, value) -> details.add(key + "=" + value));
        add(Step.CREATE_QUEUE, queue, details, settings, Set.of());
    }

    private void alter(Declaration.Queue queue, QueueDescription before) {
        Map<String, String> present = new HashMap<>(before.settings());
        present.putAll(before.storedSettings());
        Map<String, String> set = new TreeMap<>(queue.config());
        set.entrySet().removeAll(present.entrySet());
        Set<String> reset = resetSettings(queue, before);
        if (set.isEmpty() && reset.isEmpty()) {
            return;
        }
        if (keepRecords
                && Stream.concat(set.keySet().stream(), reset.stream()).anyMatch(key -> endangersJobs(key, present))) {
            plan.warn(
                    "queue " + queue.name(), "not changed with --keep-records, because that can drop or reorder jobs");
            return;
        }
        // Checks the rules that involve several settings.
        ShareSettingCatalogue.parse(ShareSettingCatalogue.changed(before.storedSettings(), queue.config(), reset));
        checkDeadLetterTopic(queue, set);
        List<String> details = new ArrayList<>();
        set.forEach((key, value) -> details.add(key + " " + present.get(key) + " -> " + value));
        reset.forEach(key -> details.add(key + " " + present.get(key) + " -> " + defaultOf(key)));
        // The meaning or the default of these two depends on other settings, so the request repeats them.
        for (String key : List.of(ShareSettingCatalogue.DELIVERY_LIMIT, ShareSettingCatalogue.MAX_BACKOFF_MS)) {
            Optional.ofNullable(queue.config().get(key)).ifPresent(value -> set.put(key, value));
        }
        add(Step.ALTER_QUEUE, queue, details, set, reset);
    }

    private static boolean endangersJobs(String key, Map<String, String> present) {
        return NEVER_PRUNED.contains(key)
                || (key.equals(ShareSettingCatalogue.DELIVERY_LIMIT)
                        && present.getOrDefault(ShareSettingCatalogue.DEAD_LETTER_TOPIC, "")
                                .isEmpty());
    }

    private Set<String> resetSettings(Declaration.Queue queue, QueueDescription before) {
        Set<String> unlisted =
                new TreeSet<>(withoutDefaults(before.storedSettings()).keySet());
        unlisted.removeAll(queue.config().keySet());
        Set<String> reset = new TreeSet<>();
        for (String key : unlisted) {
            String name = key + " of queue " + queue.name();
            if (NEVER_PRUNED.contains(key)) {
                plan.warn(name, "not in the file; kept, because jobs depend on it");
            } else if (pruneSettings) {
                reset.add(key);
            } else {
                plan.unlisted(name, Prune.SETTINGS);
            }
        }
        return reset;
    }

    private void checkDeadLetterTopic(Declaration.Queue queue, Map<String, String> set) {
        String name = set.getOrDefault(QueueAdmin.DEAD_LETTER_TOPIC, "");
        if (name.isEmpty()) {
            return;
        }
        TopicDescription existing = find(admin.describeTopic(name), ErrorReason.TOPIC_NOT_FOUND);
        Map<String, String> config = new HashMap<>(existing == null ? Map.of() : existing.config());
        file.topics().stream()
                .filter(topic -> topic.name().equals(name))
                .forEach(topic -> config.putAll(topic.spec().config()));
        if (!Boolean.parseBoolean(config.get(QueueAdmin.ACCEPTS_DEAD_LETTERS))
                || config.getOrDefault(TopicConfig.CLEANUP_POLICY, "").contains("compact")) {
            problems.invalid(
                    queue.line(),
                    "topic '" + name + "' cannot receive dead letters; declare it with `"
                            + QueueAdmin.ACCEPTS_DEAD_LETTERS + ": true` and without compaction");
        }
    }

    private void add(
            Step step, Declaration.Queue queue, List<String> details, Map<String, String> set, Set<String> reset) {
        plan.add(new Change.Request(
                step,
                queue.name(),
                String.join(", ", details),
                client -> client.admin().queues().alter(queue.name(), set, reset)));
    }

    private static <T> @Nullable T find(CompletableFuture<T> response, ErrorReason missing) {
        try {
            return Workers.await(response);
        } catch (ThalwegException e) {
            if (e.reason() != missing) {
                throw e;
            }
            return null;
        }
    }
}
