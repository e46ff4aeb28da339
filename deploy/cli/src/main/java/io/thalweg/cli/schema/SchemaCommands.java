package io.thalweg.cli.schema;

import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.terminal.Terminal;
import picocli.CommandLine;

/** Assembles {@code thalweg schema}. */
public final class SchemaCommands {
    public static final String DESCRIPTION = "Register, check, list and delete schemas.";

    private SchemaCommands() {}

    public static CommandLine assemble(Terminal terminal) {
        return CommandGroup.of(
                "schema",
                DESCRIPTION,
                new SchemaList(terminal),
                new SchemaGet(terminal),
                new SchemaRegister(terminal),
                new SchemaCheck(terminal),
                new SchemaConfigure(terminal),
                new SchemaDelete(terminal),
                new SchemaRelease(terminal));
    }
}
