package io.thalweg.cli.topic;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.ClusterDefaults;
import io.thalweg.metadata.model.TopicDefaults;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg topic defaults}. */
@Command(
        name = "defaults",
        description = "Show or change the settings that new topics get. Existing topics keep theirs.")
final class TopicDefaultsCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "a default, such as retention.ms=30d; may be repeated")
    private Map<String, String> config = new LinkedHashMap<>();

    @Option(names = "--reset", paramLabel = "KEY", description = "a stored default to remove; may be repeated")
    private List<String> reset = List.of();

    TopicDefaultsCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("topic-defaults")) {
            boolean changes = !config.isEmpty() || !reset.isEmpty();
            List<String> warnings = changes
                    ? cluster.await(client.admin().alterTopicDefaults(config, Set.copyOf(reset), false))
                    : List.of();
            ClusterDefaults defaults = cluster.await(client.admin().describeTopicDefaults());
            if (changes && !output.json()) {
                warnings.forEach(terminal::note);
                terminal.note("existing topics keep their settings; change them with `thalweg topic alter`");
            }
            output.print(terminal, () -> json(defaults, warnings), () -> text(defaults));
        }
        return 0;
    }

    private static Object json(ClusterDefaults defaults, List<String> warnings) {
        return Json.object(
                "defaults",
                TopicDefaults.NAMES.stream()
                        .map(name -> Json.object(
                                "name", name, "value", value(defaults, name), "source", source(defaults, name)))
                        .toList(),
                "warnings",
                warnings);
    }

    private static String text(ClusterDefaults defaults) {
        Table table = Table.of("SETTING", "VALUE", "SOURCE");
        TopicDefaults.NAMES.forEach(name -> table.row(name, value(defaults, name), source(defaults, name)));
        return table.text();
    }

    private static String value(ClusterDefaults defaults, String name) {
        return new TopicDefaults(defaults.effective()).valueOf(name);
    }

    private static String source(ClusterDefaults defaults, String name) {
        if (defaults.stored().containsKey(name)) {
            return "cluster";
        }
        return defaults.configured().containsKey(name) ? "broker" : "built-in";
    }
}
