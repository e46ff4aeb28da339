package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** More partitions for a topic: in place where no key moves away from its records, and otherwise by a copy. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TopicGrowthIT {
    private static final int KEYS = 40;

    private final CopiedCluster cluster;

    TopicGrowthIT(@TempDir Path directory) {
        cluster = CopiedCluster.open(directory, Map.of("undo.window", "1d"));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void shouldRejectATopicWithKeysUntilTheirOrderIsWaived() {
        ok("topic create orders --partitions 3");
        writeKeys("orders", "1");

        cluster.run("topic alter orders --partitions 4")
                .ended(4, "has records with keys", "such as 6", "topic copy", "key.order=none");
        cluster.run("topic alter orders --partitions 4 --force --yes").ended(4, "has records with keys");
        piped("topics: [{name: orders, partitions: 4}]\n...", "apply -f - --yes")
                .ended(2, "has records with keys");
        assertThat(partitions("orders")).isEqualTo(3);

        ok("topic alter orders --partitions 4 --config key.order=none");
        ok("topic alter orders --partitions 5");
        cluster.run("topic alter orders --partitions 6 --reset key.order").ended(4, "has records with keys");
        assertThat(partitions("orders")).isEqualTo(5);
    }

    @Test
    void shouldSplitWithApplyAndKeepTheSplitThroughAnUndo() {
        ok("topic create declared --partitions 2 --config key.index=true");
        writeKeys("declared", "1");
        String file = "topics: [{name: declared, partitions: %d, config: {key.index: true}}]\n...";
        piped(file.formatted(5), "apply -f - --yes").ended(2, "such as 4 or 6");
        piped(file.formatted(4), "apply -f - --yes").ended(0);
        // The deletion interrupts the split.
        ok("topic delete declared --yes");
        ok("undo "
                + ok("undo list")
                        .json()
                        .get("entries")
                        .valueStream()
                        .filter(entry -> entry.toString().contains("declared"))
                        .findFirst()
                        .orElseThrow()
                        .get("id")
                        .asString());
        writeKeys("declared", "2");

        assertThat(cluster.client().admin().listTopicSplits("declared").join())
                .singleElement()
                .satisfies(split -> assertThat(split.fences()).hasSize(2).allMatch(fence -> fence > 0));
        var keys = cluster.client().keys("declared", Serdes.string(), Serdes.string());
        for (int key = 0; key < KEYS; key++) {
            assertThat(keys.history("k" + key)).map(ConsumerRecord::value).containsExactly("1", "2");
        }
    }

    @Test
    void shouldGrowACompactedTopicOnlyWhileItIsEmpty() {
        ok("topic create customers --partitions 1 --config cleanup.policy=compact");
        ok("topic alter customers --partitions 2");
        writeKeys("customers", "personal");

        cluster.run("topic alter customers --partitions 4").ended(4, "is compacted", "tombstone", "key.order=none.");
        cluster.run("topic alter customers --partitions 4 --config key.index=true")
                .ended(4, "in an earlier change");
    }

    @Test
    void shouldFindOneKeyAmongManyRecordsWithoutKeys() {
        ok("topic create lines --partitions 3");
        piped("line\n".repeat(5_000), "produce lines --compression zstd").ended(0);
        ok("topic alter lines --partitions 4");

        piped("rare=1\n", "produce lines --key-separator = --partition 2").ended(0);
        piped("line\n".repeat(5_000), "produce lines").ended(0);

        cluster.run("topic alter lines --partitions 5").ended(4, "has records with keys");
    }

    @Test
    void shouldNotOverlookARareKeyInALargeLog() {
        String megabytes = ("x".repeat(500_000) + "\n").repeat(70);
        ok("topic create large --partitions 2");
        piped(megabytes, "produce large --partition 0").ended(0);
        ok("topic alter large --partitions 3 --dry-run");

        piped(megabytes, "produce large --partition 0").ended(0);
        piped("rare=1\n", "produce large --partition 0 --key-separator =").ended(0);
        piped(megabytes.substring(0, 4 * 500_001), "produce large --partition 0")
                .ended(0);

        cluster.run("topic alter large --partitions 3").ended(4, "too large to check", "key.order=none");
        ok("topic alter large --partitions 3 --config key.order=none");
    }

    @Test
    void shouldCountTrimmedRecordsWhileTheyCanComeBack() {
        ok("topic create trimmed --partitions 2");
        writeKeys("trimmed", "1");
        ok("topic trim trimmed --before latest --yes");

        cluster.run("topic alter trimmed --partitions 3").ended(4, "an undo can bring back");

        var entry = cluster.client().admin().undo().list().join().entries().stream()
                .filter(each -> each.description().contains("trimmed"))
                .findAny()
                .orElseThrow();
        cluster.client().admin().undo().purge(entry.id()).join();
        ok("topic alter trimmed --partitions 3");
    }

    @Test
    void shouldCountTheKeysOfAnOpenTransaction() {
        ok("topic create pending --partitions 2");
        try (var producer =
                cluster.client().producer(Serdes.string(), Serdes.string()).transactional("pending")) {
            producer.inTransaction(transaction -> {
                transaction.send(ProducerRecord.of("pending", "key", "value")).join();

                cluster.run("topic alter pending --partitions 3").ended(4, "has records with keys");
                cluster.run("topic copy pending pending-2 --partitions 2").ended(4, "TOPIC_IN_USE");
            });
        }
    }

    @Test
    void shouldCopyEachKeyInOrderToThePartitionThatProducersChoose() {
        ok("topic create accounts --partitions 3 --config key.index=true --config retention.ms=90d");
        writeKeys("accounts", "1");
        writeKeys("accounts", "2");

        cluster.run("topic copy accounts accounts-5 --partitions 5").ended(0, "\"records\":80");
        writeKeys("accounts-5", "3");

        assertThat(partitions("accounts-5")).isEqualTo(5);
        assertThat(config("accounts-5")).isEqualTo(config("accounts"));
        assertWholeKeys("accounts-5", "123");
        cluster.run("topic copy accounts accounts-5 --partitions 5").ended(4, "TOPIC_EXISTS");
    }

    @Test
    void shouldTraceAndCopyTheKeysOfAnIndexedTopicThatHasGrown() {
        ok("topic create split --partitions 1 --config key.index=true");
        writeKeys("split", "1");
        ok("topic alter split --partitions 2");
        writeKeys("split", "2");

        cluster.run("topic copy split split-3 --partitions 3").ended(0, "\"records\":80");

        assertWholeKeys("split-3", "12");
        assertThat(IntStream.range(0, 6)
                        .mapToObj(key -> ok("trace split k" + key + " --last 2").out()))
                .anyMatch(trace -> trace.contains("from before the topic grew"));
    }

    @Test
    void shouldNotCopyTheRecordsOfAnErasedKey() {
        ok("topic create people --partitions 1 --config key.index=true");
        // The rewrite of a partition waits a second for each MB.
        String padding = ("other=" + "x".repeat(100_000) + "\n").repeat(80);
        piped("ann=secret\nbob=kept\nbob=NULL\n" + padding, "produce people --key-separator = --null-marker NULL")
                .ended(0);
        ok("erase people ann --yes");

        await().atMost(Duration.ofMinutes(2))
                .until(
                        () -> cluster.run("topic copy people people-2 --partitions 2"),
                        copy -> !copy.err().contains("ERASURE_PENDING"))
                .ended(0);

        assertThat(ok("consume people-2 --until-end --key ann").out()).doesNotContain("secret");
        assertThat(ok("consume people-2 --until-end --key bob").out()).contains("kept");
    }

    @Test
    void shouldCopyKeysOfAnotherPartitionerOnlyByForce() {
        ok("topic create placed --partitions 2");
        cluster.produce("placed", 0, 70, Compression.NONE);

        cluster.run("topic copy placed placed-3 --partitions 3").ended(4, "WRONG_PARTITION", "murmur2");
        cluster.run("topic describe placed-3").ended(3);

        ok("topic copy placed placed-3 --partitions 3 --force");
        assertThat(contents("placed-3")).hasSize(70).containsExactlyInAnyOrderElementsOf(contents("placed"));
    }

    @Test
    void shouldJoinTheKeysOfATopicThatGrewToAMultiple() {
        ok("topic create grown --partitions 2 --config key.order=none");
        writeKeys("grown", "1");
        ok("topic alter grown --partitions 4");
        writeKeys("grown", "2");

        ok("topic copy grown joined --partitions 3 --force");

        assertWholeKeys("joined", "12");
        assertThat(config("joined")).doesNotContainKey("key.order");
    }

    @Test
    void shouldKeepRecordsThatANewDefaultWouldDelete() {
        ok("topic create kept --partitions 1");
        ok("topic defaults --config retention.bytes=5MB");
        try {
            ok("topic copy kept kept-2 --partitions 2");
        } finally {
            ok("topic defaults --reset retention.bytes");
        }

        assertThat(config("kept-2")).isEqualTo(config("kept"));
    }

    @Test
    void shouldNotSplitKeysWhenProducingWhatConsumePrinted() {
        ok("topic create small --partitions 3");
        ok("topic create wide --partitions 6");
        writeKeys("small", "1");
        String printed = ok("consume small --until-end").out();

        piped(printed, "produce wide --input json").ended(1, "WRONG_PARTITION", "--partition any");
        piped(printed, "produce wide --input json --partition any").ended(0);
        writeKeys("wide", "2");

        assertWholeKeys("wide", "12");
    }

    private CommandRun ok(String words) {
        return cluster.run(words).ended(0);
    }

    private CommandRun piped(String input, String words) {
        return CommandRun.withInput(input, cluster.command(words));
    }

    private void writeKeys(String topic, String value) {
        String lines = IntStream.range(0, KEYS)
                .mapToObj(key -> "k" + key + "=" + value + "\n")
                .collect(Collectors.joining());
        piped(lines, "produce " + topic + " --key-separator =").ended(0);
    }

    private int partitions(String topic) {
        return cluster.client().admin().describeTopic(topic).join().partitions().size();
    }

    private Map<String, String> config(String topic) {
        return cluster.client().admin().describeTopic(topic).join().config();
    }

    /** The records without their topic, partition and offset. */
    private List<String> contents(String topic) {
        return ok("consume " + topic + " --until-end").lines().stream()
                .map(line -> line.substring(line.indexOf("\"timestamp\"")))
                .toList();
    }

    /** Each key must be in one partition, with these values in this order. */
    private void assertWholeKeys(String topic, String values) {
        Map<String, String> byKeyAndPartition = CommandRun.of(
                        "consume", topic, "--until-end", "--format", "%k@%p=%v%n", "-b", cluster.bootstrap())
                .ended(0)
                .lines()
                .stream()
                .map(line -> line.split("=", -1))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], String::concat));

        assertThat(byKeyAndPartition.values()).hasSize(KEYS).containsOnly(values);
    }
}
