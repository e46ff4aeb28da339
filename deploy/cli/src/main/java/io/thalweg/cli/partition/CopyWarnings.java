package io.thalweg.cli.partition;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import java.time.Duration;
import java.util.List;

/** The warnings of the health check about reassignments that are not catching up. Used by one thread. */
public final class CopyWarnings {
    private static final String MARKER = ", the reassignment of partition ";
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final Admin admin;
    private final ClusterOptions cluster;
    private long checkedNanos = System.nanoTime();

    public CopyWarnings(Admin admin, ClusterOptions cluster) {
        this.admin = admin;
        this.cluster = cluster;
    }

    /** For a command that waits: returns nothing unless the last check is an interval ago. */
    public List<String> ifDue() {
        return System.nanoTime() - checkedNanos < INTERVAL.toNanos() ? List.of() : check();
    }

    /** A failed check is a warning too, because it must not end the command. */
    List<String> check() {
        checkedNanos = System.nanoTime();
        try {
            return cluster.await(admin.checkHealth()).warnings().stream()
                    .filter(warning -> warning.contains(MARKER))
                    .toList();
        } catch (ThalwegException e) {
            return List.of("could not check whether the reassignments are catching up: " + e.getMessage());
        }
    }
}
