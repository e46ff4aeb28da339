package io.thalweg.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.bucket.Buckets;
import io.thalweg.broker.runtime.tier.TierSettings;
import io.thalweg.broker.tier.BucketCopy;
import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.MoveMarks;
import io.thalweg.cli.backup.Backups;
import io.thalweg.cli.backup.CutId;
import io.thalweg.cli.backup.ExpiredRecords;
import io.thalweg.cli.backup.Manifest;
import io.thalweg.cli.backup.RestoreSource;
import io.thalweg.cli.backup.SourceFinder;
import io.thalweg.cli.backup.StoredCuts;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.harness.Slow;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TopicNames;
import io.thalweg.objectstore.FolderStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The continuous backup of a running, secured cluster is restored into that cluster and into another. */
@Slow
@Timeout(300)
final class CutRestoreIT {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    private static Path folder;

    private static Path bucket;
    private static StoredCuts cuts;
    private static CopiedCluster production;
    private static CopiedCluster drill;
    private static CommandRun withoutTiering;

    @BeforeAll
    static void start() {
        System.setProperty(TierSettings.SEGMENT_BYTES_PROPERTY, "16384");
        System.setProperty(TierSettings.PASS_MILLIS_PROPERTY, "20");
        bucket = folder.resolve("bucket");
        production = new CopiedCluster(folder.resolve("production"));
        production.run("backup enable", bucket).ended(0);
        drill = new CopiedCluster(folder.resolve("drill"));
        fill("orders");
        production
                .run("acl allow --role sso:team --topic orders --operation read")
                .ended(0);
        String tier = production
                .run("cluster tiering status")
                .ended(0)
                .json()
                .get("tierId")
                .asString();
        cuts = new StoredCuts(Buckets.adapt(new FolderStore(bucket)), tier);
        awaitCut();
        withoutTiering = drill.run("backup restore --topic orders --prefix replayed-", bucket);
        drill.run("backup restore", bucket).ended(0);
        drill.run("topic delete orders").ended(0);
        drill.run("cluster tiering enable", folder.resolve("shared")).ended(0);
    }

    @AfterAll
    static void stop() {
        System.clearProperty(TierSettings.SEGMENT_BYTES_PROPERTY);
        System.clearProperty(TierSettings.PASS_MILLIS_PROPERTY);
        drill.close();
        production.close();
    }

    /** The topic has tiered records and a tail. */
    private static void fill(String topic) {
        production
                .run("topic create --partitions 2 --config local.retention.ms=0", topic)
                .ended(0);
        production.produce(topic, 0, 2_000, Compression.NONE);
        awaitUploads(topic, 900);
        production
                .run("topic alter --config remote.log.copy.disable=true", topic)
                .ended(0);
        production.produce(topic, 2_000, 4, Compression.NONE);
    }

    private static void awaitUploads(String topic, long end) {
        await().atMost(PATIENCE)
                .until(() -> production.client().admin().describeTiers(topic).join().values().stream()
                        .allMatch(tiers -> tiers.remoteEnd() > end));
    }

