package io.thalweg.cli.broker;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Progress;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.ClusterDescription;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg broker drain}. */
@Command(
        name = "drain",
        description = "Move all partition leadership off a broker and assign"
                + " it no more. Returns when it leads no partitions.")
final class BrokerDrain implements Callable<Integer> {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "ID", description = "the broker ID")
    private int id;

    @Option(names = "--undo", description = "allow the broker to lead partitions again")
    private boolean undo;

    BrokerDrain(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("broker-drain")) {
            BrokerView.find(cluster.await(client.admin().describeCluster()), id);
            if (undo) {
                cluster.await(client.admin().undrainBroker(id));
                print(false, leaders(client));
            } else {
                drain(client);
                print(true, 0);
            }
        }
        return 0;
    }

    private void drain(ThalwegClient client) {
        int left = cluster.await(client.admin().drainBroker(id));
        int begin = left;
        long deadline = System.nanoTime() + cluster.requestTimeout().toNanos();
        try (Progress progress = terminal.progress("drain broker " + id, begin)) {
            while (left > 0) {
                if (System.nanoTime() > deadline) {
                    throw new CommandFailure(
                            ExitCode.UNREACHABLE,
                            "TIMED_OUT",
                            "broker " + id + " still leads " + left + " partitions after " + cluster.requestTimeout(),
                            "the broker keeps draining; check `thalweg broker list`."
                                    + " Leadership cannot move without another in-sync replica",
                            Map.of("broker", Integer.toString(id), "leaders", Integer.toString(left)));
                }
                LockSupport.parkNanos(PAUSE.toNanos());
                left = cluster.await(client.admin().drainBroker(id));
                progress.to(begin - left);
            }
        }
    }

    private int leaders(ThalwegClient client) {
        ClusterDescription description = cluster.await(client.admin().describeCluster());
        return BrokerView.find(description, id).leaders();
    }

    private void print(boolean draining, int leaders) {
        output.print(
                terminal,
                () -> Json.object("broker", id, "draining", draining, "leaders", leaders),
                () -> draining
                        ? "broker " + id + " leads no partitions\n"
                        : "broker " + id + " can lead partitions again\n");
    }
}
