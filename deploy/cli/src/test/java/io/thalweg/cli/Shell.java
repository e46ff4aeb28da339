package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.cli.connection.Invocation;
import io.thalweg.cli.secret.PasswordPrompt;
import io.thalweg.cli.terminal.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Runs command lines in this process for a user whose home, written {@code ~}, is a folder of the test. */
final class Shell {
    private final Path home;
    private final Map<String, String> variables = new HashMap<>();

    Shell(Path home) {
        this.home = home;
        export("HOME", "~");
    }

    void export(String name, String value) {
        variables.put(name, expanded(value));
    }

    CommandRun run(String line) {
        return piped("", line);
    }

    /** Runs a command that must succeed and say all of that. */
    CommandRun ok(String line, String... said) {
        return run(line).ended(0, said);
    }

    CommandRun piped(String input, String line) {
        return execute(line, input, false, PasswordPrompt.NOBODY);
    }

    /** At a terminal, where a person gives these answers or passwords. */
    CommandRun answering(String line, String... answers) {
        Iterator<String> next = List.of(answers).iterator();
        return execute(line, String.join("\n", answers), true, question -> next.next());
    }

    /** The permissions of a file below the home folder, as ls shows them. */
    String mode(String file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(home.resolve(file)));
    }

    private CommandRun execute(String line, String input, boolean person, PasswordPrompt prompt) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var terminal = Terminal.of(
                        new ByteArrayInputStream(input.getBytes(UTF_8)),
                        out,
                        new PrintStream(err, true, UTF_8),
                        false,
                        false)
                .withInput(person);
        String[] args = Arrays.stream(line.split(" ")).map(this::expanded).toArray(String[]::new);
        int exitCode = Main.run(new Invocation(terminal, variables, prompt), args);
        return new CommandRun(exitCode, out.toString(UTF_8), err.toString(UTF_8));
    }

    private String expanded(String word) {
        return word.replace("~", home.toString());
    }
}
