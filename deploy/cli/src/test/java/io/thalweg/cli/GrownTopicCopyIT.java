package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.admin.TopicSplit;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of copy keeps the splits of a topic, and with them the order of its keys. */
@Timeout(300)
final class GrownTopicCopyIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int KEYS = 40;

    private final Path folder;
    private final CopiedCluster source;

    GrownTopicCopyIT(@TempDir Path folder) {
        this.folder = folder;
        source = CopiedCluster.open(folder.resolve("source"), Map.of());
        source.run("topic create orders --partitions 1").ended(0);
        source.run("topic create accounts --partitions 1 --config key.index=true")
                .ended(0);
        // A copy finds this topic in the middle of a growth, because no leader fences a copied split.
        source.run("topic create pending --partitions 1").ended(0);
        List.of("orders", "accounts", "pending").forEach(topic -> write(source, topic, KEYS, "first"));
        source.client().copying().copySplits("pending", 2, List.of(new TopicSplit(1, 2, List.of(-1L), false, true)));
    }

    @AfterEach
    void stop() {
        source.close();
    }

    @Test
    void shouldRestoreTheFences() {
        grow(2);
        grow(4);
        source.run("backup create", folder.resolve("store")).ended(0);
        source.run("backup enable --wait", folder.resolve("bucket")).ended(0);

        source.run("backup restore --prefix full-", folder.resolve("store")).ended(0);
        source.run("backup restore --prefix cut-", folder.resolve("bucket")).ended(0);

        assertUsableCopy(source, "full-");
        assertUsableCopy(source, "cut-");
        source.run("topic copy orders wide --partitions 3").ended(0, "\"records\":80");
    }

    @Test
    void shouldMirrorEachGrowthAndOpenAllPartitionsAtThePromotion() {
        try (var target = CopiedCluster.open(folder.resolve("target"), Map.of())) {
            grow(2);
            String clusters = "--from " + source.name() + " --to " + target.name();
            try (var mirror = new RunningMirror(clusters)) {
                awaitFences(target, mirror);
                grow(4);
                awaitFences(target, mirror);
            }
            CommandRun.of(CopiedCluster.arguments("mirror --until-end " + clusters))
                    .ended(0);
            assertThat(splits(target, "pending")).containsExactly(new TopicSplit(1, 2, List.of(-1L), false, true));

            target.run("cluster promote").ended(0);

            assertUsableCopy(target, "");
        }
    }

    private void awaitFences(CopiedCluster target, RunningMirror mirror) {
        for (String topic : List.of("orders", "accounts")) {
            var expected =
                    splits(source, topic).stream().map(TopicSplit::fences).toList();
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(splits(target, topic))
                            .as(mirror.notes())
                            .map(TopicSplit::fences)
                            .isEqualTo(expected));
        }
    }

    /** Leaves the second half of the keys with their first value, in partition 0. */
    private void grow(int partitions) {
        for (String topic : List.of("orders", "accounts")) {
            source.run("topic alter " + topic + " --partitions " + partitions).ended(0);
            write(source, topic, KEYS / 2, "of " + partitions);
            await().atMost(PATIENCE)
                    .until(() -> !splits(source, topic).getLast().fences().contains(-1L));
        }
    }

    private void assertUsableCopy(CopiedCluster target, String prefix) {
        for (String topic : List.of("orders", "accounts")) {
            assertThat(splits(target, prefix + topic)).hasSize(2).isEqualTo(splits(source, topic));
            for (int partition = 0; partition < 4; partition++) {
                assertThat(target.records(prefix + topic, partition)).isEqualTo(source.records(topic, partition));
            }
        }
        var accounts = target.client().keys(prefix + "accounts", Serdes.string(), Serdes.string());
        for (int key = 0; key < KEYS; key++) {
            assertThat(accounts.latest("key-" + key).orElseThrow().value())
                    .isEqualTo(key < KEYS / 2 ? "of 4" : "first");
        }
        List.of("orders", "accounts", "pending").forEach(topic -> write(target, prefix + topic, KEYS, "last"));
        assertThat(splits(target, prefix + "pending").getFirst().fences().getFirst())
                .isGreaterThanOrEqualTo(KEYS);
    }

    private static List<TopicSplit> splits(CopiedCluster cluster, String topic) {
        return cluster.client().admin().listTopicSplits(topic).join();
    }

    private static void write(CopiedCluster cluster, String topic, int keys, String value) {
        try (var producer = cluster.client()
                .producer(Serdes.string(), Serdes.string())
                .deliveryTimeout(PATIENCE)
                .build()) {
            IntStream.range(0, keys)
                    .mapToObj(key -> producer.send(ProducerRecord.of(topic, "key-" + key, value)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }
}
