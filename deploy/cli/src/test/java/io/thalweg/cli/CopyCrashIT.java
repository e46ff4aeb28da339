package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mirror, backup and restore as processes that are killed, and brokers too. {@code -Dcopy.seed=N} repeats choices. */
final class CopyCrashIT {

    private static final int KILLS = Integer.getInteger("copy.kills", 6);

    private final long seed = Long.getLong("copy.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final AtomicBoolean loading = new AtomicBoolean(true);
    private final AtomicInteger acknowledged = new AtomicInteger();

    @TempDir
    private Path folder;

    @AfterEach
    void stopLoad() {
        loading.set(false);
        System.out.println("-Dcopy.seed=" + seed);
    }

    @Test
    void shouldLeaveNoDoubleAndNoGapWhateverIsKilled() throws Exception {
        Path store = folder.resolve("backups");
        try (var one = new CopiedCluster(folder.resolve("one"), 1)) {
            one.run("topic create orders --partitions 2").ended(0);
            List<NavigableMap<Long, String>> lost;
            try (var three = new CopiedCluster(folder.resolve("three"), 3)) {
                CompletableFuture<Void> load =
                        CompletableFuture.runAsync(() -> load(one), task -> new Thread(task).start());
                mirrorUnderKills(one, three);
                backUpUnderLoad(one);
                loading.set(false);
                load.join();
                finishMirror(one, three);

                // These logs have had several leaders, and one of their brokers dies now.
                three.local("kill 1");
                three.run("backup create", store).ended(0);
                lost = List.of(three.records("orders", 0), three.records("orders", 1));
            }
            one.run("backup restore --replicas 1 --prefix back-", store).ended(0);

            assertThat(List.of(one.records("back-orders", 0), one.records("back-orders", 1)))
                    .isEqualTo(lost);
            assertThat(lost.get(0)
                            .tailMap(one.committed("billing", "back-orders").offset()))
                    .hasSize(5);
        }
    }

    private void load(CopiedCluster cluster) {
        while (loading.get() && acknowledged.get() < 1_000_000) {
            cluster.produce("orders", acknowledged.get(), 20, Compression.NONE);
            acknowledged.addAndGet(20);
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }

    private static String mirror(CopiedCluster from, CopiedCluster to) {
        return "mirror --replicas 3 --timeout 5m --from " + from.name() + " --to " + to.name();
    }

    private void mirrorUnderKills(CopiedCluster from, CopiedCluster to) throws Exception {
        CommandRun.of(CopiedCluster.arguments(mirror(from, to) + " --until-end"))
                .ended(0);
        for (int kill = 0; kill < KILLS; kill++) {
            Process mirror = start(CopiedCluster.arguments(mirror(from, to)));
            try {
                awaitGrowth(mirror, to);
                if (kill % 6 == 2) {
                    int leader = to.client()
                            .admin()
                            .describeTopic("orders")
                            .join()
                            .partitions()
                            .get(0)
                            .leader();
                    to.local("kill " + leader);
                    awaitGrowth(mirror, to);
                    to.local("start " + leader);
                } else if (kill % 6 == 4) {
                    from.local("kill 1");
                    from.local("start 1");
                    awaitGrowth(mirror, to);
                }
                mirror.waitFor(random.nextInt(1 << random.nextInt(13)), TimeUnit.MILLISECONDS);
            } finally {
                mirror.destroyForcibly().waitFor();
            }
        }
    }

    private void awaitGrowth(Process mirror, CopiedCluster target) {
        var partition = new TopicPartition("orders", 0);
        long before = target.locate(partition, Position.latest());
        Awaitility.await().atMost(CopiedCluster.PATIENCE).until(() -> {
            assertThat(mirror.isAlive())
                    .as(Files.readString(folder.resolve("output")))
                    .isTrue();
            return target.locate(partition, Position.latest()) > before + 5;
        });
    }

    private void backUpUnderLoad(CopiedCluster cluster) throws Exception {
        Path store = folder.resolve("online");
        killWhen(cluster.command("backup create", store), () -> Files.exists(store));
        int before = acknowledged.get();
        cluster.run("backup create", store).ended(0);

        cluster.run("topic create online-orders --partitions 2").ended(0);
        String[] restore = cluster.command("backup restore --prefix online-", store);
        killWhen(restore, () -> cluster.locate(new TopicPartition("online-orders", 0), Position.latest()) > 1);
        if (cluster.run("group list").out().contains("thalweg-copy-restore")) {
            CommandRun.of(restore).ended(0);
        }

        for (int partition = 0; partition < 2; partition++) {
            NavigableMap<Long, String> restored = cluster.records("online-orders", partition);
            assertThat(restored)
                    .hasSizeGreaterThanOrEqualTo(before / 2)
                    .isEqualTo(cluster.records("orders", partition).headMap(restored.lastKey(), true));
        }
        cluster.run("topic delete online-orders").ended(0);
    }

    private void finishMirror(CopiedCluster from, CopiedCluster to) {
        long fifthLast = from.records("orders", 0).descendingKeySet().stream()
                .skip(4)
                .findFirst()
                .orElseThrow();
        from.commit("billing", "orders", fifthLast);

        CommandRun.of(CopiedCluster.arguments(mirror(from, to) + " --until-end"))
                .ended(0);

        for (int partition = 0; partition < 2; partition++) {
            assertThat(List.copyOf(to.records("orders", partition).values()))
                    .hasSize(acknowledged.get() / 2)
                    .isEqualTo(List.copyOf(from.records("orders", partition).values()));
        }
        assertThat(to.records("orders", 0)
                        .tailMap(to.committed("billing", "orders").offset()))
                .hasSize(5);
    }

    private void killWhen(String[] arguments, Callable<Boolean> condition) throws Exception {
        Process process = start(arguments);
        try {
            Awaitility.await()
                    .atMost(CopiedCluster.PATIENCE)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> !process.isAlive() || condition.call());
            assertThat(condition.call())
                    .as(Files.readString(folder.resolve("output")))
                    .isTrue();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private Process start(String... arguments) throws IOException {
        var builder = new ProcessBuilder(
                CopiedCluster.HOME.resolve("deploy/bin/thalweg").toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().put("THALWEG_PROFILE", "none");
        return builder.redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile())
                .start();
    }
}
