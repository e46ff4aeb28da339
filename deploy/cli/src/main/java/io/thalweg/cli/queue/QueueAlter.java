package io.thalweg.cli.queue;

import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code thalweg queue alter}. */
@Command(name = "alter", description = "Change the settings of a queue, and create the queue if it does not exist.")
final class QueueAlter implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "GROUP", description = "the name of the queue's share group")
    private String name = "";

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "a setting, such as order=key or share.record.lock.duration.ms=5m; may be repeated")
    private Map<String, String> config = new LinkedHashMap<>();

    @Option(names = "--reset", paramLabel = "KEY", description = "a setting to reset to its default; may be repeated")
    private List<String> reset = List.of();

    @Option(
            names = "--dead-letter-topic",
            paramLabel = "TOPIC",
            description = "send failed records to this topic, which is created or enabled for dead letters if needed")
    private @Nullable String deadLetterTopic;

    @Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    QueueAlter(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        String topic = deadLetterTopic;
        if (topic == null && config.isEmpty() && reset.isEmpty()) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "Specify a change: --config, --reset or --dead-letter-topic.");
        }
        Map<String, String> settings = new LinkedHashMap<>(config);
        if (topic != null && settings.put(QueueAdmin.DEAD_LETTER_TOPIC, topic) != null) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(),
                    "--dead-letter-topic sets " + QueueAdmin.DEAD_LETTER_TOPIC + "; specify only one of them.");
        }
        try (var client = cluster.connect("queue-alter")) {
            Map<String, String> effective = new TreeMap<>(alter(client.admin(), settings, topic));
            output.print(
                    terminal,
                    () -> Json.object("group", name, "config", effective),
                    () -> "queue " + name + "\n" + QueueView.settings(effective));
        }
        return 0;
    }

    /** Prepares the topic only after a rejection that no invalid setting explains. */
    private Map<String, String> alter(Admin admin, Map<String, String> settings, @Nullable String topic) {
        try {
            return cluster.await(admin.queues().alter(name, settings, Set.copyOf(reset)));
        } catch (ThalwegException e) {
            if (topic == null || e.reason() != ErrorReason.INVALID_CONFIG || !isValid(settings)) {
                throw e;
            }
            prepare(admin, topic);
            return cluster.await(admin.queues().alter(name, settings, Set.copyOf(reset)));
        }
    }

    private boolean isValid(Map<String, String> settings) {
        try {
            ShareSettingCatalogue.changed(Map.of(), ShareSettingCatalogue.normalize(settings), Set.copyOf(reset));
            return Collections.disjoint(settings.keySet(), reset);
        } catch (ShareException invalid) {
            return false;
        }
    }

    /** A compacted topic cannot take dead letters, and stays as it is. */
    private void prepare(Admin admin, String topic) {
        Map<String, String> present;
        try {
            present = cluster.await(admin.describeTopic(topic)).config();
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.TOPIC_NOT_FOUND) {
                throw e;
            }
            // The settings of a listener's dead-letter topic. Dead letters are larger, and wait for an operator.
            cluster.await(admin.createTopic(NewTopic.named(topic)
                    .config(QueueAdmin.ACCEPTS_DEAD_LETTERS, "true")
                    .config("max.message.bytes", "8MiB")
                    .config("cleanup.policy", "delete")
                    .config("retention.bytes", "-1")
                    .config("retention.ms", "30d")));
            note("created the dead-letter topic " + topic);
            return;
        }
        if (!Boolean.parseBoolean(present.get(QueueAdmin.ACCEPTS_DEAD_LETTERS))
                && !present.getOrDefault("cleanup.policy", "").contains("compact")) {
            cluster.await(admin.alterTopic(TopicAlteration.of(topic).config(QueueAdmin.ACCEPTS_DEAD_LETTERS, "true")));
            note("set " + QueueAdmin.ACCEPTS_DEAD_LETTERS + "=true in topic " + topic);
        }
    }

    private void note(String text) {
        if (!output.json()) {
            terminal.note(text);
        }
    }
}
