package io.thalweg.cli.broker;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.DurationConverter;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.StopCheck;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg broker safe-to-stop}. */
@Command(
        name = "safe-to-stop",
        description = "Check whether writes would continue without a broker. Exits with 0 if"
                + " so, or lists the reasons and exits with 5.")
final class BrokerSafeToStop implements Callable<Integer> {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "ID", description = "the broker ID")
    private int id;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "how long to wait for the other brokers to become healthy, such as 10m")
    private Duration maxWait = Duration.ZERO;

    @Option(
            names = "--ignore-non-redundant",
            description = "accept interruptions that are due to too few replicas or voters")
    private boolean ignoreNonRedundant;

    BrokerSafeToStop(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("broker-safe-to-stop")) {
            BrokerView.find(cluster.await(client.admin().describeCluster()), id);
            StopCheck check = awaitVerdict(client.admin());
            boolean safe = check.reasons().isEmpty() && !isPermanent(check);
            output.print(
                    terminal,
                    () -> Json.object(
                            "broker",
                            id,
                            "safe",
                            safe,
                            "reasons",
                            check.reasons(),
                            "nonRedundant",
                            check.nonRedundant()),
                    () -> text(check, safe));
            return (safe ? ExitCode.OK : ExitCode.UNHEALTHY).number();
        }
    }

    private StopCheck awaitVerdict(Admin admin) {
        long start = System.nanoTime();
        List<String> shown = List.of();
        while (true) {
            StopCheck check = cluster.await(admin.checkStop(id));
            if (check.reasons().isEmpty()
                    || isPermanent(check)
                    || Duration.ofNanos(System.nanoTime() - start).compareTo(maxWait) >= 0) {
                return check;
            }
            if (!output.json() && !shown.equals(check.reasons())) {
                shown = check.reasons();
                terminal.note("waiting: " + String.join("; ", shown));
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private boolean isPermanent(StopCheck check) {
        return !ignoreNonRedundant && !check.nonRedundant().isEmpty();
    }

    private String text(StopCheck check, boolean safe) {
        var text = new StringBuilder("broker " + id + (safe ? " is safe to stop\n" : " is not safe to stop:\n"));
        check.reasons().forEach(reason -> text.append("  " + reason + "\n"));
        check.nonRedundant().forEach(risk -> text.append((ignoreNonRedundant ? "note: " : "  ") + risk + "\n"));
        if (isPermanent(check)) {
            text.append("add replicas or voters, or accept the interruption with --ignore-non-redundant\n");
        }
        return text.toString();
    }
}
