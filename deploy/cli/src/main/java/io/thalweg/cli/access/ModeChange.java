package io.thalweg.cli.access;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.AccessStatus;
import io.thalweg.client.api.access.UserDescription;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg access observe|enforce|open}. */
@Command
final class ModeChange implements Callable<Integer> {
    private final Terminal terminal;
    private final AccessMode mode;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Option(names = "--dry-run", description = "show what would happen without changing anything")
    private boolean dryRun;

    @Option(names = "--yes", description = "do not prompt before entering or leaving enforce mode")
    private boolean yes;

    ModeChange(Terminal terminal, AccessMode mode) {
        this.terminal = terminal;
        this.mode = mode;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("access-" + Words.of(mode))) {
            AccessAdmin access = client.access();
            AccessStatus status = cluster.await(access.status());
            EnforceReview review = mode == AccessMode.ENFORCE ? review(access, status) : null;
            if (!dryRun && !yes && status.mode() != mode) {
                confirm(status.mode(), review);
            }
            boolean changed = !dryRun && cluster.await(access.setMode(mode));
            output.print(
                    terminal,
                    () -> Json.object(
                            "mode",
                            Words.of(mode),
                            "previous",
                            Words.of(status.mode()),
                            "changed",
                            changed,
                            "review",
                            review == null ? null : review.json()),
                    () -> dryRun
                            ? "nothing was changed; the access mode is " + Words.of(status.mode()) + "\n"
                            : "the access mode is " + Words.of(mode) + (changed ? " now\n" : " already\n"));
        }
        return 0;
    }

    private EnforceReview review(AccessAdmin access, AccessStatus status) {
        List<UserDescription> superUsers = cluster.await(access.listUsers()).stream()
                .filter(UserDescription::superUser)
                .toList();
        var review = new EnforceReview(status, superUsers, cluster.await(access.listTokens()));
        if (!output.json()) {
            terminal.print(review.text());
        }
        return review;
    }

    private void confirm(AccessMode previous, @Nullable EnforceReview review) {
        if (review != null) {
            if (output.json() && terminal.inIsTerminal()) {
                terminal.err().print(review.text());
            }
            terminal.confirm("Deny every request that no ACL allows?", "enforcing ACLs may lock clients out");
        } else if (previous == AccessMode.ENFORCE) {
            terminal.confirm(
                    "Allow anyone who can reach the cluster to read, write and delete all data?",
                    "this opens the cluster to anyone who can reach it");
        }
    }
}
