package io.thalweg.benchmark.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The CPU time of processes and threads. One that has ended counts as zero. */
public final class CpuTime {
    private static final long INTERVAL_MILLIS = 250;
    private static final double MAX_EXTRA_CPUS = 0.1;

    /** What the heartbeats and probes of three idle brokers may use. */
    private static final double IDLE_CLUSTER_CPUS = 0.15;

    private CpuTime() {}

    static long ticks(Collection<Long> pids) {
        return pids.stream().mapToLong(pid -> ticks(Path.of("/proc/" + pid))).sum();
    }

    /** @param directory of a process or thread in {@code /proc} */
    static long ticks(Path directory) {
        String stat = ProcessSet.read(directory.resolve("stat"));
        return stat.isEmpty() ? 0 : ProcFormat.processTicks(stat);
    }

    /** Returns the CPU time of the children of this process that have ended. */
    static long childTicks() {
        return ProcFormat.childTicks(ProcessSet.read(Path.of("/proc/self/stat")));
    }

    /** Waits until these processes together use little CPU time, or until the limit has passed. */
    public static void awaitIdle(Collection<Long> pids, int clusters, Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        double cpus;
        do {
            long before = ticks(pids);
            TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
            cpus = (ticks(pids) - before) / ProcFormat.TICKS_PER_SECOND / (INTERVAL_MILLIS / 1e3);
        } while (cpus > clusters * IDLE_CLUSTER_CPUS + MAX_EXTRA_CPUS && System.nanoTime() - deadline < 0);
    }

    /** Sets the nice value of the JIT compiler threads of these processes. Only root can lower it. */
    public static void reniceCompilers(Collection<Long> pids, int nice) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("renice", Integer.toString(nice), "-p"));
        try {
            ProcessSet.compilerThreads(
                            pids.stream().filter(pid -> ProcessHandle.of(pid).isPresent()))
                    .forEach(thread -> command.add(String.valueOf(thread.getFileName())));
            new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        } catch (IOException | UncheckedIOException e) {
            System.out.println("the JIT compilers keep their priority: " + e.getMessage());
        }
    }
}
