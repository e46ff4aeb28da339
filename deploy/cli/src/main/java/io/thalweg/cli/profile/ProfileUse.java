package io.thalweg.cli.profile;

import io.thalweg.cli.connection.Invocation;
import io.thalweg.cli.connection.ProfileStore;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code thalweg profile use}. */
@Command(name = "use", description = "Set the current profile.")
final class ProfileUse implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Spec
    private @Nullable CommandSpec command;

    @Parameters(paramLabel = "NAME", description = "the profile name, or none")
    private String name = "";

    ProfileUse(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        use(Invocation.of(command), name);
        boolean none = name.equals(ProfileStore.NONE);
        output.print(
                terminal,
                () -> Json.object("current", none ? null : name),
                () -> (none ? "no profile" : "profile " + name) + " is the current one\n");
        return 0;
    }

    static void use(Invocation invocation, String name) {
        invocation.profiles().use(name);
        noteVariables(invocation);
    }

    /** Who believes that the current profile counts may act on another cluster, or as another user. */
    static void noteVariables(Invocation invocation) {
        for (String variable :
                List.of("THALWEG_PROFILE", "THALWEG_BOOTSTRAP", "THALWEG_TOKEN_FILE", "THALWEG_CA_FILE")) {
            if (invocation.variable(variable) != null) {
                invocation.terminal().note(variable + " is set and overrides the current profile");
            }
        }
    }
}
