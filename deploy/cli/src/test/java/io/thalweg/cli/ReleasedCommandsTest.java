package io.thalweg.cli;

import io.thalweg.cli.terminal.Terminal;
import io.thalweg.harness.ReleasedList;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Scripts that were written for released builds go on running: every command and option that
 * {@code released/commands.txt} lists is still there, and takes as many values. More may be added.
 */
final class ReleasedCommandsTest {

    @Test
    void shouldKeepEveryReleasedCommandAndOption() throws IOException {
        ReleasedList.assertKept("commands", lines());
    }

    /** Every option of every command, a line each. */
    private static List<String> lines() {
        var terminal = Terminal.of(
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8),
                false,
                false);
        List<String> lines = new ArrayList<>();
        for (CommandEntry entry : CommandEntry.ALL) {
            add(entry.name(), entry.factory().apply(terminal), lines);
        }
        return lines;
    }

    private static void add(String command, CommandLine line, List<String> lines) {
        lines.add(command);
        for (OptionSpec option : line.getCommandSpec().options()) {
            for (String name : option.names()) {
                lines.add(command + " " + name + " " + option.arity());
            }
        }
        line.getSubcommands().forEach((name, sub) -> add(command + " " + name, sub, lines));
    }
}
