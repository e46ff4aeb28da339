package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.load.Job;
import io.thalweg.benchmark.load.LoadProcess;
import io.thalweg.benchmark.load.Metric;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A process that runs {@link LoadProcess}. Used by one thread. */
final class LoadGenerator implements AutoCloseable {
    private static final int KEPT_LINES = 60;

    /** A load generator that logs each request is slower than its system. */
    private static final int MAX_LINES = 10_000;

    private final Process process;
    private final BufferedReader output;
    private final BufferedWriter input;

    /** @param program class path, main class and arguments */
    LoadGenerator(Site site, List<String> program) throws IOException {
        List<String> command = new ArrayList<>(List.of(site.java(), "-Xms1g", "-Xmx1g", "-XX:+UseG1GC"));
        command.addAll(site.compilerOptions());
        command.addAll(program);
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
        output = process.inputReader(StandardCharsets.UTF_8);
        input = process.outputWriter(StandardCharsets.UTF_8);
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /**
     * Runs one job.
     *
     * @param limit after which the process is killed
     * @param results receives the figures, even if the job fails afterwards
     * @throws IOException if the job failed; the message contains the last output of the process
     */
    void run(Job job, Cluster cluster, Duration limit, Map<Metric, Double> results) throws IOException {
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        finished.completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(inTime -> {
                    if (!inTime) {
                        kill();
                    }
                });
        try {
            send(job.line());
            readResults(cluster, finished, limit, results);
        } finally {
            finished.complete(true);
        }
    }

    private void readResults(
            Cluster cluster, CompletableFuture<Boolean> finished, Duration limit, Map<Metric, Double> results)
            throws IOException {
        List<String> log = new ArrayList<>();
        for (String line = output.readLine(); line != null && log.size() < MAX_LINES; line = output.readLine()) {
            String[] words = line.split(" ", -1);
            switch (words[0]) {
                case LoadProcess.RESULT -> results.put(Metric.valueOf(words[1]), Double.valueOf(words[2]));
                case LoadProcess.KILL -> {
                    cluster.kill(Integer.parseInt(words[1]));
                    send("");
                }
                case LoadProcess.RESTART -> {
                    cluster.restart(Integer.parseInt(words[1]));
                    send("");
                }
                case LoadProcess.DONE -> {
                    return;
                }
                case LoadProcess.FAILED -> throw failure("the client reported an error", log);
                default -> log.add(line);
            }
        }
        process.destroyForcibly().onExit().join();
        if (!finished.getNow(true)) {
            throw failure("it exceeded its time limit of " + limit.toSeconds() + " s", log);
        }
        throw failure(
                log.size() < MAX_LINES
                        ? "the load generator crashed"
                        : "the load generator logs too much for a valid measurement",
                log);
    }

    private static IOException failure(String problem, List<String> log) {
        List<String> last = log.subList(Math.max(0, log.size() - KEPT_LINES), log.size());
        return new IOException(problem + ":\n" + String.join("\n", last));
    }

    private void send(String line) throws IOException {
        input.write(line + "\n");
        input.flush();
    }

    @Override
    public void close() {
        kill();
        process.destroyForcibly().onExit().join();
    }

    /** Also ends a program that the job has started. */
    private void kill() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.toHandle().destroyForcibly();
    }
}