    /** Returns the time of a cut that has all earlier changes. */
    private static Instant awaitCut() {
        Instant now = Instant.now();
        return await().atMost(PATIENCE)
                .until(
                        () -> cuts.ids().stream()
                                .map(CutId::time)
                                .filter(now::isBefore)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Like a replicated bucket, the copy has everything that its cuts need. */
    private static void copyBucket(Path to) {
        var source = new FolderStore(bucket);
        var copy = new FolderStore(to);
        Set<String> keys = new HashSet<>(source.list(cuts.cutPrefix()).keySet());
        source.list("").keySet().stream()
                .filter(key -> !key.startsWith(cuts.cutPrefix()))
                .forEach(keys::add);
        keys.removeIf(key -> key.contains(".draft-") || Files.exists(to.resolve(key)));
        keys.forEach(key -> Optional.ofNullable(source.get(key)).ifPresent(content -> copy.put(key, content)));
    }

    @Test
    void shouldReplayWhereItCannotAttach() {
        withoutTiering.ended(0, "are replayed", "tiering is not enabled", "\"attachedTopics\":0");
        drill.run("topic create empty-orders --partitions 2").ended(0);
        String restore = "backup restore --topic orders --prefix empty-";
        drill.run(restore + " --attach", bucket).ended(4, "CANNOT_ATTACH", "--prefix");
        drill.run(restore, bucket).ended(0, "are replayed", "the topic exists");

        assertThat(production.records("orders", 0))
                .isEqualTo(drill.records("replayed-orders", 0))
                .isEqualTo(drill.records("empty-orders", 0));
    }

    @Test
    void shouldRestoreADeletedTopicAsOfATimeUnderBothNames() {
        fill("typo");
        production.commit("billing", "typo", 77);
        NavigableMap<Long, String> records = production.records("typo", 0);
        var settings = production.client().admin().describeTopic("typo").join().config();
        Instant time = awaitCut();
        production.produce("typo", 3_000, 10, Compression.NONE);
        String restore = "backup restore --topic typo --as-of " + time;
        production.run(restore + " --prefix earlier- --without-groups", bucket).ended(0, "\"attachedTopics\":1");
        production.run("topic delete typo").ended(0);
        awaitCut();
        await().atMost(PATIENCE).until(() -> {
            var image =
                    requireNonNull(Catalog.newest(cuts.store(), cuts.tierId())).image();
            return image.topic("typo") == null && image.topic("earlier-typo") != null;
        });
        drill.run(restore, bucket).ended(0, "is about to delete them", "\"attachedTopics\":0");

        production.run("backup restore --topic typo", bucket).ended(3, "--as-of");
        production.run("backup restore --topic typo --as-of 1d", bucket).ended(3, "cuts from");
        production
                .run(restore, bucket)
                .ended(0, "\"attachedTopics\":1", "\"pointInTime\":\"" + time, "\"notCopied\":[]");

        assertThat(records).isEqualTo(production.records("earlier-typo", 0)).isEqualTo(production.records("typo", 0));
        assertThat(production.committed("billing", "typo").offset()).isEqualTo(77);
        assertThat(production.client().admin().describeTopic("typo").join().config())
                .isEqualTo(settings);
    }

    @Test
    void shouldNameTheNewestCompleteCutOfALaggingReplica() {
        production.run("topic create lagging --partitions 2").ended(0);
        production.produce("lagging", 0, 4, Compression.NONE);
        awaitCut();
        Path copy = folder.resolve("lagging");
        copyBucket(copy);
        var store = new FolderStore(copy);
        Set<String> replicated = store.list(cuts.packPrefix()).keySet();
        NavigableMap<Long, String> records = production.records("lagging", 0);
        production.produce("lagging", 4, 4, Compression.NONE);
        awaitCut();
        copyBucket(copy);
        store.list(cuts.packPrefix()).keySet().stream()
                .filter(key -> !replicated.contains(key))
                .forEach(store::delete);

        String restore = "backup restore --topic lagging";
        CommandRun failed = drill.run(restore, copy).ended(1, "BACKUP_DAMAGED", "newest complete cut");
        drill.run("topic describe lagging").ended(3);
        drill.run(
                        restore + " --as-of "
                                + failed.err().replaceAll("(?s).*complete cut with --as-of ([^,]+),.*", "$1"),
                        copy)
                .ended(0);

        assertThat(drill.records("lagging", 0)).isEqualTo(records);
    }

    @Test
    void shouldMarkAttachedSegmentsUntilTheyAreCopiedAndOtherwiseReplayARunningSource() {
        Path copy = folder.resolve("marked");
        copyBucket(copy);
        var store = new FolderStore(copy);
        // No directory can have the name of this object.
        store.put("attached", new byte[0]);
        String restore = "backup restore --topic orders --prefix ";
        drill.run(restore + "guarded-", copy).ended(0, "may be running", "\"attachedTopics\":0");
        drill.run(restore + "forced- --attach", copy).ended(0, "it can delete attached", "\"attachedTopics\":1");
        store.delete("attached");

        drill.run(restore + "marked-", copy).ended(0, "\"attachedTopics\":1");

        assertThat(copy.resolve("attached")).as("the command has written marks").exists();
        await().atMost(PATIENCE).until(() -> store.list("attached/").isEmpty());
    }

    @Test
    void shouldMarkSegmentsForADrillWithTheOriginalsClusterId() {
        Path copy = folder.resolve("twin-source");
        copyBucket(copy);
        Map<String, String> settings = Map.of("cluster.id", production.client().clusterId());
        try (var twin = CopiedCluster.open(folder.resolve("twin"), settings)) {
            twin.run("cluster tiering enable", folder.resolve("twin-bucket")).ended(0);

            twin.run("backup restore --topic orders", copy).ended(4, "TARGET_NOT_SECURED");
            twin.run("backup restore --topic orders --allow-open-target", copy).ended(0, "\"attachedTopics\":1");

            assertThat(copy.resolve("attached"))
                    .as("the command has written marks")
                    .exists();
        }
    }

    @Test
    void shouldHoldExpiredRecordsInTailsAndInTheTier() {
        production
                .run("topic create aged --partitions 2 --config retention.ms=1h")
                .ended(0);
        production.produce("aged", 0, 4, Compression.NONE);
        awaitCut();
        var finder = new SourceFinder(new Backups(new FolderStore(bucket)), null, topic -> true, note -> {});
        RestoreSource source = finder.asOf(Instant.now());
        Manifest both = source.manifest().only(Set.of("aged", "orders")::contains);
        Function<Duration, List<String>> heldAfter = age -> {
            var expired = new ExpiredRecords(source, Instant.now().plus(age), setting -> false, false);
            return expired.heldIn(expired.hold(both));
        };

        assertThat(heldAfter.apply(Duration.ZERO)).isEmpty();
        assertThat(heldAfter.apply(Duration.ofHours(1))).containsExactly("aged");
        assertThat(heldAfter.apply(Duration.ofDays(7))).containsExactlyInAnyOrder("aged", "orders");
    }

    @Test
    void shouldTellARecoveryWhatTheNewestCutHas() {
        var image = requireNonNull(Catalog.newest(cuts.store(), cuts.tierId())).image();

        List<BucketCopy> copies = ServiceLoader.load(BucketCopy.Finder.class)
                .findFirst()
                .orElseThrow()
                .newest(cuts.store(), image);

        assertThat(String.join("\n", copies.get(0).advice(image, partition -> 1_000, "/bucket")))
                .contains("continuous backup", "orders (4)", "restore /bucket --as-of");
    }

    @Test
    void shouldRestoreTheAclsOfRoles() {
        drill.run("acl test --role sso:team read topic:orders").ended(0);
    }

    @Test
    void shouldBackUpAndMirrorAnAttachedTopic() {
        Path backup = folder.resolve("backup");
        drill.run("backup restore --topic orders --prefix attached-", bucket).ended(0, "\"attachedTopics\":1");

        drill.run("backup create --topic attached-orders", backup).ended(0);
        drill.run("backup restore --topic attached-orders --prefix copied-", backup)
                .ended(0);
        CommandRun.of(CopiedCluster.arguments(
                        "mirror --until-end --timeout 5m --topic attached-orders --from",
                        drill.name(),
                        "--to",
                        production.name()))
                .ended(0);

        assertThat(production.records("orders", 0))
                .isEqualTo(drill.records("copied-attached-orders", 0))
                .isEqualTo(production.records("attached-orders", 0));
    }

    @Test
    void shouldResumeTheSameCutAlthoughLaterOnesExist() {
        fill("busy");
        NavigableMap<Long, String> records = production.records("busy", 0);
        awaitCut();
        Path copy = folder.resolve("copy");
        copyBucket(copy);
        CommandRun listed =
                CommandRun.of("backup", "list", copy.toString(), "-o", "json").ended(0, "\"continuous\"");
        String id = listed.json().get(0).get("id").asString();
        var store = new FolderStore(copy);
        Map<String, Long> packs = store.list(cuts.packPrefix());
        packs.keySet().forEach(store::delete);
        CommandRun.of("backup", "list", copy.toString()).ended(0, "damaged");
        CommandRun.of("backup", "verify", copy.toString(), "--quick").ended(1, "is missing");
        String restore = "backup restore --topic busy --prefix ";
        drill.run(restore + "unsaved-", copy).ended(1, "BACKUP_DAMAGED", "the target was not changed");
        drill.run("topic describe unsaved-busy").ended(3);
        packs.forEach((key, bytes) -> store.put(key, new byte[bytes.intValue()]));
        drill.run(restore + "unsaved-", copy).ended(1, "BACKUP_DAMAGED");
        drill.client().copying().groups().stream()
                .filter(group -> group.contains(id))
                .forEach(group -> drill.client().admin().deleteGroup(group).join());
        drill.run(restore + "resumed-", copy).ended(1, "BACKUP_DAMAGED", "are suspended");
        drill.run(restore + "abandoned-", copy).ended(1, "BACKUP_DAMAGED");
        drill.run("topic delete abandoned-busy").ended(0);
        drill.run(restore + "skipped- --skip-damaged", copy).ended(0, "to 1001 of busy-0 cannot be read");
        assertThat(drill.locate(new TopicPartition("skipped-busy", 0), Position.latest()))
                .isEqualTo(1_002);

        production
                .run("topic alter busy --config remote.log.copy.disable=false")
                .ended(0);
        production.produce("busy", 3_000, 400, Compression.NONE);
        awaitCatalog("busy", 1_100);
        awaitCut();
        packs.keySet().forEach(store::delete);
        copyBucket(copy);
        CommandRun.of("backup", "verify", copy.toString()).ended(0, "verified");
        drill.run(restore + "resumed-", copy).ended(0, "resuming", id, "topic busy lacks at least");
        drill.run(restore + "unsaved- --id " + id, copy).ended(0, "\"attachedTopics\":1");
        drill.run(restore + "abandoned- --replay", copy).ended(0, "\"attachedTopics\":0");

        assertThat(records).isEqualTo(drill.records("resumed-busy", 0)).isEqualTo(drill.records("unsaved-busy", 0));
        assertThat(drill.records("abandoned-busy", 0)).isEqualTo(production.records("busy", 0));
        assertThat(drill.client().admin().describeTopic("resumed-busy").join().config())
                .doesNotContainKey("retention.ms");
    }

    @Test
    void shouldWarnThatTheCutOfAStandbyCanSplitTransactions() {
        var admin = production.client().admin();
        String staging = TopicNames.MIRROR_PREFIX + "staged."
                + admin.describeTopic("orders").join().topicId();
        admin.createTopic(NewTopic.named(staging).partitions(1)).join();
        Instant time = awaitCut();
        admin.deleteTopic(staging).join();

        drill.run("backup restore --topic orders --prefix standby- --as-of " + time, bucket)
                .ended(0, "a part of a mirrored transaction");
    }

    @Test
    void shouldNotTakeEitherSideOfAMoveForTheCurrentTier() {
        Path copy = folder.resolve("moved");
        copyBucket(copy);
        var marks = new MoveMarks(Buckets.adapt(new FolderStore(copy)), cuts.tierId());
        var other = new TierLocation(bucket.toString(), "", "");

        marks.writeMoved(other);
        CommandRun.of("backup", "verify", copy.toString(), "--quick").ended(0, "has moved to " + bucket);
        marks.prepare(other);
        drill.run("backup restore", copy).ended(1, "has not finished");
    }

    @Test
    void shouldPreferANewerBackupOnlyIfItHasAllTopics() {
        Path copy = folder.resolve("stalled");
        production.run("topic create late --partitions 2").ended(0);
        awaitCatalog("orders", 0);
        awaitCut();
        copyBucket(copy);
        production.produce("late", 0, 6, Compression.NONE);

        production.run("backup create --topic late", copy).ended(0);
        drill.run("backup restore --topic late --prefix cut-", copy).ended(0, "late lacks at least 6 later offsets");
        production.run("backup create --without-tiered", copy).ended(0);
        drill.run("backup restore --topic late", copy).ended(0, "ignoring the continuous backup");

        assertThat(drill.records("late", 0)).hasSize(3);
    }

    private static void awaitCatalog(String name, long end) {
        await().atMost(PATIENCE).until(() -> {
            var image =
                    requireNonNull(Catalog.newest(cuts.store(), cuts.tierId())).image();
            var topic = image.topic(name);
            return topic != null
                    && requireNonNull(image.partition(topic.partitions().get(0)))
                                    .tier()
                                    .endOffset()
                            > end;
        });
    }

    @Test
    void shouldReportTheLossAfterABackupAndContinueBackupsAtThePredecessorsLocation() {
        Path shared = folder.resolve("shared");
        fill("lost");
        copyBucket(shared);
        production.run("backup create --without-tiered --topic lost", shared).ended(0);
        production
                .run("topic alter lost --config remote.log.copy.disable=false")
                .ended(0);
        production.produce("lost", 3_000, 400, Compression.NONE);
        awaitCatalog("lost", 1_100);
        copyBucket(shared);
        await().atMost(PATIENCE)
                .until(() ->
                        Catalog.tierIds(Buckets.adapt(new FolderStore(shared))).size() == 2);

        // The scheduled job of the new cluster may run before the restore.
        drill.run("backup create --without-tiered --topic replayed-orders", shared)
                .ended(0);
        CommandRun.of("backup", "verify", shared.toString(), "--quick").ended(0);
        CommandRun.of("backup", "prune", shared.toString(), "--keep", "1").ended(0, "2 kept");

        drill.run("backup restore --topic lost", shared).ended(4, "--tier");
        drill.run("backup restore --topic lost --id tier-" + cuts.tierId(), shared)
                .ended(0, "topic lost was written after the backup");
    }
}
