package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.harness.ReleaseOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A secured cluster of broker processes grows and shrinks through the command line, while a producer writes. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class RebalanceIT {
    private static final int PARTITIONS = Integer.getInteger("rebalance.partitions", 60);
    private static final int PARALLEL = Integer.getInteger("rebalance.parallel", 10);
    private static final Duration LONGEST = Duration.ofMinutes(5);
    private static final String TIMEOUT = " --timeout 5m";

    @TempDir
    private Path folder;

    private Shell shell;

    /** Broker 4 drains while the topic is made, so it is as empty as a new one. */
    @BeforeEach
    void start() throws IOException {
        System.setProperty("thalweg.home", tolerantInstallation().toString());
        shell = new Shell(folder);
        String said = shell.ok("local up --secure --brokers 4 --base-port 0 --dir ~/cluster -o json")
                .err();
        shell.export(
                "THALWEG_PROFILE",
                said.substring(said.indexOf('=') + 1).lines().findFirst().orElseThrow());
        shell.ok("broker drain 4" + TIMEOUT);
        shell.ok("topic create orders --replicas 3 --timeout 5m --partitions " + PARTITIONS);
        shell.ok("broker drain 4 --undo" + TIMEOUT);
        awaitHealth();
    }

    /** A rebalance refuses a fenced broker and skips a demoted one, so a busy machine must cause neither. */
    private Path tolerantInstallation() throws IOException {
        Path original = Path.of("../../deploy").toAbsolutePath().normalize();
        Path home = folder.resolve("installation");
        Path templates = Files.createDirectories(home.resolve("deploy/local"));
        Files.createDirectory(home.resolve("bin"));
        Files.createSymbolicLink(home.resolve("bin/thalweg"), original.resolve("bin/thalweg"));
        Files.copy(original.resolve("local/secure.properties"), templates.resolve("secure.properties"));
        Files.writeString(
                templates.resolve("broker.properties"),
                Files.readString(original.resolve("local/broker.properties"))
                        + "session.timeout = 20s\ndemotion.automatic = false\n");
        return home;
    }

    @AfterEach
    void stop() {
        shell.run("local down --dir ~/cluster");
    }

    @Test
    @ReleaseOnly("a measurement; the other test checks that a rebalance loses nothing")
    void shouldSpreadManyPartitions() {
        List<String> written = write(0, 5 * PARTITIONS);
        long begin = System.nanoTime();

        JsonNode end = shell.ok("cluster rebalance -o json --wait 15m --parallel " + PARALLEL)
                .json();

        System.out.printf(
                "rebalance of %d partitions, %d at a time: %d copies in %d s%n",
                PARTITIONS,
                PARALLEL,
                end.get("copies").asInt(),
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin));
        awaitEven();
        assertRead(written);
    }

    @Test
    void shouldGoOnAfterAnInterruptionAndACrashAndLoseNothing() throws IOException {
        List<String> written = new ArrayList<>(write(0, 20_000));
        Files.writeString(
                folder.resolve("plan.json"),
                shell.ok("cluster rebalance --dry-run -o json" + TIMEOUT).out());
        shell.ok("partition reassign --file ~/plan.json --dry-run" + TIMEOUT, "would move");

        shell.run("cluster rebalance --parallel 3 --throttle 64KiB --wait 5s" + TIMEOUT)
                .ended(6, "have not started");
        assertThat(shell.ok("partition reassignments -o json" + TIMEOUT).json().size())
                .isLessThanOrEqualTo(3);
        shell.ok("local kill 1 --dir ~/cluster");
        patiently().untilAsserted(() -> shell.run("cluster rebalance --dry-run").ended(4, "broker 1 is down"));
        shell.ok("local start 1 --dir ~/cluster");
        whileWriting(written, "cluster rebalance --throttle 2MB");

        awaitEven();
        shell.ok("cluster rebalance" + TIMEOUT, "0 partitions changed");
        whileWriting(written, "partition reassign orders 0-5,9 --replicas 4,2,1 --wait 5m");
        shell.ok("partition reassign orders 0-5,9 --replicas 4,2,1" + TIMEOUT, "7 need no change");
        whileWriting(written, "broker decommission 4 --throttle 5MB");
        assertRead(written);
    }

    private void whileWriting(List<String> written, String command) {
        var running = CompletableFuture.runAsync(
                () -> shell.ok(command + TIMEOUT), task -> new Thread(task, "operator").start());
        await().atMost(LONGEST)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(500))
                .until(() -> written.addAll(write(written.size(), 100)) && running.isDone());
        running.join();
    }

    /** Records that do not compress, each with a key of its own. */
    private List<String> write(int first, int count) {
        Random random = new Random(first);
        byte[] bytes = new byte[600];
        List<String> values = new ArrayList<>();
        StringBuilder lines = new StringBuilder();
        for (int number = first; number < first + count; number++) {
            random.nextBytes(bytes);
            String value = Base64.getEncoder().encodeToString(bytes);
            values.add(value);
            lines.append(number).append(':').append(value).append('\n');
        }
        shell.piped(lines.toString(), "produce orders --key-separator :" + TIMEOUT)
                .ended(0);
        return values;
    }

    private void assertRead(List<String> written) {
        List<String> read = shell.ok("consume orders --from earliest --until-end --timeout 5m")
                .lines();
        assertThat(read.size()).isEqualTo(written.size());
        assertThat(new HashSet<>(read).containsAll(written))
                .as("every record is there")
                .isTrue();
    }

    /** Health does not wait for the preferred leaders to return. */
    private void awaitEven() {
        awaitHealth();
        patiently().untilAsserted(this::assertEven);
    }

    private void assertEven() {
        JsonNode brokers = shell.ok("cluster status -o json").json().get("brokers");
        for (String what : List.of("replicas", "leaders")) {
            List<Integer> loads = brokers.findValues(what).stream()
                    .map(JsonNode::asInt)
                    .sorted()
                    .toList();
            assertThat(loads.get(3) - loads.get(0)).as("%s: %s", what, loads).isLessThanOrEqualTo(1);
        }
    }

    /** Each poll is a command, with new TLS connections. */
    private static ConditionFactory patiently() {
        return await().atMost(LONGEST).pollDelay(Duration.ZERO).pollInterval(Duration.ofSeconds(1));
    }

    private void awaitHealth() {
        patiently().untilAsserted(() -> shell.ok("cluster health"));
    }
}
