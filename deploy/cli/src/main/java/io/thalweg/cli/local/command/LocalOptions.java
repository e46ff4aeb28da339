package io.thalweg.cli.local.command;

import io.thalweg.cli.local.LocalCluster;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where a local cluster is; for every {@code local} command. */
public final class LocalOptions {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "cluster directory (default:" + " ~/.local/state/thalweg/local, or .thalweg/local in a checkout)")
    private @Nullable Path directory;

    /** The cluster in that folder, which may not exist yet. */
    public LocalCluster cluster() {
        Path home = Path.of(System.getProperty("thalweg.home", "."));
        Path usual = home.resolve(System.getProperty("thalweg.local", ".thalweg/local"));
        return new LocalCluster(directory == null ? usual : directory, home);
    }
}
