package io.thalweg.cli.schema;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.payload.VersionName;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg schema delete}. */
@Command(name = "delete", description = "Soft-delete a subject or one version. Existing records stay readable.")
final class SchemaDelete implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(
            paramLabel = "SUBJECT[:VERSION]",
            description = "the version (default: all versions, and the subject's settings)")
    private String target = "";

    @Option(
            names = "--permanent",
            description = "remove versions that are already soft-deleted; their records may become unreadable")
    private boolean permanent;

    SchemaDelete(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        VersionName name = VersionName.parse(target);
        try (var client = cluster.connect("schema-delete")) {
            List<Integer> versions = name.subject().equals(target)
                    ? cluster.await(client.schemas().deleteSubject(target, permanent))
                    : List.of(cluster.await(client.schemas().deleteVersion(name.subject(), name.version(), permanent)));
            output.print(
                    terminal,
                    () -> Json.object("subject", name.subject(), "versions", versions, "permanent", permanent),
                    () -> (permanent ? "permanently deleted " : "soft-deleted ")
                            + Amount.plural(versions.size(), "version") + " "
                            + versions.stream().map(String::valueOf).collect(Collectors.joining(", ")) + " of "
                            + name.subject() + "\n");
        }
        return 0;
    }
}
