package io.thalweg.cli.schema;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg schema release}. */
@Command(name = "release", description = "Let a restore or a mirror reuse the id of a permanently deleted schema.")
final class SchemaRelease implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "ID", description = "an id that no record and no running client uses")
    private int id;

    SchemaRelease(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("schema-release")) {
            cluster.await(client.schemas().releaseId(id));
            output.print(
                    terminal,
                    () -> Json.object("id", id),
                    () -> "released the id " + id + "; restart the clients that have used its schema\n");
        }
        return 0;
    }
}
