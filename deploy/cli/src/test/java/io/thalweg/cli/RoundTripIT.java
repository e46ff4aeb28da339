package io.thalweg.cli;

import static io.thalweg.cli.QueueCommandsIT.acknowledge;
import static io.thalweg.cli.QueueCommandsIT.receive;
import static io.thalweg.cli.QueueCommandsIT.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.coordinator.RowKind;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.queue.QueueFigures;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.listener.FinishedOffsets;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.schema.Compatibility;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageCounters;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicSetting;
import io.thalweg.proto.v1.AckOutcome;
import io.thalweg.proto.v1.ReceivedRecord;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Carries every kind of stored state through a backup and through a mirror. A new coordinator row, metadata field or
 * setting fails this test until it is either compared in {@link #COPIED} or explained in {@link #LEFT_BEHIND}.
 */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RoundTripIT {
    private static final String TOPIC_SETTINGS = "cleanup.policy=compact delete.retention.ms=5d durability=os"
            + " max.compaction.lag.ms=900000 max.message.bytes=5000 min.cleanable.dirty.ratio=0.3"
            + " min.compaction.lag.ms=7 min.insync.replicas=1 retention.bytes=1GB retention.ms=9d key.index=true"
            + " key.order=none"
            + " compression.type=lz4 message.timestamp.type=LogAppendTime errors.deadletterqueue.group.enable=true";
    private static final String VALIDATION = " key.schema.validation=id value.schema.validation=id";

    /** A backup omits such a topic unless it is named, so {@code BackupExclusionIT} copies this setting. */
    private static final String EXCLUSION = " backup.enable=false";

    private static final String QUEUE_SETTINGS = "errors.deadletterqueue.copy.record.enable=false order=key"
            + " errors.deadletterqueue.topic.name=all.dead retry.backoff.max.ms=2h retry.backoff.ms=1h"
            + " schedule=timestamp share.assignment.interval.ms=0 share.assignor.offload.enable=false"
            + " share.auto.offset.reset=by_duration:P1D share.delivery.count.limit=9 share.heartbeat.interval.ms=99"
            + " share.isolation.level=read_uncommitted share.partition.max.record.locks=77"
            + " share.record.lock.duration.ms=1h share.renew.acknowledge.enable=false share.session.timeout.ms=9s";

    /** Kinds of state, and a view of them that must be equal in the copy. */
    private static final Map<String, Function<CopiedCluster, Object>> COPIED = Map.ofEntries(
            Map.entry(
                    "ClusterImage.topics ClusterImage.topicNames Topic.name Topic.config",
                    cluster -> declared(cluster, "topics")),
            Map.entry("ClusterImage.partitions Topic.partitions", cluster -> cluster.records("all", 0)),
            Map.entry(
                    "ClusterImage.access AccessImage.users",
                    cluster -> cluster.run("export").json().get("users")),
            Map.entry(
                    "AccessImage.tokens AccessImage.tokenIds",
                    cluster -> cluster.run("token list").ended(0).json().findValues("id")),
            Map.entry(
                    "AccessImage.rules AccessImage.ruleCount",
                    cluster -> cluster.run("export").json().get("acls")),
            Map.entry(
                    "ClusterImage.schemas",
                    cluster -> List.of(
                            cluster.client()
                                    .schemas()
                                    .versions("all-value", true)
                                    .join(),
                            cluster.run("export").json().get("schemas"))),
            Map.entry(
                    "AccessImage.quotas AccessImage.spellings",
                    cluster -> cluster.run("export").json().get("quotas")),
            Map.entry(
                    "ClusterImage.groupSettings",
                    cluster -> cluster.run("export").json().get("groups")),
            Map.entry(
                    "ClusterImage.topicDefaults",
                    cluster -> cluster.run("export").json().get("topicDefaults")),
            Map.entry("OFFSET", RoundTripIT::unfinishedByListener),
            Map.entry("SHARE_GROUP", cluster -> declared(cluster, "queues")),
            Map.entry("SHARE_HEAD SHARE_PAGE", RoundTripIT::queueProgress));

    /** Kinds of state, and why a copy does not need them. */
    private static final Map<String, String> LEFT_BEHIND = Map.of(
            "MEMBER CLASSIC_GROUP CLASSIC_MEMBER CLASSIC_ASSIGNMENT CLASSIC_FLOOR CONSUMER_TYPE SHARE_MEMBER",
            "members join again",
            "UNDO_ENTRY UNDO_POSITION ClusterImage.trash ClusterImage.undo Topic.history",
            "a change is undone in the cluster in which it was made",
            "GROUP_IDLE",
            "a copied group gets the whole offsets.retention again",
            "ClusterImage.tiering",
            "a copy has the tiered records (TierRestoreIT), and the target uploads them to its own tier",
            "ClusterImage.rates",
            "they throttle reassignments between the brokers of the source",
            "ClusterImage.retriedCalls ClusterImage.callResults CALL_RESULT",
            "they fence attempts of calls that were sent to the source",
            "TRANSACTIONAL_ID TRANSACTION PARTICIPANT PENDING_OFFSET ENDED_TRANSACTION TRANSACTIONAL_TOPIC",
            "a copy waits for open transactions, and has only their outcome",
            "ClusterImage.brokers ClusterImage.tombstones Topic.internal ImageCounters.featureLevel AccessImage.mode"
                    + " Topic.keyPlacement",
            "they describe the target's own installation, or what it has verified",
            "ClusterImage.clusterId ClusterImage.counters Topic.id AccessImage.saltSeed SHARE_EPOCH"
                    + " ImageCounters.nextProducerId ImageCounters.nextPartitionUid",
            "the target issues its own ids",
            "ClusterImage.index ClusterImage.digests Topic.createdIndex Topic.version ImageCounters.timeMillis"
                    + " AccessImage.index AccessImage.version AccessImage.entriesHash ImageCounters.recoveryIndex"
                    + " ImageCounters.foundingLevel",
            "they follow from the metadata log");

    private final CopiedCluster source;
    private final CopiedCluster target;

    RoundTripIT(@TempDir Path directory) {
        source = new CopiedCluster(directory.resolve("source"));
        target = new CopiedCluster(directory.resolve("target"));
    }

    @AfterAll
    void stop() {
        source.close();
        target.close();
    }

    @Test
    void shouldDecideAboutEveryKindOfState() {
        List<String> kinds = new ArrayList<>();
        Stream.of(RowKind.values()).forEach(kind -> kinds.add(kind.name()));
        for (Class<?> type : List.of(ClusterImage.class, ImageCounters.class, AccessImage.class, Topic.class)) {
            Stream.of(type.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()))
                    .forEach(field -> kinds.add(type.getSimpleName() + "." + field.getName()));
        }

        // GrownTopicCopyIT carries this kind through a backup and a mirror.
        assertThat(kinds.remove("Topic.growth")).isTrue();
        assertThat(kinds)
                .containsExactlyInAnyOrder(
                        names(String.join(" ", COPIED.keySet()) + " " + String.join(" ", LEFT_BEHIND.keySet())));
        assertThat(TopicSetting.all().stream().map(TopicSetting::name))
                .containsExactlyInAnyOrder(names(TOPIC_SETTINGS + VALIDATION + EXCLUSION));
        assertThat(ShareSettingCatalogue.ALL.stream().map(setting -> setting.name()))
                .containsExactlyInAnyOrder(names(QUEUE_SETTINGS));
    }

    @Test
    void shouldCarryEveryKindThroughABackupAndAMirror(@TempDir Path directory) {
        fillEveryKind(directory);
        source.run("backup create --topic all*", directory.resolve("store")).ended(0);

        target.run("backup restore", directory.resolve("store")).ended(0, "\"notCopied\":[]");
        assertEqualState();

        Stream.of(
                        "queue delete all",
                        "group delete listener",
                        "topic delete all",
                        "topic delete all.dead",
                        "topic delete all.settings",
                        "topic delete all.validated",
                        "quota delete --client-id web",
                        "acl remove --role sso:team --all",
                        "user delete ann")
                .forEach(command -> target.run(command).ended(0));
        CommandRun.withInput(
                        "topics: []\ngroups: [{name: listener}]\n...\n",
                        target.command("apply --yes --prune settings -f -"))
                .ended(0, "50000 -> default");
        target.client().schemas().deleteSubject("all-value", false).join();
        target.client().schemas().deleteSubject("all-value", true).join();
        target.client().schemas().setCompatibility(SchemaAdmin.GLOBAL, null).join();
        mirror("all* --with-access").ended(0, "\"notCopied\":[]");
        assertEqualState();

        ReceivedRecord open = receive(target, "all", "all", 1).get(0);
        assertThat(open.getOffset()).isEqualTo(4);
        assertThat(open.getDeliveryCount()).isEqualTo(2);
        acknowledge(target, "all", open, AckOutcome.ACCEPT);
        mirror("all*").ended(0, "queue all is ahead");
        assertThat(figures(target, "all").backlog()).isEqualTo(2);
    }

    private void fillEveryKind(Path directory) {
        source.run("topic defaults --config min.cleanable.dirty.ratio=0.4").ended(0);
        source.run("topic create all.settings" + (" " + TOPIC_SETTINGS).replace(" ", " --config "))
                .ended(0);
        // A copy must also accept the records that precede the validation.
        source.run("topic create all.validated --partitions 1").ended(0);
        CommandRun.withInput("plain\n", source.command("produce all.validated")).ended(0);
        source.run("topic alter all.validated" + VALIDATION.replace(" ", " --config "))
                .ended(0);
        source.run("topic create all --partitions 1 --config leader.replication.throttled.replicas=0:1")
                .ended(0);
        source.run("queue alter all --dead-letter-topic all.dead").ended(0);
        source.run("queue alter all" + (" " + QUEUE_SETTINGS).replace(" ", " --config "))
                .ended(0);
        try (var producer =
                source.client().producer(Serdes.string(), Serdes.string()).build()) {
            producer.send(ProducerRecord.of("all", "key", "reminder")
                            .createdAt(Instant.now().plus(Duration.ofDays(1))))
                    .join();
        }
        CommandRun.withInput("done\nfailed\ndead\nlocked\n", source.command("produce all"))
                .ended(0);
        List<ReceivedRecord> jobs = receive(source, "all", "all", 4);
        acknowledge(source, "all", jobs.get(2), AckOutcome.REJECT);
        await().atMost(CopiedCluster.PATIENCE)
                .until(() -> figures(source, "all").deadLetters() == 1);
        acknowledge(source, "all", jobs.get(1), AckOutcome.RELEASE);
        acknowledge(source, "all", jobs.get(0), AckOutcome.ACCEPT);
        FinishedOffsets finished = FinishedOffsets.none();
        finished.add(2, 4, epoch(source));
        source.commit("listener", "all", finished.commitAt(1, -1));
        CommandRun.withInput(
                        "groups: [{name: listener, config: {consumer.session.timeout.ms: 50s}}]",
                        source.command("apply --yes -f -"))
                .ended(0);
        SchemaAdmin schemas = source.client().schemas();
        schemas.register("all-value", SchemaCopyIT.avro("All", "a")).join();
        schemas.setCompatibility("all-value", Compatibility.FORWARD).join();
        schemas.setCompatibility(SchemaAdmin.GLOBAL, Compatibility.FULL).join();
        source.run("user create ann").ended(0);
        source.run("token create ann --file", directory.resolve("token")).ended(0);
        source.run("acl allow ann --topic all --operation read").ended(0);
        source.run("acl allow --role sso:team --topic all --prefix --consumer").ended(0);
        source.run("export").ended(0, "\"role\":\"sso:team\"");
        source.run("quota set ann --connections 7").ended(0);
        source.run("quota set ann --client-id web --produce 1MB").ended(0);
        source.run("quota set --client-id web --consume 2MB").ended(0);
    }

    @Test
    void shouldContinuePastUnusableQueues(@TempDir Path store) {
        finishAllButTheFirst("part");
        source.run("queue alter part --dead-letter-topic part.dead").ended(0);
        source.run("queue reset clash --topic part --to 1 --yes").ended(0);
        target.client().admin().queues().create("part", Map.of()).join();
        target.run("topic create other").ended(0);
        target.commit("clash", "other", 0);
        source.run("backup create --without-access --topic part*", store).ended(0);
        String restore = "backup restore --config errors.deadletterqueue.group.enable=false";

        target.run(restore, store).ended(4, "queue clash is not copied", "queue part is copied without a dead-letter");
        assertThat(figures(target, "part").backlog()).isEqualTo(1);

        target.run("group delete clash").ended(0);
        target.run(restore, store).ended(0);
        assertThat(values(receive(target, "clash", "part", 2))).containsExactly("b", "c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"restored", "mirrored"})
    void shouldGiveRunningWorkersOnlyTheUnfinishedJobs(String name, @TempDir Path store) {
        source.run("queue alter " + name + " --config order=key").ended(0);
        finishAllButTheFirst(name);
        source.run("backup create --without-access --topic " + name, store).ended(0);
        target.run("topic create " + name + " --partitions 1").ended(0);
        List<String> seen = new CopyOnWriteArrayList<>();
        Listener listener = target.client()
                .listener(Serdes.string(), Serdes.string())
                .group(name)
                .topics(name)
                .queue()
                .start((job, out) -> seen.add(String.valueOf(job.value())));
        try (listener) {
            assertThat(figures(target, name).backlog()).isZero();

            (name.equals("restored") ? target.run("backup restore", store) : mirror(name)).ended(0);

            await().atMost(CopiedCluster.PATIENCE)
                    .until(() -> !seen.isEmpty() && figures(target, name).backlog() == 0);
            assertThat(seen).containsExactly("a");
        }
    }

    @Test
    void shouldMirrorASettingThatTheOutdatedQueueOfTheTargetForbids() {
        finishAllButTheFirst("turn");
        CommandRun.withInput("failing\n", source.command("produce turn")).ended(0);
        acknowledge(source, "turn", receive(source, "turn", "turn", 1).get(0), AckOutcome.RELEASE);
        source.run("queue alter turn --dead-letter-topic turn.old").ended(0);
        mirror("turn*").ended(0);
        target.run("topic alter turn.old --dry-run --config errors.deadletterqueue.group.enable=false")
                .ended(4, "queue turn");
        source.run("queue alter turn --dead-letter-topic turn.new").ended(0);
        source.run("topic alter turn.old --config errors.deadletterqueue.group.enable=false")
                .ended(0);

        mirror("turn* --config retention.ms=90d").ended(0, "--config limits the retention");

        assertThat(target.run("topic describe turn.old").out()).doesNotContain("deadletterqueue");
    }

    @Test
    void shouldFollowAResetThatKeepsTheStartOffset() throws InterruptedException {
        finishAllButTheFirst("replay");
        var discarded = OutputStream.nullOutputStream();
        var terminal = Terminal.of(
                InputStream.nullInputStream(),
                discarded,
                new PrintStream(discarded, true, StandardCharsets.UTF_8),
                false,
                false);
        String[] command = CopiedCluster.arguments(
                "mirror --timeout 5m --topic replay --from", source.name(), "--to", target.name());
        var mirror = new Thread(() -> Main.run(terminal, Map.of(), command));
        mirror.start();
        try {
            await().atMost(CopiedCluster.PATIENCE)
                    .until(() -> figures(target, "replay").backlog() == 1);
            source.run("queue reset replay --to 0 --yes --force").ended(0);
            await().atMost(CopiedCluster.PATIENCE)
                    .until(() -> figures(target, "replay").backlog() == 3);
        } finally {
            mirror.interrupt();
            mirror.join();
        }
    }

    private void finishAllButTheFirst(String name) {
        source.run("topic create " + name + " --partitions 1").ended(0);
        CommandRun.withInput("a\nb\nc\n", source.command("produce " + name)).ended(0);
        receive(source, name, name, 3).subList(1, 3).forEach(job -> acknowledge(source, name, job, AckOutcome.ACCEPT));
    }

    private CommandRun mirror(String topics) {
        return CommandRun.of(CopiedCluster.arguments(
                "mirror -o json --until-end --timeout 5m --topic " + topics + " --from",
                source.name(),
                "--to",
                target.name()));
    }

    private void assertEqualState() {
        assertThat(target.client().admin().describeTopic("all").join().config())
                .doesNotContainKey("leader.replication.throttled.replicas");
        COPIED.forEach((kinds, view) -> assertThat(view.apply(target))
                .as(kinds)
                .isEqualTo(view.apply(source))
                .asString()
                .isNotIn("[]", "{}"));
    }

    private static String[] names(String words) {
        return words.replaceAll("=\\S+", "").split(" ", -1);
    }

    private static Object declared(CopiedCluster cluster, String section) {
        return cluster.run("export")
                .json()
                .get(section)
                .valueStream()
                .filter(entry -> entry.get("name").asString().startsWith("all"))
                .toList();
    }

    private static long epoch(CopiedCluster cluster) {
        return cluster.client()
                .copying()
                .read(cluster.log("all", 0), 3, -1)
                .get(0)
                .leaderEpoch();
    }

    private static Object unfinishedByListener(CopiedCluster cluster) {
        CommittedOffset commit = cluster.committed("listener", "all");
        long epoch = epoch(cluster);
        return LongStream.range(commit.offset(), 5)
                .filter(offset -> !FinishedOffsets.of(commit).contains(offset, epoch))
                .boxed()
                .toList();
    }

    private static Object queueProgress(CopiedCluster cluster) {
        QueueFigures figures = figures(cluster, "all");
        return List.of(figures.backlog(), figures.scheduled(), figures.deadLetters());
    }

    private static QueueFigures figures(CopiedCluster cluster, String queue) {
        return await().pollDelay(Duration.ZERO)
                .atMost(CopiedCluster.PATIENCE)
                .ignoreExceptions()
                .until(
                        () -> cluster.client().admin().queues().describe(queue).join().partitions().stream()
                                .flatMap(partition -> Stream.ofNullable(partition.figures()))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
