package io.thalweg.cli.profile;

import io.thalweg.cli.connection.Connection;
import io.thalweg.cli.connection.ConnectionOptions;
import io.thalweg.cli.connection.Invocation;
import io.thalweg.cli.connection.ProfileFile;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.secret.SecretText;
import io.thalweg.cli.terminal.FileFailure;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.security.Profile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code thalweg profile create}. */
@Command(
        name = "create",
        description = "Save the specified connection options as a profile."
                + " With --profile, start from a copy of that profile.")
final class ProfileCreate implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Spec
    private @Nullable CommandSpec command;

    @Mixin
    private final ConnectionOptions options = new ConnectionOptions();

    @Parameters(paramLabel = "NAME", description = "letters, digits, dots, underscores and dashes")
    private String name = "";

    @Option(names = "--use", description = "make it the current profile")
    private boolean use;

    @Option(names = "--replace", description = "overwrite an existing profile with this name")
    private boolean replace;

    ProfileCreate(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Invocation invocation = Invocation.of(command);
        ProfileFile file = invocation.profiles().named(name);
        Connection connection = options.typed(invocation);
        for (String key : List.of(
                Profile.TLS_AUTHORITIES,
                Profile.TLS_CERTIFICATE,
                Profile.TLS_KEY,
                Profile.TOKEN_FILE,
                Profile.PASSWORD_FILE)) {
            String path = connection.values().get(key);
            if (path != null && (path.equals(SecretText.STANDARD_INPUT) || !Files.isRegularFile(Path.of(path)))) {
                throw new IllegalArgumentException(Connection.optionOf(key)
                        + " does not refer to an existing file; a profile stores paths, not secrets");
            }
        }
        if (!replace) {
            FileFailure.requireAbsent(file.path(), "choose another name, or use --replace");
        }
        file.write(connection.profile());
        if (use) {
            ProfileUse.use(invocation, name);
        }
        boolean current = invocation.profiles().current().equals(name);
        output.print(
                terminal,
                () -> Json.object("name", name, "file", file.path().toString(), "current", current),
                () -> "profile " + name + " saved" + (current ? ", and is the current one\n" : "\n"));
        return 0;
    }
}
