package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.security.plain.PlainLoginModule;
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

    private final List<Integer> ports = FreePorts.find(3);
    private final String kafkaAddress = "127.0.0.1:" + ports.get(0);
    private final String metricsAddress = "127.0.0.1:" + ports.get(1);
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

        try (var mirror = new RunningMirror(
                "--timeout 2m --metrics-address " + metricsAddress + " " + from + " --to", target.name())) {
            mirror.awaitNote("the first cut is complete");
            assertThat(mirror.notes())
                    .contains("topic scratch stays at its last cut", "topic trimmed stays at its last cut")
                    .contains("retention.ms=1000 is not copied", "retention.bytes=1 is not copied")
                    .doesNotContain("delete the topic");
            await().atMost(CopiedCluster.PATIENCE)
                    .until(() -> target.committed("late", "orders").offset() == 15);
            await().atMost(CopiedCluster.PATIENCE).until(() -> metrics().contains("topics_keeping_more 1\n"));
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

        JsonNode report = target.run("cluster promote --skip-offsets")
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
        source.run("topic alter orders --config retention.ms=1d").ended(0);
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
        target.run("cluster promote --skip-offsets").ended(0, "\"topics\":3");
        assertThat(target.committed("deleted", "orders").offset()).isEqualTo(8);
    }

    @Test
    void shouldResumeATopicWhoseDeletionIsUndone() {
        source.commit("reader", "gone", 7);
        var undo = source.client().admin().undo();
        try (var mirror = new RunningMirror("--timeout 2m --from " + source.name() + " --to", target.name())) {
            mirror.awaitNote("the first cut is complete");
            String entry = undo.deleteTopic("gone").join().notice().ids().getFirst();
            mirror.awaitNote("topic gone was deleted in the source");

            undo.undo(entry).join();
            source.produce("gone", 20, 20, Compression.NONE);

            await().atMost(CopiedCluster.PATIENCE)
                    .untilAsserted(() ->
                            assertThat(target.records("gone", 0)).hasSize(20).isEqualTo(source.records("gone", 0)));
            await().atMost(CopiedCluster.PATIENCE)
                    .ignoreExceptions()
                    .until(() -> target.committed("reader", "gone").offset() == 7);
        }
    }

    @Test
    void shouldWithholdAnEarlierCompaction() {
        source.run(
                        "topic create table --partitions 1 --config cleanup.policy=compact --config min.compaction.lag.ms=1h")
                .ended(0);
        try (var producer =
                source.client().producer(Serdes.string(), Serdes.string()).build()) {
            producer.send("table", "key", "value").join();
        }
        String options = "--topic table --from " + source.name();
        mirror(options).ended(0);
        source.run("topic alter table --reset min.compaction.lag.ms --config max.compaction.lag.ms=1m"
                        + " --config delete.retention.ms=1h")
                .ended(0);

        mirror(options).ended(0, "min.compaction.lag.ms=0 is not copied", "delete.retention.ms=3600000 is not copied");

        assertThat(target.client().admin().describeTopic("table").join().config())
                .containsEntry("min.compaction.lag.ms", "3600000")
                .doesNotContainKey("delete.retention.ms");
    }

    @Test
    void shouldLeaveTheGroupsAndQueuesOfApplicationsThatHaveMoved() {
        String from = "--from " + source.name();
        source.commit("moved", "scratch", 5);
        source.run("queue reset moved-jobs --topic scratch --to 5 --yes").ended(0);
        source.commit("stays", "trimmed", 5);
        source.run("queue reset stays-jobs --topic trimmed --to 5 --yes").ended(0);
        mirror(from).ended(0);
        // These read on in one of their two topics.
        target.commit("moved", "scratch", 9);
        target.run("queue reset moved-jobs --topic scratch --to 9 --yes").ended(0);
        // These also read a topic of the target.
        target.run("topic create own --partitions 1").ended(0);
        target.commit("deleted", "own", 0);
        target.run("queue reset deleted-jobs --topic own --to 0 --yes").ended(0);
        for (String name : List.of("moved", "deleted")) {
            source.client().admin().deleteGroup(name).join();
            source.client().admin().queues().delete(name + "-jobs", true).join();
        }

        try (var mirror = new RunningMirror("--timeout 2m " + from + " --to", target.name())) {
            mirror.awaitNote("the first cut is complete");
        }
        // These have moved together with the producers.
        target.produce("trimmed", 20, 4, Compression.NONE);
        target.commit("stays", "trimmed", 12);
        target.run("queue reset stays-jobs --topic trimmed --to 12 --yes").ended(0);
        String promotion = target.run("cluster promote").ended(0).err();

        assertThat(List.of(
                        target.committed("moved", "orders").offset(),
                        queueStart("moved-jobs"),
                        target.committed("deleted", "orders").offset(),
                        queueStart("deleted-jobs"),
                        target.committed("stays", "trimmed").offset()))
                .containsExactly(8L, 8L, 8L, 8L, 12L);
        assertThat(promotion).doesNotContain("set back");
    }

    @Test
    void shouldNotOmitOrDeleteWhatKafkaHides() throws IOException {
        String address = "127.0.0.1:" + ports.get(2);
        try (var kafka = new CopiedCluster(directory.resolve("kafka"), Map.of("listener.kafka.bind", address))) {
            kafka.run("topic create clicks --partitions 2").ended(0);
            kafka.produce("clicks", 0, 20, Compression.NONE);
            kafka.commit("hidden", "clicks", 8);
            kafka.client()
                    .access()
                    .createUser(NewUser.named("mirror").password("a very long password"))
                    .join();
            kafka.run("acl allow mirror --topic clicks --operation all").ended(0);
            kafka.run("acl allow mirror --group hidden --operation describe").ended(0);
            Path login = Files.writeString(directory.resolve("kafka.properties"), """
                    security.protocol=SASL_SSL
                    ssl.truststore.type=PEM
                    ssl.truststore.location=%s
                    sasl.mechanism=PLAIN
                    sasl.jaas.config=%s required username="mirror" password="a very long password";
                    """.formatted(
                            directory.resolve("kafka/security/ca.crt"), PlainLoginModule.class.getName()));
            String from = "--from-kafka " + address + " --kafka-config " + login;
            mirror(from + " --only-visible").ended(4, "TARGET_NOT_SECURED", "--allow-open-target");
            from += " --allow-open-target";
            mirror(from).ended(4, "FORBIDDEN", "may not describe all topics");
            mirror(from + " --topic cl*").ended(4, "FORBIDDEN", "may not describe all topics");
            mirror(from + " --topic clicks").ended(4, "FORBIDDEN", "may not describe all groups");
            mirror(from + " --only-visible").ended(0);

            from += " --topic clicks";
            kafka.run("acl allow mirror --group * --operation describe").ended(0);
            kafka.run("acl deny mirror --group hidden --operation describe").ended(0);
            mirror(from).ended(0);

            kafka.run("acl deny mirror --topic clicks --operation all").ended(0);
            mirror(from).ended(4, "FORBIDDEN", "the copied topic clicks");
        }

        assertThat(target.committed("hidden", "clicks").offset()).isEqualTo(8);
    }

    private String metrics() throws IOException {
        try (var page =
                URI.create("http://" + metricsAddress + "/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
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
