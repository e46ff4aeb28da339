package io.thalweg.cli.partition;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.recovery.PartitionRecovery;
import io.thalweg.client.api.admin.recovery.RecoveryOutcome;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg partition recover}. */
@Command(
        name = "recover",
        description = {
            "Force a leader for a partition that has no eligible leader."
                    + " Acknowledged records may be lost: the command shows the state of each"
                    + " replica and the possible loss, and prompts before making changes.",
            "The replica with the longest log in the newest epoch"
                    + " becomes the leader, unless --broker selects another."
        })
final class PartitionRecover implements Callable<Integer> {
    private final Terminal terminal;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "PARTITION", description = "the partition number")
    private int partition;

    @Option(
            names = "--broker",
            paramLabel = "ID",
            defaultValue = "0",
            description = "the broker to make leader (default: the one with the most complete log)")
    private int broker;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            required = true,
            description = "the reason, recorded permanently with the partition")
    private String reason = "";

    @Option(names = "--force", description = "continue without replicas that do not report their state")
    private boolean force;

    @Option(
            names = "--reuse-offsets",
            description = "leave no gap, so that new records can get the offsets of lost ones")
    private boolean reuseOffsets;

    @Option(names = "--dry-run", description = "show what would happen without changing anything")
    private boolean dryRun;

    @Option(names = "--yes", description = "do not prompt for confirmation")
    private boolean yes;

    PartitionRecover(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (reason.isBlank() || broker < 0 || partition < 0) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "--reason must not be blank, and PARTITION and --broker must not be negative.");
        }
        PartitionRecovery wanted =
                PartitionRecovery.of(topic, partition, reason).leader(broker).forced(force);
        try (var client = cluster.connect("partition-recover")) {
            var admin = client.admin();
            RecoveryOutcome.WithGap planned = cluster.await(admin.recover(wanted, !reuseOffsets, true));
            RecoveryOutcome plan = planned.outcome();
            if (!output.json()) {
                terminal.print(text(topic, plan) + offsets(planned.skipTo(), reuseOffsets));
            }
            if (dryRun) {
                print(planned, false);
                return 0;
            }
            confirm(plan);
            PartitionRecovery confirmed =
                    wanted.leader(plan.leader()).at(plan.evidence().version());
            print(cluster.await(admin.recover(confirmed, planned.skipTo() > 0, false)), true);
        }
        return 0;
    }

    private void confirm(RecoveryOutcome plan) {
        if (!yes) {
            terminal.confirm(
                    "Make broker %d the leader of %s partition %d?".formatted(plan.leader(), topic, partition),
                    "a recovery may lose acknowledged records");
        }
    }

    private void print(RecoveryOutcome.WithGap result, boolean recovered) {
        RecoveryOutcome outcome = result.outcome();
        output.print(
                terminal,
                () -> json(topic, result, recovered),
                () -> recovered
                        ? "recovered: broker %d leads %s partition %d\n".formatted(outcome.leader(), topic, partition)
                        : "nothing was done (--dry-run)\n");
    }

    static Object json(String topic, RecoveryOutcome.WithGap result, boolean recovered) {
        RecoveryOutcome outcome = result.outcome();
        return Json.object(
                "topic", topic,
                "partition", outcome.evidence().partition(),
                "recovered", recovered,
                "leader", outcome.leader(),
                "losses", outcome.losses(),
                "evidence", ReplicaView.json(outcome.evidence()).get("replicas"),
                "offsets", result.skipTo() > 0 ? "skipped" : "reused");
    }

    static String offsets(long skipTo, boolean chosen) {
        if (skipTo > 0) {
            return "offsets are skipped: new records follow a gap that ends at " + skipTo
                    + ", so none gets the offset of a lost record (--reuse-offsets leaves no gap)\n";
        }
        return "offsets are reused: new records can get the offsets of lost ones"
                + (chosen ? "\n" : " (there is no gap in a standby or in an internal topic)\n");
    }

    static String text(String topic, RecoveryOutcome plan) {
        var text = new StringBuilder(ReplicaView.text(topic, plan.evidence()));
        text.append("with broker %d as leader:\n".formatted(plan.leader()));
        plan.losses().forEach(loss -> text.append("  ").append(loss).append('\n'));
        return text.toString();
    }
}
