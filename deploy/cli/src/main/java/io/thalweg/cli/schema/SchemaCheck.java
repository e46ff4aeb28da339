package io.thalweg.cli.schema;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.schema.Compatibility;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg schema check}. */
@Command(
        name = "check",
        description = "Check a schema without registering it. Exits with 4 if it is invalid or incompatible.")
final class SchemaCheck implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Mixin
    private final SchemaFileOptions file = new SchemaFileOptions();

    @Option(
            names = "--compatibility",
            paramLabel = "LEVEL",
            description = "the level to check (default: the subject's)")
    private @Nullable Compatibility level;

    SchemaCheck(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("schema-check")) {
            String subject = file.subject();
            List<String> problems = cluster.await(client.schemas().check(subject, file.read(terminal.in()), level));
            output.print(
                    terminal,
                    () -> Json.object("subject", subject, "compatible", problems.isEmpty(), "problems", problems),
                    () -> problems.isEmpty() ? "the schema is compatible with " + subject + "\n" : "");
            if (!problems.isEmpty()) {
                throw ThalwegException.of(
                        ErrorReason.SCHEMA_INCOMPATIBLE,
                        "the schema is incompatible with " + subject + ":\n  " + String.join("\n  ", problems));
            }
            if (cluster.await(client.schemas().subjects(subject, false)).stream()
                    .noneMatch(each -> each.subject().equals(subject))) {
                terminal.note("subject " + subject + " has no version to compare with");
            }
        }
        return 0;
    }
}
