package io.thalweg.cli.broker;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.Admin;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg broker demote}. */
@Command(
        name = "demote",
        description = "Move all partition leadership off a faulty broker and remove it from the in-sync sets,"
                + " wherever other brokers can replace it.")
final class BrokerDemote implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "ID", description = "the broker ID")
    private int id;

    @Option(names = "--undo", description = "end a manual demotion, or the probation after an automatic one")
    private boolean undo;

    BrokerDemote(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("broker-demote")) {
            Admin admin = client.admin();
            int before =
                    BrokerView.find(cluster.await(admin.describeCluster()), id).leaders();
            int leaders =
                    cluster.await(undo ? admin.restoreBroker(id).thenApply(done -> before) : admin.demoteBroker(id));
            output.print(
                    terminal,
                    () -> Json.object("broker", id, "degraded", !undo, "leaders", leaders),
                    () -> text(leaders));
        }
        return 0;
    }

    private String text(int leaders) {
        if (undo) {
            return "broker " + id + " can rejoin the in-sync sets and lead partitions again\n";
        }
        return "broker " + id + " is degraded until you run `thalweg broker demote " + id + " --undo`\n"
                + (leaders == 0
                        ? "it leads no partitions\n"
                        : "it still leads " + Amount.of(leaders, "partition")
                                + ", until a healthy in-sync replica can take over\n");
    }
}
