package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Python programs of the page "Work queues" unchanged, while brokers and workers are killed. */
@Timeout(600)
final class PythonWorkerIT {
    private static final Path HOME = Path.of("../..").toAbsolutePath().normalize();
    private static final String PYTHON = System.getProperty("programs.python", "/usr/bin/python3");
    private static final int WORKERS = 3;
    /** The application's part. The first attempt for some addresses fails, or kills the worker that has the lock. */
    private static final String MAILER = """
            import os, signal, time

            def send_mail(body):
                text = body.decode()
                first = not os.path.exists(text)
                open(text, "a").close()
                if first and "failing" in text:
                    raise OSError("the mail server is down")
                if first and "fatal" in text:
                    os.kill(os.getpid(), signal.SIGKILL)
                time.sleep(0.02)
                with open("sent.txt", "a") as sent:
                    sent.write(text + "\\n")
            """;

    private final Path directory;
    private final List<Process> workers = new ArrayList<>();
    private final List<String> expected = new ArrayList<>();
    private int starts;

    PythonWorkerIT(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void stopWorkers() {
        workers.forEach(worker -> worker.destroyForcibly().onExit().join());
    }

    @Test
    void shouldSendEveryMailWhileBrokersAndWorkersAreKilled() throws Exception {
        installPrograms();
        try (ThalwegCluster cluster = ThalwegCluster.start(3)) {
            cluster.client()
                    .admin()
                    .createTopic(NewTopic.named("mails").partitions(3).replicas(3))
                    .join();
            QueueAdmin queues = cluster.client().admin().queues();
            queues.create("mail", Map.of("share.record.lock.duration.ms", "1000"))
                    .join();

            for (int partition = 0; partition < 2; partition++) {
                cluster.startBrokers();
                int sentBefore = sent().size();
                produce(cluster.broker(1 + partition), "round" + partition);
                superviseUntil(cluster, () -> assertThat(sent()).hasSizeGreaterThan(sentBefore));
                cluster.leaderOf("mails", partition).kill();
                superviseUntil(cluster, () -> assertThat(sent()).hasSameElementsAs(expected));
            }

            superviseUntil(
                    cluster,
                    () -> assertThat(queues.list().join())
                            .singleElement()
                            .matches(queue -> queue.unknownPartitions() == 0
                                    && queue.figures().backlog() == 0));
            assertThat(starts).as("workers that were started").isGreaterThan(WORKERS);
        }
    }

    private void installPrograms() throws IOException, InterruptedException {
        assumeTrue(
                Stream.of("bash", "protoc", "grpc_python_plugin").allMatch(NodeProcess::isOnPath)
                        && Files.isExecutable(Path.of(PYTHON))
                        && succeeds(Map.of(), List.of(PYTHON, "-c", "import grpc, google.protobuf")),
                "needs python3-grpcio, python3-protobuf, protobuf-compiler and protobuf-compiler-grpc");
        run(Map.of("THALWEG", HOME.toString()), List.of("bash", "-e", "-c", block("bash", "protoc")));
        Files.writeString(directory.resolve("worker.py"), block("python", "Receive("));
        Files.writeString(directory.resolve("producer.py"), block("python", "Produce("));
        Files.writeString(directory.resolve("mailer.py"), MAILER);
        Files.createFile(directory.resolve("sent.txt"));
    }

    @Test
    void shouldWaitLessThanTheDefaultTimeoutOfEnvoy() throws IOException {
        String wait = block("python", "wait_millis").replaceAll("(?s).*wait_millis=([0-9_]+).*", "$1");

        assertThat(Integer.parseInt(wait.replace("_", ""))).isLessThan(15_000);
    }

    private static String block(String language, String containing) throws IOException {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(HOME.resolve("docs/queues.md")))
                .results()
                .map(block -> block.group(1))
                .filter(code -> code.contains(containing))
                .findFirst()
                .orElseThrow();
    }

    private void produce(ClusterBroker broker, String round) throws IOException, InterruptedException {
        List<String> addresses = IntStream.range(0, 40)
                .mapToObj(i -> (i % 20 == 3 ? "fatal" : i % 5 == 1 ? "failing" : "user") + i + "@" + round)
                .toList();
        run(
                Map.of("BROKER", broker.address()),
                Stream.concat(Stream.of(PYTHON, "producer.py"), addresses.stream())
                        .toList());
        addresses.forEach(address -> expected.add("Welcome, " + address));
    }

    /** Restarts each worker that exits, at the next running broker, as a supervisor and a load balancer would. */
    private void superviseUntil(ThalwegCluster cluster, ThrowingRunnable assertion) throws IOException {
        try {
            await().pollInSameThread().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
                workers.removeIf(worker -> !worker.isAlive());
                List<ClusterBroker> running = cluster.brokers().stream()
                        .filter(ClusterBroker::isRunning)
                        .toList();
                while (workers.size() < WORKERS) {
                    String address = running.get(starts++ % running.size()).address();
                    workers.add(start(Map.of("BROKER", address), List.of(PYTHON, "worker.py")));
                }
                assertion.run();
            });
        } catch (RuntimeException e) {
            throw new AssertionError("the programs printed: " + output(), e);
        }
    }

    private List<String> sent() throws IOException {
        return Files.readAllLines(directory.resolve("sent.txt"));
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output.txt"));
    }

    private void run(Map<String, String> environment, List<String> command) throws IOException, InterruptedException {
        boolean succeeded = succeeds(environment, command);
        assertThat(succeeded).as("%s printed: %s", command, output()).isTrue();
    }

    private boolean succeeds(Map<String, String> environment, List<String> command)
            throws IOException, InterruptedException {
        Process process = start(environment, command);
        try {
            return process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0;
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }

    private Process start(Map<String, String> environment, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("output.txt").toFile()));
        builder.environment().putAll(environment);
        // gRPC would send even loopback calls to a proxy of the build machine.
        builder.environment().put("no_grpc_proxy", "127.0.0.1,localhost");
        return builder.start();
    }
}
