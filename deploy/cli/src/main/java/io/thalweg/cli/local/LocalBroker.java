package io.thalweg.cli.local;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * One broker of a local cluster.
 *
 * @param process the live process, or null if there is none that is known
 * @param inUse a process has the data folder
 * @param data the data folder
 * @param client address for clients, host:port
 * @param http address of metrics and health, host:port
 */
public record LocalBroker(
        int id, @Nullable ProcessHandle process, boolean inUse, Path data, String client, String http) {
    /** Whether a process lives; it may not be ready yet, and may be one that cannot be named. */
    public boolean running() {
        return process != null || inUse;
    }

    /** {@code running} or {@code stopped}. */
    public String state() {
        return running() ? "running" : "stopped";
    }

    ProcessHandle requireProcess() {
        if (process == null) {
            throw LocalFailure.refused(
                    "STILL_RUNNING",
                    "an unknown process is using " + data,
                    "stop the process manually; find it with `fuser " + data.resolve("lock")
                            + "`, which may require root");
        }
        return process;
    }
}
