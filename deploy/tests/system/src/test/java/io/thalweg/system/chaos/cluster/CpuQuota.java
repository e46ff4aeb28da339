package io.thalweg.system.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A control group that limits the CPU time of one broker, as the CPU limit of a pod does. Needs root on Linux. */
final class CpuQuota implements AutoCloseable {
    private static final Path V1 = Path.of("/sys/fs/cgroup/cpu");
    private static final Path V2 = Path.of("/sys/fs/cgroup");
    private static final String V1_LIMIT = "cpu.cfs_quota_us";
    private static final long MICROS_PER_PERCENT = 1_000;

    private final boolean legacy = Files.exists(V1.resolve(V1_LIMIT));
    private final Path group;

    CpuQuota() {
        try {
            group = Files.createTempDirectory(legacy ? V1 : V2, "thalweg-test-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static boolean isPossible() {
        Path controllers = V2.resolve("cgroup.subtree_control");
        try {
            return Files.isWritable(V1.resolve(V1_LIMIT))
                    || (Files.isWritable(controllers)
                            && List.of(Files.readString(controllers).split("\\s"))
                                    .contains("cpu"));
        } catch (IOException e) {
            return false;
        }
    }

    void add(long pid) {
        write("cgroup.procs", Long.toString(pid));
    }

    /** @param percent of one CPU, or 0 for no limit */
    void limit(int percent) {
        String unlimited = legacy ? "-1" : "max";
        write(legacy ? V1_LIMIT : "cpu.max", percent == 0 ? unlimited : Long.toString(percent * MICROS_PER_PERCENT));
    }

    private void write(String file, String value) {
        try {
            Files.writeString(group.resolve(file), value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The broker must have exited. */
    @Override
    public void close() {
        try {
            Files.deleteIfExists(group);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
