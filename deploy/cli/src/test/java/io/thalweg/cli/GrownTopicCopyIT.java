package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.admin.TopicSplit;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.producer.Partitioner;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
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
    private static final int SHIFT = 7;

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
            mirror(target, "").ended(0);
            assertThat(splits(target, "pending")).containsExactly(new TopicSplit(1, 2, List.of(-1L), false, true));

            target.run("cluster promote --reuse-offsets").ended(0);

            assertUsableCopy(target, "");
        }
    }

    @Test
    void shouldTranslateTheFencesOfShiftedCopies() {
        grow(2);
        source.run("backup create", folder.resolve("store")).ended(0);
        try (var target = CopiedCluster.open(folder.resolve("target"), Map.of())) {
            for (String topic : List.of("orders", "accounts", "full-orders", "full-accounts")) {
                target.run("topic create " + topic + " --partitions 1").ended(0);
                target.client().copying().append(target.log(topic, 0), 0, new UUID(1, 1), List.of(), SHIFT);
            }

            target.run("backup restore --allow-shift --prefix full-", folder.resolve("store"))
                    .ended(0);
            mirror(target, "").ended(0);
            target.run("cluster promote --reuse-offsets").ended(0);

            for (String prefix : List.of("", "full-")) {
                for (String topic : List.of("orders", "accounts")) {
                    long original = splits(source, topic).getFirst().fences().getFirst();
                    long fence =
                            splits(target, prefix + topic).getFirst().fences().getFirst();
                    assertThat(fence).isGreaterThan(original);
                    assertThat(target.records(prefix + topic, 0).headMap(fence).values())
                            .containsExactlyElementsOf(
                                    source.records(topic, 0).headMap(original).values());
                }
                assertValues(target, prefix + "accounts", "of 2");
            }
        }
    }

    @Test
    void shouldNotBringBackAKeyThatWasDeletedInAChild() {
        source.run("topic create table --partitions 1 --config key.index=true --config cleanup.policy=compact")
                .ended(0);
        write(source, "table", KEYS, "first");
        try (var target = CopiedCluster.open(folder.resolve("target"), Map.of())) {
            mirror(target, " --topic table").ended(0);
            source.run("topic alter table --partitions 2").ended(0);
            // Only moved keys are deleted, so the parent has no hole that a copy of it could notice.
            var keys = source.client().keys("table", Serdes.string(), Serdes.string());
            List<String> moved = IntStream.range(0, KEYS)
                    .mapToObj(key -> "key-" + key)
                    .filter(key -> Partitioner.murmur2().partition("", key.getBytes(UTF_8), 2) == 1)
                    .limit(2)
                    .toList();
            String deleted = moved.getFirst();
            keys.delete(
                    deleted, Expected.last(keys.latest(deleted).orElseThrow().offset()));
            keys.append(
                    moved.getLast(),
                    Expected.last(keys.latest(moved.getLast()).orElseThrow().offset()),
                    "last");
            source.run("backup create --topic table", folder.resolve("store")).ended(0);
            source.run("backup enable --wait", folder.resolve("bucket")).ended(0);
            source.run("backup restore --topic table --prefix marked-", folder.resolve("store"))
                    .ended(0);
            source.run("backup restore --topic table --prefix cut-", folder.resolve("bucket"))
                    .ended(0);

            source.run("topic alter table --now --config delete.retention.ms=1 --config max.compaction.lag.ms=1")
                    .ended(0);
            await().atMost(PATIENCE).until(() -> source.records("table", 1).size() == 1);
            source.run("topic alter table --reset max.compaction.lag.ms").ended(0);
            mirror(target, " --topic table").ended(1, "TOMBSTONES_EXPIRED");
            source.run("topic alter table --reset delete.retention.ms").ended(0);
            source.run("backup create --topic table", folder.resolve("store")).ended(0);
            source.run("backup restore --topic table --prefix cleaned-", folder.resolve("store"))
                    .ended(0);
            target.run("topic delete table --now --yes").ended(0);
            mirror(target, " --topic table").ended(0);

            List.of("marked-table", "cut-table", "cleaned-table")
                    .forEach(topic -> assertDeleted(source, topic, deleted));
            assertDeleted(target, "table", deleted);
        }
    }

    private static void assertDeleted(CopiedCluster cluster, String topic, String deleted) {
        var keys = cluster.client().keys(topic, Serdes.string(), Serdes.string());
        assertThat(IntStream.range(0, KEYS).mapToObj(key -> "key-" + key))
                .filteredOn(key -> keys.latest(key).isEmpty())
                .as(topic)
                .containsExactly(deleted);
    }

    private CommandRun mirror(CopiedCluster target, String options) {
        return CommandRun.of(CopiedCluster.arguments(
                "mirror --until-end" + options, "--from", source.name(), "--to", target.name()));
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
        assertValues(target, prefix + "accounts", "of 4");
        List.of("orders", "accounts", "pending").forEach(topic -> write(target, prefix + topic, KEYS, "last"));
        assertThat(splits(target, prefix + "pending").getFirst().fences().getFirst())
                .isGreaterThanOrEqualTo(KEYS);
    }

    private static void assertValues(CopiedCluster target, String topic, String newest) {
        var accounts = target.client().keys(topic, Serdes.string(), Serdes.string());
        for (int key = 0; key < KEYS; key++) {
            assertThat(accounts.latest("key-" + key).orElseThrow().value())
                    .isEqualTo(key < KEYS / 2 ? newest : "first");
        }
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
