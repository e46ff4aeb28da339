package io.thalweg.cli.apply;

import io.thalweg.cli.apply.file.Declaration;
import io.thalweg.cli.apply.file.DeclarationWriter;
import io.thalweg.cli.copy.ClusterSchemas;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.LevelCheck;
import io.thalweg.cli.copy.StoredQueues;
import io.thalweg.cli.copy.TargetDefaults;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.IneffectiveEntries;
import io.thalweg.cli.terminal.RuleView;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.Identity;
import io.thalweg.client.api.access.UserDescription;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.metadata.model.InheritedLimits;
import io.thalweg.metadata.model.RetentionHold;
import io.thalweg.metadata.model.ThrottledReplicas;
import io.thalweg.metadata.model.TopicDefaults;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code thalweg export}. */
@Command(name = "export", description = ExportCommand.DESCRIPTION)
public final class ExportCommand implements Callable<Integer> {
    public static final String DESCRIPTION =
            "Print topics, queues, schemas, users, ACLs and quotas as a YAML file for apply.";

    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    private ExportCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    public static CommandLine assemble(Terminal terminal) {
        return new CommandLine(new ExportCommand(terminal));
    }

    @Override
    public Integer call() {
        try (ThalwegClient client = cluster.connect("export")) {
            LevelCheck.require(client.admin(), "cluster");
            List<Declaration.Schema> schemas = ExistingSchemas.read(client.schemas());
            new ClusterSchemas(client.schemas()).reportHiddenSubjects(terminal::note);
            var defaults = new TopicDefaults(TargetDefaults.read(client.admin()).stored());
            Declaration declaration = read(client, defaults, !schemas.isEmpty())
                    .withSchemas(schemas)
                    .withTopicDefaults(defaults);
            output.print(
                    terminal, () -> DeclarationWriter.tree(declaration), () -> DeclarationWriter.yaml(declaration));
        }
        return 0;
    }

    /** A limit in the file would become the topic's own, which does not wait for readers. */
    private static void keepInherited(
            Map<String, String> config, TopicDefaults own, TopicDefaults ofFile, Map<String, String> described) {
        for (String name : InheritedLimits.NAMES) {
            String value = own.valueOf(name);
            boolean declared =
                    value.equals(described.get(name)) && !own.values().containsKey(name);
            if (!declared && config.remove(name, value) && !value.equals(ofFile.valueOf(name))) {
                config.put(TopicDefaults.entryOf(name), value);
            }
        }
    }

    private Declaration read(ThalwegClient client, TopicDefaults defaults, boolean hasSchemas) {
        var existing = new ExistingTopics(client);
        List<Declaration.Topic> topics = Workers.map(existing.names(), name -> {
            TopicDescription.WithDefaults described = existing.describeWithDefaults(name);
            TopicDescription topic = described.topic();
            Map<String, String> config = new HashMap<>(topic.config());
            config.keySet().removeIf(ThrottledReplicas::isSetting);
            // Another cluster would give the topic the file's defaults, and pruning would give it its own.
            new TopicDefaults(described.defaults())
                    .over(defaults.withoutBuiltIn())
                    .values()
                    .keySet()
                    .forEach(key -> config.putIfAbsent(key, TopicDefaults.NONE.valueOf(key)));
            // A file with a held limit would start the hold again after its release.
            config.putAll(RetentionHold.release(config));
            keepInherited(config, new TopicDefaults(described.defaults()), defaults, topic.config());
            var spec = new NewTopic(name, topic.partitions().size(), existing.replicas(topic), config);
            return new Declaration.Topic(0, spec, Map.of());
        });
        List<Declaration.Queue> queues = new ArrayList<>();
        StoredQueues.read(client.admin().queues())
                .forEach((name, queue) ->
                        queues.add(new Declaration.Queue(0, name, QueueChanges.withoutDefaults(queue.settings()))));
        List<Declaration.Group> groups = new ArrayList<>();
        GroupSettings.read(client.admin())
                .byGroup()
                .forEach((name, config) -> groups.add(new Declaration.Group(0, name, config)));
        Identity caller = Workers.await(client.access().whoAmI());
        if (caller.superUser()) {
            return withAccess(topics, queues, groups, reported(client, ExistingAccess.read(client.access(), caller)));
        }
        ExistingAccess unsecured = ExistingAccess.readUnsecured(client, caller).orElse(null);
        if (unsecured != null && !unsecured.quotas().isEmpty()) {
            return withAccess(topics, queues, groups, reported(client, unsecured));
        }
        terminal.note("only topics" + (queues.isEmpty() ? "" : " and queues")
                + (groups.isEmpty() ? "" : " and group settings") + (hasSchemas ? " and schemas" : "")
                + " are exported: "
                + ExistingAccess.obstacle(caller));
        boolean complete = caller.mode() != AccessMode.ENFORCE;
        if (!complete) {
            terminal.note("topics that you may not describe are missing, so the file has no end marker for --prune");
        }
        return new Declaration(
                topics,
                queues,
                List.of(),
                List.of(),
                List.of(),
                sections(queues, groups, Declaration.TOPICS),
                complete,
                groups,
                List.of());
    }

    /** Entries that seem to match no client stay in the file, because {@code --prune} would remove a missing one. */
    private ExistingAccess reported(ThalwegClient client, ExistingAccess all) {
        new IneffectiveEntries(client.access()).report(all.rules(), all.quotas(), terminal::note);
        return all;
    }

    private Declaration withAccess(
            List<Declaration.Topic> topics,
            List<Declaration.Queue> queues,
            List<Declaration.Group> groups,
            ExistingAccess access) {
        if (access.users().stream().anyMatch(UserDescription::hasPassword)) {
            terminal.note("passwords are not exported; for another cluster, add passwordFile or passwordEnv");
        }
        List<Declaration.Acl> acls = new ArrayList<>();
        for (AclEntry rule : access.rules()) {
            if (rule.resource().whyUnmatchable().isPresent()) {
                terminal.note("not exported: " + RuleView.withoutEffect(rule));
            } else {
                acls.add(new Declaration.Acl(0, rule));
            }
        }
        return new Declaration(
                topics,
                queues,
                access.users().stream()
                        .map(user -> new Declaration.User(0, user.name(), user.superUser(), user.disabled(), null))
                        .toList(),
                acls,
                access.quotas().stream()
                        .map(quota -> new Declaration.UserQuota(0, quota))
                        .toList(),
                sections(queues, groups, Declaration.TOPICS, Declaration.USERS, Declaration.ACLS, Declaration.QUOTAS),
                true,
                groups,
                List.of());
    }

    /** Omits an empty list of queues or groups. With an empty list of groups, {@code --prune} would reset them all. */
    private static Set<String> sections(
            List<Declaration.Queue> queues, List<Declaration.Group> groups, String... others) {
        Set<String> sections = new HashSet<>(List.of(others));
        if (!queues.isEmpty()) {
            sections.add(Declaration.QUEUES);
        }
        if (!groups.isEmpty()) {
            sections.add(Declaration.GROUPS);
        }
        return sections;
    }
}
