package io.thalweg.cli.schema;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.payload.VersionName;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaVersion;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg schema get}. */
@Command(name = "get", description = "Print a schema, by subject or by id.")
final class SchemaGet implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "SUBJECT[:VERSION]", arity = "0..1", description = "the version (default: the latest)")
    private @Nullable String subject;

    @Option(names = "--id", paramLabel = "ID", description = "the schema id that a record carries")
    private @Nullable Integer id;

    SchemaGet(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if ((subject == null) == (id == null)) {
            throw new IllegalArgumentException("specify either a subject or --id");
        }
        try (var client = cluster.connect("schema-get")) {
            if (subject != null) {
                VersionName name = VersionName.parse(subject);
                SchemaVersion found = cluster.await(client.schemas().get(name.subject(), name.version()));
                output.print(terminal, () -> SchemaView.json(found), () -> SchemaView.text(found.schema(), terminal));
            } else {
                int wanted = Objects.requireNonNull(id);
                SchemaDefinition schema = cluster.await(client.schemas().get(wanted));
                output.print(terminal, () -> SchemaView.json(wanted, schema), () -> SchemaView.text(schema, terminal));
            }
        }
        return 0;
    }
}
