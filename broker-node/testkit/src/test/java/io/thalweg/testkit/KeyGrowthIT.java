package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.KeyConflictException;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.Keys;
import io.thalweg.client.api.producer.Partitioner;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls by key, erasure and compaction in indexed topics that grow, on real brokers. */
@Timeout(120)
final class KeyGrowthIT {
    private static ThalwegCluster cluster;
    private static ThalwegClient client;

    @TempDir
    static Path directory;

    @BeforeAll
    static void start() {
        cluster = ThalwegCluster.builder()
                .folder(directory)
                .brokers(2)
                .setting("storage.erase.after", "3s")
                .start();
        client = cluster.client();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldContinueVersionsAndHistoriesThroughTwoGrowths() {
        var keys = create(NewTopic.named("twice"));
        String busy = keyIn(3, 4, "busy");
        String idle = keyIn(3, 4, "idle");
        long old = keys.append(idle, Expected.absent(), "old").offset();
        long first = keys.append(busy, Expected.absent(), List.of("1", "2")).offset();
        var watch = keys.watch(busy, Expected.last(first));

        grow("twice", 2);
        long second = keys.append(busy, Expected.last(first), "3").offset();
        grow("twice", 4);
        long third = keys.append(busy, Expected.last(second), "4").offset();

        assertThat(List.of(first, second, third)).isSorted().doesNotHaveDuplicates();
        assertThat(keys.history(busy))
                .map(record -> record.partition() + ":" + record.value())
                .containsExactly("0:1", "0:2", "1:3", "3:4");
        assertThat(keys.history(busy, first)).map(ConsumerRecord::value).containsExactly("2", "3", "4");
        assertThat(keys.lastRecords(busy, 3)).map(ConsumerRecord::value).containsExactly("2", "3", "4");
        assertThat(watch.poll(Duration.ofMinutes(1))).map(ConsumerRecord::value).containsExactly("3");
        assertThat(watch.poll(Duration.ofMinutes(1))).map(ConsumerRecord::value).containsExactly("4");
        assertThat(keys.latest(idle).map(ConsumerRecord::offset)).hasValue(old);
        assertThatThrownBy(() -> keys.append(idle, Expected.absent(), "new")).isInstanceOf(KeyConflictException.class);
        assertThatThrownBy(() -> keys.append(busy, Expected.last(first), "late"))
                .isInstanceOf(KeyConflictException.class);
        keys.delete(idle, Expected.last(old));
        assertThat(keys.latest(idle)).isEmpty();
        keys.append(keyIn(3, 4, "new"), Expected.absent(), "1");
    }

    @Test
    void shouldLockAKeyThatAnOpenTransactionHasWrittenInTheParent() {
        var keys = create(NewTopic.named("locked"));
        String key = keyIn(1, 2, "k");
        long first = keys.append(key, Expected.absent(), "1").offset();

        try (var producer = client.producer(Serdes.string(), Serdes.string()).transactional("spans");
                var other = cluster.clientBuilder().connect();
                var rival = other.producer(Serdes.string(), Serdes.string()).transactional("rival")) {
            var outside = other.keys("locked", Serdes.string(), Serdes.string());
            producer.inTransaction(_ -> {
                long second = keys.append(key, Expected.last(first), "2").offset();
                grow("locked", 2);

                assertThat(outside.latest(key).map(ConsumerRecord::value)).hasValue("1");
                assertThatThrownBy(() -> rival.inTransaction(_ -> outside.append(key, Expected.last(first), "lost")))
                        .isInstanceOf(ThalwegException.class);
                keys.append(key, Expected.last(second), "3");
                assertThat(keys.history(key)).map(ConsumerRecord::value).containsExactly("1", "2", "3");
            });
        }

        assertThat(keys.history(key)).map(ConsumerRecord::value).containsExactly("1", "2", "3");
    }

    @Test
    void shouldEraseAKeyFromItsAncestor() {
        var keys = create(NewTopic.named("people"));
        String ann = keyIn(1, 2, "ann");
        keys.append(ann, Expected.absent(), "secret");
        keys.append(keyIn(1, 2, "bob"), Expected.absent(), "public");
        grow("people", 2);

        var mark = keys.erase(ann);
        keys.append(ann, Expected.absent(), "again");
        keys.append(keyIn(0, 2, "eve"), Expected.absent(), "last");

        assertThat(keys.history(ann)).map(ConsumerRecord::value).containsExactly(null, "again");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() ->
                        keys.describeErasure(mark.partition(), mark.offset()).isComplete());
        assertThat(valuesUpTo("last", "people", 0)).containsExactly("public", "last");
    }

