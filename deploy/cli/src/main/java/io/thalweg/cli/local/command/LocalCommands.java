package io.thalweg.cli.local.command;

import io.thalweg.cli.local.LocalCluster;
import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.terminal.Terminal;
import java.util.function.BiFunction;
import picocli.CommandLine;

/** Assembles {@code thalweg local}. */
public final class LocalCommands {
    private LocalCommands() {}

    public static CommandLine assemble(Terminal terminal) {
        CommandLine group = CommandGroup.of(
                "local",
                "Run a cluster of broker processes on this machine.",
                new LocalUp(terminal),
                new LocalDown(terminal),
                new LocalStatus(terminal));
        group.addSubcommand(
                "kill", one(terminal, LocalCluster::kill, "Kill a broker with SIGKILL to simulate a crash."));
        group.addSubcommand(
                "stop",
                one(
                        terminal,
                        LocalCluster::stop,
                        "Stop a broker gracefully, after it transfers its partition leadership."));
        group.addSubcommand(
                "start", one(terminal, LocalCluster::start, "Start a stopped broker. Returns when it is ready."));
        return group;
    }

    private static CommandLine one(
            Terminal terminal,
            BiFunction<LocalCluster, Integer, io.thalweg.cli.local.LocalBroker> action,
            String description) {
        var line = new CommandLine(new LocalOne(terminal, action));
        line.getCommandSpec().usageMessage().description(description);
        return line;
    }
}
