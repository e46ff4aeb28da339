package io.thalweg.cli.schema;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.schema.SchemaVersion;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code thalweg schema register}. */
@Command(name = "register", description = "Add a version to a subject, unless the subject already has this schema.")
final class SchemaRegister implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Mixin
    private final SchemaFileOptions file = new SchemaFileOptions();

    SchemaRegister(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("schema-register")) {
            SchemaVersion added = cluster.await(client.schemas().register(file.subject(), file.read(terminal.in())));
            output.print(
                    terminal,
                    () -> Json.object("subject", added.subject(), "version", added.version(), "id", added.id()),
                    () -> "the schema is version " + added.version() + " of " + added.subject() + ", with id "
                            + added.id() + "\n");
        }
        return 0;
    }
}