    @Test
    void shouldCompactAcrossAParentAndItsChild() {
        var keys = create(NewTopic.named("table")
                .config("cleanup.policy", "compact")
                .config("delete.retention.ms", "1")
                .config("max.compaction.lag.ms", "1"));
        String deleted = keyIn(1, 2, "deleted");
        String kept = keyIn(1, 2, "kept");
        long version = keys.append(deleted, Expected.absent(), "gone").offset();
        keys.append(kept, Expected.absent(), "kept");
        grow("table", 2);

        keys.append(keyIn(0, 2, "last"), Expected.absent(), "last");
        keys.delete(deleted, Expected.last(version));
        keys.append(keyIn(1, 2, "last"), Expected.absent(), "last");

        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
            assertThat(keys.latest(deleted)).isEmpty();
            return valuesUpTo("last", "table", 1).size() == 1;
        });
        assertThat(valuesUpTo("last", "table", 0)).containsExactly("kept", "last");
        assertThat(keys.latest(deleted)).isEmpty();
        assertThat(keys.latest(kept).map(ConsumerRecord::value)).hasValue("kept");
        assertThatThrownBy(() -> client.admin()
                        .alterTopic(TopicAlteration.of("table").config("key.index", "false"))
                        .join())
                .hasMessageContaining("have since moved");
    }

    @Test
    void shouldRemoveADeletedValueFromTheFilesOfAnIdleParent() {
        var keys = create(NewTopic.named("idle")
                .config("cleanup.policy", "compact")
                .config("delete.retention.ms", "1")
                .config("max.compaction.lag.ms", "1"));
        String deleted = keyIn(1, 2, "deleted");
        long version = keys.append(deleted, Expected.absent(), "idle-secret").offset();
        grow("idle", 2);
        assertThat(isInFiles("idle-secret")).isTrue();

        keys.delete(deleted, Expected.last(version));
        keys.append(keyIn(1, 2, "last"), Expected.absent(), "last");

        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> valuesUpTo("last", "idle", 1).size() == 1);
        assertThat(keys.latest(deleted)).isEmpty();
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> !isInFiles("idle-secret"));
        keys.append(keyIn(0, 2, "last"), Expected.absent(), "last");
        assertThat(valuesUpTo("last", "idle", 0)).containsExactly("last");
    }

    @Test
    void shouldRemoveADeletedValueFromTheParentOfATrimmedChild() {
        var keys = create(NewTopic.named("trimmed")
                .config("cleanup.policy", "compact,delete")
                .config("retention.ms", "-1")
                .config("delete.retention.ms", "1")
                .config("max.compaction.lag.ms", "1"));
        String deleted = keyIn(1, 2, "deleted");
        keys.append(deleted, Expected.absent(), "gone");
        keys.append(keyIn(0, 2, "last"), Expected.absent(), "last");
        grow("trimmed", 2);
        keys.append(keyIn(1, 2, "other"), Expected.absent(), "trimmed");
        var admin = client.admin();
        admin.applyTrim(admin.planTrim("trimmed", Map.of(1, Position.latest())).join())
                .join();

        try (var producer = client.producer(Serdes.string(), Serdes.string()).build()) {
            producer.send("trimmed", deleted, null).join();
        }

        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> valuesUpTo("last", "trimmed", 0).size() == 1);
        assertThat(keys.latest(deleted)).isEmpty();
    }

    @Test
    void shouldConfirmAnErasureOnlyWhenAPartitionFromBeforeTheIndexHasLostTheRecords() {
        var admin = client.admin();
        admin.createTopic(NewTopic.named("late").partitions(1).replicas(2).config("key.order", "none"))
                .join();
        String ann = keyIn(1, 2, "ann");
        try (var producer = client.producer(Serdes.string(), Serdes.string())
                .linger(Duration.ofMinutes(1))
                .build()) {
            // One batch, which a trim cannot divide.
            producer.send("late", ann, "late-secret");
            producer.send("late", keyIn(0, 2, "bob"), "last");
            producer.flush();
        }
        admin.alterTopic(TopicAlteration.of("late").partitions(2)).join();
        admin.applyTrim(admin.planTrim("late", Map.of(0, Position.offset(1))).join())
                .join();
        admin.alterTopic(TopicAlteration.of("late").config("key.index", "true")).join();
        assertThat(isInFiles("late-secret")).isTrue();
        var keys = client.keys("late", Serdes.string(), Serdes.string());

        var mark = keys.erase(ann);

        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() ->
                        keys.describeErasure(mark.partition(), mark.offset()).isComplete());
        assertThat(isInFiles("late-secret")).isFalse();
        assertThat(valuesUpTo("last", "late", 0)).containsExactly("last");
    }

    private static boolean isInFiles(String text) {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException | UncheckedIOException replaced) {
            return isInFiles(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Keys<String, String> create(NewTopic topic) {
        client.admin()
                .createTopic(topic.partitions(1).replicas(2).config("key.index", "true"))
                .join();
        return client.keys(topic.name(), Serdes.string(), Serdes.string());
    }

    private static void grow(String topic, int count) {
        client.admin().alterTopic(TopicAlteration.of(topic).partitions(count)).join();
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> !client.admin()
                        .listTopicSplits(topic)
                        .join()
                        .getLast()
                        .fences()
                        .contains(-1L));
    }

    private static String keyIn(int partition, int count, String prefix) {
        return IntStream.range(0, 1_000)
                .mapToObj(number -> prefix + number)
                .filter(key ->
                        Partitioner.murmur2().partition("", key.getBytes(StandardCharsets.UTF_8), count) == partition)
                .findFirst()
                .orElseThrow();
    }

    private static List<String> valuesUpTo(String last, String topic, int partition) {
        List<String> values = new ArrayList<>();
        try (var consumer = client.consumer(Serdes.string(), Serdes.string())
                .reset(OffsetReset.EARLIEST)
                .build()) {
            consumer.assign(List.of(new TopicPartition(topic, partition)));
            while (!values.contains(last)) {
                consumer.poll(Duration.ofSeconds(10)).forEach(record -> values.add(String.valueOf(record.value())));
            }
        }
        return values;
    }
}
