package io.thalweg.cli;

import io.thalweg.broker.app.BrokerNode;
import io.thalweg.broker.app.StartRefusal;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.net.FreePorts;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.serde.Serdes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Loads the classes that brokers and commands need, by using them: three brokers in this JVM on free loopback ports, a
 * topic, records in and out, a group. The build and {@code thalweg archive-classes} run it under
 * {@code -XX:ArchiveClassesAtExit}; the launcher starts every JVM with that archive, which halves the time until a
 * broker serves.
 */
final class StartupTraining {
    private static final int BROKERS = 3;
    private static final int PORTS_EACH = 3;
    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration LONGEST_STEP = Duration.ofSeconds(60);

    private final Path folder;
    private final List<Integer> ports;

    private StartupTraining(Path folder, List<Integer> ports) {
        this.folder = folder;
        this.ports = ports;
    }

    /** Exits with 0, or with 1 after printing the cause. */
    public static void main(String[] args) {
        int exitCode = 0;
        try {
            train();
        } catch (Exception e) {
            System.err.println(explain(e));
            exitCode = 1;
        }
        // Threads of libraries may linger; the archive is written on the way out.
        System.exit(exitCode);
    }

    static String explain(Exception failure) {
        Throwable cause =
                failure instanceof ExecutionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof TimeoutException
                ? "the three temporary brokers of the trial run did not start within " + LONGEST_STEP.toSeconds()
                        + " s; the host is probably busy"
                : "the trial run with three temporary brokers failed: "
                        + Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }

    private static void train() throws Exception {
        Path folder = Files.createTempDirectory("thalweg-training");
        try {
            // All, not only those that the work below meets: what a refusal or a repair needs is wanted at once.
            OwnClasses.load();
            new StartupTraining(folder, FreePorts.find(BROKERS * PORTS_EACH)).run();
        } finally {
            delete(folder);
        }
    }

    private void run() throws Exception {
        List<BrokerNode> brokers = new ArrayList<>();
        try {
            for (int id = 1; id <= BROKERS; id++) {
                brokers.add(start(id));
            }
            for (BrokerNode broker : brokers) {
                broker.ready().get(LONGEST_STEP.toMillis(), TimeUnit.MILLISECONDS);
            }
            useThem();
            ConsoleTraining.visit(brokers.get(0).ports().http());
            failOver(brokers);
        } finally {
            for (BrokerNode broker : brokers) {
                broker.stop(LONGEST_STEP);
            }
        }
    }

    private BrokerNode start(int id) throws SettingsException, StartRefusal {
        Map<String, String> settings = Map.of(
                "cluster.id",
                "0d1f1c9e-52a0-4b6e-8a55-7a0c0d9f3b11",
                "broker.id",
                Integer.toString(id),
                "data.dir",
                folder.resolve("broker-" + id).toString(),
                "metadata.voters",
                IntStream.rangeClosed(1, BROKERS)
                        .mapToObj(voter -> voter + "@" + LOOPBACK + ":" + port(voter, 1) + ":" + port(voter, 2))
                        .collect(Collectors.joining(",")),
                "listener.client.bind",
                LOOPBACK + ":" + port(id, 0),
                "listener.peer.bind",
                LOOPBACK + ":" + port(id, 1),
                "listener.raft.bind",
                LOOPBACK + ":" + port(id, 2),
                "listener.kafka.bind",
                LOOPBACK + ":0",
                "http.bind",
                LOOPBACK + ":0");
        return BrokerNode.start(ServerSettings.of(settings), fault -> {});
    }

    private void useThem() {
        String lines = IntStream.range(0, 200)
                .mapToObj(i -> "key-" + i % 20 + "\tvalue " + i + "\n")
                .collect(Collectors.joining());
        command("", List.of("server", "--help"));
        clientCommand("", "topic", "create", "training", "--partitions", "3", "--replicas", "3");
        clientCommand(lines, "produce", "training", "--key-separator", "\t");
        clientCommand("", "consume", "training", "--group", "training", "--until-end");
        clientCommand("", "consume", "training", "--from", "earliest", "--until-end", "--output", "json");
        clientCommand("", "group", "describe", "training");
        clientCommand("", "topic", "describe", "training", "--output", "json");
        clientCommand("", "cluster", "status");
        clientCommand("", "bench", "produce", "--topic", "training", "--records", "2000", "--output", "json");
    }

    /**
     * Kills the metadata leader while a producer writes: what a failover needs is loaded before the first leader of a
     * fresh cluster dies.
     */
    private void failOver(List<BrokerNode> brokers) throws InterruptedException {
        String all = IntStream.rangeClosed(1, BROKERS)
                .mapToObj(id -> LOOPBACK + ":" + port(id, 0))
                .collect(Collectors.joining(","));
        try (var client = ThalwegClient.builder().bootstrap(all).connect();
                Producer<String, String> producer = client.<String, String>producer(Serdes.string(), Serdes.string())
                        .deliveryTimeout(LONGEST_STEP)
                        .build()) {
            int leader = client.admin().describeCluster().join().metadataLeader();
            write(producer);
            producer.flush().join();
            BrokerNode broker = brokers.remove(Math.max(0, leader - 1));
            var killer = new Thread(broker::kill, "training-kill");
            killer.start();
            write(producer);
            producer.flush().join();
            killer.join();
        }
    }

    /** For half a second, so that records are under way at every step of a failover. */
    private static void write(Producer<String, String> producer) {
        for (int i = 0; i < 500; i++) {
            producer.send("training", "key-" + i, "value");
            LockSupport.parkNanos(1_000_000);
        }
    }

    private void clientCommand(String input, String... words) {
        List<String> line = new ArrayList<>(List.of(words));
        line.addAll(List.of("--bootstrap", LOOPBACK + ":" + port(1, 0)));
        command(input, line);
    }

    private static void command(String input, List<String> line) {
        InputStream in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
        var out = new ByteArrayOutputStream();
        var err = new PrintStream(out, true, StandardCharsets.UTF_8);
        int exitCode = Main.run(Terminal.of(in, out, err, false, false), Map.of(), line.toArray(String[]::new));
        if (exitCode != 0) {
            throw new IllegalStateException(
                    String.join(" ", line) + " ended with " + exitCode + ": " + out.toString(StandardCharsets.UTF_8));
        }
    }

    private int port(int broker, int which) {
        return ports.get((broker - 1) * PORTS_EACH + which);
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
