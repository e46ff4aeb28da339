package io.thalweg.cli.bundle;

import io.thalweg.cli.terminal.Terminal;
import picocli.CommandLine;

/** Adds {@code init}, {@code bundle} and {@code install} to {@code thalweg cluster}. */
public final class BundleCommands {
    private BundleCommands() {}

    public static CommandLine addTo(CommandLine cluster, Terminal terminal) {
        return cluster.addSubcommand(new ClusterInit(terminal))
                .addSubcommand(new ClusterBundle(terminal))
                .addSubcommand(new ClusterInstall(terminal));
    }
}
