package io.thalweg.cli.local.command;

import io.thalweg.cli.local.LocalBroker;
import io.thalweg.cli.local.LocalCluster;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Terminal;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg local down}. */
@Command(name = "down", description = "Stop all brokers and keep their data.")
final class LocalDown implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final LocalOptions local = new LocalOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Option(names = "--delete", description = "also delete the cluster's data")
    private boolean delete;

    LocalDown(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        LocalCluster cluster = local.cluster();
        cluster.down();
        List<LocalBroker> status = cluster.status();
        if (delete) {
            boolean secured = cluster.profile() != null;
            cluster.delete();
            if (secured) {
                terminal.note("the cluster's profile was also deleted; unset THALWEG_PROFILE");
            }
        }
        output.print(terminal, () -> LocalView.json(status), () -> LocalView.table(status));
        return 0;
    }
}
