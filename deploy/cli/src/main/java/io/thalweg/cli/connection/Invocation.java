package io.thalweg.cli.connection;

import io.thalweg.cli.secret.PasswordPrompt;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Terminal;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * What a command gets from its process. Variables and the home folder are known only through it, so a command that runs
 * inside another program does not meet the profiles of whoever runs that.
 */
public record Invocation(Terminal terminal, Map<String, String> environment, PasswordPrompt prompt) {
    /** That of the command line to which the command belongs: it is the user object of the root. */
    public static Invocation of(@Nullable CommandSpec command) {
        return (Invocation) Objects.requireNonNull(command, "picocli sets @Spec fields")
                .root()
                .userObject();
    }

    /** Null if it is not set, or empty. */
    public @Nullable String variable(String name) {
        String value = environment.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    /** Replaces a leading {@code ~/}. Shells leave it in {@code --option=~/file}, and so do environment files. */
    public String expandHome(String path) {
        String home = variable("HOME");
        return home != null && path.startsWith("~/") ? home + path.substring(1) : path;
    }

    public ProfileStore profiles() {
        String folder = variable("THALWEG_PROFILE_DIR");
        if (folder != null) {
            return new ProfileStore(Path.of(expandHome(folder)));
        }
        String home = variable("HOME");
        return new ProfileStore(home == null ? null : Path.of(home, ".thalweg", "profiles"));
    }

    /** Asks for a password; where nobody can be asked, the error names the option that takes a file. */
    public String askPassword(String question, String option) {
        String answer = prompt.ask(question);
        if (answer == null) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "USAGE",
                    "a password is required, but there is no terminal to prompt on",
                    "use " + option + " FILE, or - for standard input");
        }
        return answer;
    }

    /** Variables may hold secrets. */
    @Override
    public String toString() {
        return "Invocation";
    }
}
