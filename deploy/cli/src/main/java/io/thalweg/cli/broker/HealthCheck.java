package io.thalweg.cli.broker;

import io.thalweg.cli.health.HealthFindings;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ClusterDescription;
import io.thalweg.client.api.admin.ClusterHealth;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg cluster health}. */
@Command(
        name = "health",
        description = "Check the health of the cluster. Exits with 0 if"
                + " healthy, or lists the problems and exits with 5.")
final class HealthCheck implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Option(
            names = "--strict",
            description = "also exit with 5 on warnings, such as disabled security or expiring certificates")
    private boolean strict;

    HealthCheck(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("cluster-health")) {
            HealthFindings found = HealthFindings.look(
                    client.admin(), cluster.await(client.admin().checkHealth()));
            ClusterHealth health = found.health();
            List<String> problems = found.problems();
            List<String> notes = found.notes();
            output.print(
                    terminal,
                    () -> json(health, problems, notes),
                    () -> text(health.cluster(), problems, notes) + warnings(health));
            return exitCode(health, problems, strict).number();
        }
    }

    /** Scripts wait for 0 between the steps of a rolling restart, also of the one that brings security. */
    static ExitCode exitCode(ClusterHealth health, List<String> problems, boolean strict) {
        return problems.isEmpty() && (!strict || health.warnings().isEmpty()) ? ExitCode.OK : ExitCode.UNHEALTHY;
    }

    static String warnings(ClusterHealth health) {
        return health.warnings().stream()
                .map(warning -> "WARNING: " + warning + "\n")
                .collect(Collectors.joining());
    }

    static Object json(ClusterHealth health, List<String> problems, List<String> notes) {
        ClusterDescription cluster = health.cluster();
        return Json.object(
                "healthy",
                problems.isEmpty(),
                "problems",
                problems,
                "brokers",
                cluster.brokers().size(),
                "activeBrokers",
                HealthFindings.active(cluster),
                "offlinePartitions",
                cluster.offlinePartitions(),
                "underReplicatedPartitions",
                cluster.underReplicatedPartitions(),
                "offline",
                partitions(cluster.offline()),
                "recoveredPartitions",
                cluster.recoveredPartitions(),
                "recovered",
                partitions(cluster.recovered()),
                "brokersAsked",
                health.brokersAsked(),
                "notes",
                notes,
                "warnings",
                health.warnings());
    }

    private static List<Object> partitions(List<TopicPartition> partitions) {
        return partitions.stream()
                .<Object>map(each -> Json.object("topic", each.topic(), "partition", each.partition()))
                .toList();
    }

    static String text(ClusterDescription cluster, List<String> problems, List<String> notes) {
        var text = new StringBuilder();
        if (problems.isEmpty()) {
            text.append("healthy: ").append(HealthFindings.summary(cluster)).append('\n');
        } else {
            text.append("unhealthy:\n");
            problems.forEach(problem -> text.append("  ").append(problem).append('\n'));
        }
        notes.forEach(note -> text.append("note: ").append(note).append('\n'));
        return text.toString();
    }
}
