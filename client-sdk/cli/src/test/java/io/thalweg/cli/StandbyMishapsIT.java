package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.Compression;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Mistakes in a primary, and what the standby makes of them. */
@Timeout(300)
final class StandbyMishapsIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final String kafkaAddress = "127.0.0.1:" + FreePorts.find(1).get(0);
    private final Path directory;
    private final CopiedCluster source;
    private final CopiedCluster target;

    StandbyMishapsIT(@TempDir Path directory) {
        this.directory = directory;
        source = CopiedCluster.open(directory.resolve("source"), Map.of("listener.kafka.bind", kafkaAddress));
        target = CopiedCluster.open(directory.resolve("target"), Map.of());
        for (String topic : List.of("orders", "scratch", "trimmed", "gone")) {
            source.run("topic create " + topic + " --partitions 2").ended(0);
            source.produce(topic, 0, 20, Compression.NONE);
        }
        for (String name : List.of("reset", "deleted", "moved")) {
            source.commit(name, "orders", 8);
            resetQueue(source, name + "-jobs", 8);
        }
    }

    @AfterEach
    void stop() {
        source.close();
        target.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFollowResetsAndKeepRecordsAndOtherTopics(boolean fromKafka) {
        String from = fromKafka ? "--from-kafka " + kafkaAddress : "--from " + source.name();
        mirror(from).ended(0);
        makeMistakes();

        try (var mirror = new RunningMirror("--timeout 2m " + from + " --to", target.name())) {
            mirror.awaitNote("the first cut is complete");
            assertThat(mirror.notes())
                    .contains("topic scratch stays at its last cut", "topic trimmed stays at its last cut")
                    .contains("retention.ms=1000 is not copied", "retention.bytes=1 is not copied")
                    .doesNotContain("delete the topic");
            await().atMost(CopiedCluster.PATIENCE)
                    .until(() -> target.committed("late", "orders").offset() == 15);
        }

        assertThat(target.committed("reset", "orders").offset()).isEqualTo(2);
        assertThat(target.committed("moved", "orders").offset()).isEqualTo(9);
        assertThat(target.client().copying().groups()).doesNotContain("deleted");
        assertThat(target.client().admin().queues().listNames().join())
                .containsExactlyInAnyOrder("reset-jobs", "moved-jobs");
        assertThat(queueStart("reset-jobs")).isEqualTo(2);
        assertThat(queueStart("moved-jobs")).isEqualTo(9);
        assertThat(target.client().admin().describeTopic("trimmed").join().config())
                .doesNotContainKeys("retention.ms", "retention.bytes");

        JsonNode report = target.run("cluster promote")
                .ended(0, "set back from offset 9 to 3")
                .json();

        assertThat(report.get("behind")
                        .valueStream()
                        .map(each -> each.get("topic").asString() + " " + each.get("deletedInSource")))
                .containsExactlyInAnyOrder("scratch false", "trimmed false", "gone true");
        assertThat(target.committed("moved", "orders").offset()).isEqualTo(3);
        assertThat(queueStart("moved-jobs")).isEqualTo(3);
        assertThat(target.records("orders", 0)).hasSize(20);
        List.of("scratch", "trimmed", "gone")
                .forEach(topic -> assertThat(target.records(topic, 0)).hasSize(10));
    }

    /** The mirror is not running. */
    private void makeMistakes() {
        target.commit("moved", "orders", 9);
        resetQueue(target, "moved-jobs", 9);
        source.commit("moved", "orders", 3);
        resetQueue(source, "moved-jobs", 3);
        source.commit("reset", "orders", 2);
        resetQueue(source, "reset-jobs", 2);
        source.client().admin().deleteGroup("deleted").join();
        source.client().admin().queues().delete("deleted-jobs", true).join();

        source.client().admin().deleteTopic("gone").join();
        source.client().admin().deleteTopic("scratch").join();
        source.run("topic create scratch --partitions 2").ended(0);
        source.produce("trimmed", 20, 2, Compression.NONE);
        source.run("topic trim trimmed --before latest --yes").ended(0);
        source.run("topic alter trimmed --config retention.ms=1s --config retention.bytes=1")
                .ended(0);
        source.produce("orders", 20, 20, Compression.NONE);
        source.commit("late", "orders", 15);
    }

    @Test
    void shouldWithholdCompactionAndSurviveAnEmptySource() {
        String from = "--from " + source.name();
        mirror(from).ended(0);
        source.run("topic alter scratch --config cleanup.policy=compact").ended(0);
        source.client().admin().deleteTopic("gone").join();

        mirror(from + " --topic scratch,gone").ended(0, "cleanup.policy=compact is not copied");
        assertThat(target.client().admin().describeTopic("scratch").join().config())
                .containsEntry("retention.ms", "-1")
                .doesNotContainKey("cleanup.policy");
        mirror(from + " --topic scratch --follow-deletions").ended(0);
        assertThat(target.client().admin().describeTopic("scratch").join().config())
                .containsEntry("cleanup.policy", "compact");

        try (var empty = CopiedCluster.open(directory.resolve("empty"), Map.of())) {
            mirror("--from " + empty.name()).ended(4, "SOURCE_EMPTY");
            empty.run("topic create orders --partitions 2").ended(0);
            mirror("--from " + empty.name()).ended(4, "TOPIC_EXISTS");
        }
        target.run("cluster promote").ended(0, "\"topics\":3");
        assertThat(target.committed("deleted", "orders").offset()).isEqualTo(8);
    }

    private static void resetQueue(CopiedCluster cluster, String name, long offset) {
        cluster.run("queue reset " + name + " --topic orders --to " + offset + " --yes")
                .ended(0);
    }

    private long queueStart(String name) {
        return target.client()
                .admin()
                .queues()
                .describeStored(name)
                .join()
                .startOffsets()
                .getOrDefault(ORDERS, -1L);
    }

    private CommandRun mirror(String options) {
        return CommandRun.of(
                CopiedCluster.arguments("mirror --until-end --timeout 2m " + options + " --to", target.name()));
    }
}
