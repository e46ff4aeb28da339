package io.thalweg.cli;

import io.thalweg.cli.terminal.Terminal;
import io.thalweg.harness.ReferenceTable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Generates the table of commands. A summary is the first sentence of the command's help. */
final class CommandsPageTest {
    private final List<List<String>> rows = new ArrayList<>();

    @Test
    void shouldListEveryCommand() throws IOException {
        var discarded = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        var terminal = Terminal.of(InputStream.nullInputStream(), discarded, discarded, false, false);
        for (CommandEntry entry : CommandEntry.ALL) {
            add(entry.name(), entry.description(), entry.line(terminal, List.of(entry.name())));
        }

        new ReferenceTable(Path.of("../../docs/cli.md"), "commands", List.of("Command", "Summary")).assertCurrent(rows);
    }

    private void add(String command, String description, CommandLine line) {
        if (line.getCommandSpec().usageMessage().hidden()) {
            return;
        }
        if (line.getSubcommands().isEmpty() || !line.getCommandSpec().args().isEmpty()) {
            String arguments = line.getCommandSpec().positionalParameters().stream()
                    .map(CommandsPageTest::label)
                    .collect(Collectors.joining());
            rows.add(List.of("`" + command + arguments + "`", description.split("(?<=\\.)\\s", 2)[0]));
        }
        line.getSubcommands().forEach((name, sub) -> {
            UsageMessageSpec usage = sub.getCommandSpec().usageMessage();
            add(command + " " + name, String.join(" ", usage.description()), sub);
        });
    }

    private static String label(PositionalParamSpec argument) {
        String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
        return argument.arity().min() == 0 ? " [" + label + "]" : " " + label;
    }
}
