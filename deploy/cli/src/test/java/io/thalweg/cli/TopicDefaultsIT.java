package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.metadata.model.TopicDefaults;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The defaults for new topics in the command line, in {@code apply}, and in copies. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TopicDefaultsIT {
    private static final String RETENTION = "retention.ms";
    private static final String MONTH = "2592000000";
    private static final String DAY = "86400000";

    private final String kafkaPort;
    private final CopiedCluster source;
    private final CopiedCluster target;

    TopicDefaultsIT(@TempDir Path directory) throws IOException {
        kafkaPort = "127.0.0.1:" + FreePorts.find(1).get(0);
        source = CopiedCluster.open(directory.resolve("source"), Map.of("listener.kafka.bind", kafkaPort));
        target = CopiedCluster.open(directory.resolve("target"), Map.of());
    }

    @AfterAll
    void stop() {
        source.close();
        target.close();
    }

    @BeforeEach
    void clear() {
        for (CopiedCluster cluster : List.of(source, target)) {
            var admin = cluster.client().admin();
            admin.alterTopicDefaults(Map.of(), Set.copyOf(TopicDefaults.NAMES), false)
                    .join();
            cluster.client()
                    .copying()
                    .topics()
                    .forEach(topic -> admin.deleteTopic(topic.name()).join());
        }
    }

    @Test
    void shouldShowAndChangeTheDefaults() {
        source.run("topic defaults --config retention.ms=30d --config log.cleanup.policy=compact")
                .ended(0, "{\"name\":\"retention.ms\",\"value\":\"2592000000\",\"source\":\"cluster\"}");
        source.run("queue alter jobs --dead-letter-topic jobs.dead").ended(0);
        source.run("topic defaults --reset cleanup.policy").ended(0);
        source.run("topic create plain").ended(0);

        assertThat(config(source, "plain")).containsEntry(RETENTION, MONTH).doesNotContainKey("cleanup.policy");
        assertThat(config(source, "jobs.dead")).doesNotContainKey("cleanup.policy");
        source.run("queue delete jobs").ended(0);
    }

    @Test
    void shouldApplyDefaultsWithoutShorteningARetention() {
        apply(source, "topics: [{name: early, config: {retention.ms: 30d}}]").ended(0);
        String topics = "topics: [{name: early}, {name: late}]";

        apply(source, "topicDefaults: {retention.ms: 30d}\n" + topics).ended(0, "retention.ms 7d -> 30d");
        apply(source, "topicDefaults: {retention.ms: 1d}\n" + topics).ended(0, "retention.ms 30d -> 1d");
        apply(source, "topicDefaults: {retention.ms: 1d}\n" + topics).ended(0, "\"changes\":[]");

        assertThat(config(source, "early")).containsEntry(RETENTION, MONTH);
        assertThat(config(source, "late")).containsEntry(RETENTION, MONTH);
        apply(source, "topicDefaults: {}\n" + topics).ended(0, "retention.ms 1d -> 7d");
        apply(source, "topicDefaults: {segment.ms: 1}\n" + topics).ended(2, "cannot have a default");
    }

    @Test
    void shouldPlanAResetWithTheDefaultsOfTheFile() {
        apply(source, "topics: [{name: own, config: {retention.ms: 90d}}]").ended(0);
        source.run("topic defaults --config retention.ms=30d").ended(0);

        apply(source, "topicDefaults: {}\ntopics: [{name: own}]").ended(0, "retention.ms 90d -> 7d");

        assertThat(config(source, "own")).doesNotContainKey(RETENTION);
    }

    @Test
    void shouldExportTheDefaultsAndEachTopicAsItIs() {
        createWeekAndMonth("export");

        apply(target, source.run("export").ended(0).out()).ended(0);

        assertCopied("export");
        assertThat(defaults(target)).isEqualTo(Map.of(RETENTION, DAY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore", "mirror", "kafka"})
    void shouldCopyTheDefaultsAndLeaveTheCopiesAlone(String way, @TempDir Path store) {
        createWeekAndMonth(way);
        source.run("topic defaults --config max.message.bytes=2MiB --config compression.type=lz4")
                .ended(0);
        target.run("topic defaults --config compression.type=zstd --config retention.bytes=1GB")
                .ended(0);

        copy(way, store).ended(0, "compression.type=lz4 for new topics is not copied, because the target has its own");

        assertCopied(way);
        assertThat(defaults(target))
                .isEqualTo(Map.of(
                        RETENTION,
                        DAY,
                        "max.message.bytes",
                        "2097152",
                        "compression.type",
                        "zstd",
                        "retention.bytes",
                        "1000000000"));
        target.run("topic alter " + way + ".month --reset retention.ms").ended(0);
        assertThat(config(target, way + ".month")).containsEntry(RETENTION, MONTH);
    }

    @Test
    void shouldNotGiveTheTargetsDefaultToAMirroredTopicThatLosesASetting() {
        source.run("topic defaults --config retention.bytes=5GB").ended(0);
        source.run("topic create some --config retention.ms=1d").ended(0);
        target.run("topic defaults --config retention.ms=30d").ended(0);
        mirror("--topic some --from", source.name()).ended(0, "only some topics are selected");

        source.run("topic alter some --reset retention.ms --config retention.bytes=-1")
                .ended(0);
        mirror("--topic some --from", source.name()).ended(0);

        assertThat(config(target, "some")).isEqualTo(config(source, "some"));
        assertThat(defaults(target)).containsOnlyKeys(RETENTION);
    }

    @Test
    void shouldApplyTheDefaultsToATopicThatResemblesADeadLetterTopic() {
        source.run("topic defaults --config retention.bytes=1GB --config cleanup.policy=compact")
                .ended(0);

        source.run("topic create large --config max.message.bytes=8388608 --config retention.ms=30d")
                .ended(0);

        assertThat(config(source, "large"))
                .containsEntry("cleanup.policy", "compact")
                .containsEntry("retention.bytes", "1000000000");
    }

    @Test
    void shouldExportAnInheritedRetentionAsInherited() {
        createWeekAndMonth("file");
        source.run("topic create file.day").ended(0);
        source.run("topic create file.own --config retention.ms=7d").ended(0);
        String file = source.run("export").ended(0).out();

        apply(target, file).ended(0);

        apply(target, file).ended(0, "\"changes\":[]");
        for (String topic : List.of("file.week", "file.month", "file.day", "file.own")) {
            assertThat(target.client()
                            .admin()
                            .describeTopicWithDefaults(topic)
                            .join()
                            .defaults())
                    .isEqualTo(source.client()
                            .admin()
                            .describeTopicWithDefaults(topic)
                            .join()
                            .defaults());
            assertThat(config(target, topic)).isEqualTo(config(source, topic));
        }
    }

    @Test
    void shouldNotPruneATopicBackToAnEarlierDefault() {
        source.run("topic defaults --config retention.ms=30d --config cleanup.policy=compact")
                .ended(0);
        source.run("topic create events --config retention.ms=7d --config cleanup.policy=delete")
                .ended(0);
        source.run("topic defaults --reset retention.ms --reset cleanup.policy").ended(0);

        apply(source, source.run("export").ended(0).out()).ended(0, "\"changes\":[]");
        apply(source, "topics: [{name: events}]").ended(0);

        assertThat(config(source, "events")).doesNotContainKey("cleanup.policy");
    }

    @Test
    void shouldRestoreTheDefaultsFromAContinuousBackup(@TempDir Path folder) {
        Path bucket = folder.resolve("bucket");
        try (var lost = CopiedCluster.open(folder.resolve("lost"), Map.of())) {
            lost.run("topic defaults --config retention.ms=30d").ended(0);
            lost.run("topic create month").ended(0);
            lost.run("topic defaults --config retention.ms=1d").ended(0);
            lost.run("backup enable --wait", bucket).ended(0);
        }

        target.run("backup restore --without-access", bucket).ended(0);

        assertThat(defaults(target)).isEqualTo(Map.of(RETENTION, DAY));
        target.run("topic alter month --reset retention.ms").ended(0);
        assertThat(config(target, "month")).containsEntry(RETENTION, MONTH);
    }

    /** Neither topic has a setting of its own, and neither has the present default. */
    private void createWeekAndMonth(String prefix) {
        source.run("topic create " + prefix + ".week").ended(0);
        source.run("topic defaults --config retention.ms=30d").ended(0);
        source.run("topic create " + prefix + ".month").ended(0);
        source.run("topic defaults --config retention.ms=1d").ended(0);
    }

    private CommandRun copy(String way, Path store) {
        if (way.equals("restore")) {
            source.run("backup create --without-access", store).ended(0);
            return target.run("backup restore", store);
        }
        return way.equals("kafka") ? mirror("--from-kafka", kafkaPort) : mirror("--from", source.name());
    }

    private CommandRun mirror(String options, String from) {
        return CommandRun.of(CopiedCluster.arguments(
                "mirror --until-end -o json --timeout 2m " + options, from, "--to", target.name()));
    }

    private void assertCopied(String prefix) {
        for (String topic : List.of(prefix + ".week", prefix + ".month")) {
            assertThat(config(target, topic)).isEqualTo(config(source, topic));
        }
    }

    private static CommandRun apply(CopiedCluster cluster, String file) {
        return CommandRun.withInput(file + "\n...\n", cluster.command("apply --yes --prune settings -f -"));
    }

    private static Map<String, String> config(CopiedCluster cluster, String topic) {
        return cluster.client().admin().describeTopic(topic).join().config();
    }

    private static Map<String, String> defaults(CopiedCluster cluster) {
        return cluster.client().admin().describeTopicDefaults().join().stored();
    }
}
