package io.thalweg.cli.profile;

import io.thalweg.cli.connection.Invocation;
import io.thalweg.cli.connection.ProfileStore;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.sso.SavedLogin;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code thalweg profile delete}. */
@Command(name = "delete", description = "Delete a profile, and the token that login saved for it.")
final class ProfileDelete implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Spec
    private @Nullable CommandSpec command;

    @Parameters(paramLabel = "NAME", description = "the profile name")
    private String name = "";

    ProfileDelete(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        ProfileStore profiles = Invocation.of(command).profiles();
        new SavedLogin(profiles.named(name).loginToken()).revoke(terminal::note);
        profiles.delete(name);
        output.print(
                terminal, () -> Json.object("name", name, "deleted", true), () -> "profile " + name + " deleted\n");
        return 0;
    }
}
