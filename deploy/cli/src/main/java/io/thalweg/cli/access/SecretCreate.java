package io.thalweg.cli.access;

import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.secret.PrivateFiles;
import io.thalweg.cli.terminal.FileFailure;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg access create-secret}. */
@Command(
        name = "create-secret",
        description = "Generate an admin secret for the admin.secret.file"
                + " setting of all brokers. Does not need a cluster.")
final class SecretCreate implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "FILE", description = "the file to write, with mode 0600")
    private Path file = Path.of("");

    @Option(names = "--replace", description = "overwrite an existing file")
    private boolean replace;

    SecretCreate(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (!replace) {
            FileFailure.requireAbsent(file, "choose another file, or use --replace");
        }
        PrivateFiles.writeAdminSecret(file);
        output.print(
                terminal, () -> Json.object("file", file.toString()), () -> "a new admin secret is in " + file + "\n");
        return 0;
    }
}
