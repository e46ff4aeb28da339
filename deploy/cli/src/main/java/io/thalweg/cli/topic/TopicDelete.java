package io.thalweg.cli.topic;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg topic delete}. */
@Command(name = "delete", description = "Delete a topic and all its records.")
final class TopicDelete implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Option(names = "--yes", description = "do not prompt; this is the default")
    boolean yes;

    @Parameters(paramLabel = "NAME", description = "the topic")
    private String name = "";

    @Option(names = "--force", description = "delete a dead-letter topic even if that blocks a queue's failing jobs")
    private boolean force;

    TopicDelete(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("topic-delete")) {
            cluster.await(client.admin().deleteTopicWithWarnings(name, force)).forEach(terminal::note);
            output.print(
                    terminal, () -> Json.object("name", name, "deleted", true), () -> "topic " + name + " deleted\n");
        }
        return 0;
    }
}
