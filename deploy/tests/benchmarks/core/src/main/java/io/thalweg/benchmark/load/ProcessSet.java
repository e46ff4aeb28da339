package io.thalweg.benchmark.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What Linux reports about the brokers and this process. */
final class ProcessSet {
    private static final Path PROC = Path.of("/proc");

    private final Job job;
    private final Disk disk;
    private final long ownPid = ProcessHandle.current().pid();
    private final List<Path> compilerThreads;

    ProcessSet(Job job) {
        this.job = job;
        this.disk = Disk.under(job.directory());
        this.compilerThreads = compilerThreads(Stream.concat(job.brokers().values().stream(), Stream.of(ownPid)));
    }

    static List<Path> compilerThreads(Stream<Long> pids) {
        return pids.flatMap(pid -> threads(pid).stream())
                .filter(thread -> ProcFormat.isCompilerThread(read(thread.resolve("comm"))))
                .toList();
    }

    /** Returns the background threads of the brokers' stores. Only Thalweg has them. */
    List<Path> storeThreads() {
        return job.brokers().values().stream()
                .flatMap(pid -> threads(pid).stream())
                .filter(thread -> ProcFormat.isStoreThread(read(thread.resolve("comm"))))
                .toList();
    }

    private static List<Path> threads(long pid) {
        try (Stream<Path> threads = Files.list(PROC.resolve(pid + "/task"))) {
            return threads.toList();
        } catch (IOException e) {
            throw new UncheckedIOException("process " + pid + " has ended", e);
        }
    }

    /** Returns the ids of the brokers. */
    Set<Integer> brokers() {
        return job.brokers().keySet();
    }

    Disk disk() {
        return disk;
    }

    /** Reads the counters. */
    Usage usage() {
        return new Usage(
                System.nanoTime(),
                CpuTime.ticks(job.brokers().values()),
                CpuTime.ticks(List.of(ownPid)),
                compilerThreads.stream().mapToLong(CpuTime::ticks).sum(),
                CpuTime.ticks(job.standby()),
                ProcFormat.busyTicks(read(PROC.resolve("stat"))));
    }

    Usage since(Usage begin) {
        return usage().minus(begin);
    }

    /** Returns the resident memory of the largest broker, in MB of 10^6 bytes. */
    double brokerMegabytes() {
        return job.brokers().values().stream()
                .mapToDouble(pid -> ProcFormat.residentBytes(read(PROC.resolve(pid + "/status"))) / 1e6)
                .max()
                .orElse(0);
    }

    /** Returns an empty text for a process or thread that has ended. */
    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException ended) {
            return "";
        }
    }

    Path dataDirectory(int broker) {
        return job.directory().resolve("broker-" + broker).resolve("data");
    }

    void awaitIdle(Duration limit) throws InterruptedException {
        CpuTime.awaitIdle(job.brokers().values(), 1, limit);
    }

    /** Returns the size of a broker's reachable objects in MB. This pauses the broker for a full garbage collection. */
    double liveHeapMegabytes(int broker) {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try {
            Process process = new ProcessBuilder(
                            jcmd, String.valueOf(job.brokers().get(broker)), "GC.class_histogram")
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            Matcher total = Pattern.compile("(?m)^Total +[0-9]+ +([0-9]+)").matcher(output);
            if (!total.find()) {
                throw new IllegalStateException("jcmd printed no class histogram: " + output);
            }
            return Long.parseLong(total.group(1)) / 1e6;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long brokerCompilerTicks() {
        return compilerThreads.stream()
                .filter(thread -> !thread.startsWith(PROC.resolve(Long.toString(ownPid))))
                .mapToLong(CpuTime::ticks)
                .sum();
    }
}
