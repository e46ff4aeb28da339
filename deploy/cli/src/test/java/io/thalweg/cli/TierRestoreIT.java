package io.thalweg.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.bucket.Buckets;
import io.thalweg.broker.runtime.tier.TierSettings;
import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.SegmentReader;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.broker.tier.TierLog;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.cli.backup.Backups;
import io.thalweg.cli.backup.RestoreSource;
import io.thalweg.cli.backup.SourceFinder;
import io.thalweg.cli.backup.Verification;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.listener.FinishedOffsets;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.Slow;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierSegment;
import io.thalweg.objectstore.FolderStore;
import io.thalweg.proto.v1.AckOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A secured cluster with tiering is copied in every way, and then lost. The new cluster tiers to the same location. */
@Slow
@Timeout(300)
final class TierRestoreIT {

    private static final long LOG_START = 17;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    private static Path folder;

    private static Path bucket;
    private static TierStore store;
    private static String tierId = "";
    private static CopiedCluster fresh;
    private static NavigableMap<Long, String> orders;
    private static NavigableMap<Long, String> table;
    private static NavigableMap<Long, String> mirrored;
    private static SchemaVersion schema;
    private static CommandRun drill;
    private static CommandRun tails;
    private static CommandRun complete;
    private static String declaration = "";

    @BeforeAll
    static void copyAndLoseACluster() {
        bucket = folder.resolve("bucket");
        store = Buckets.adapt(new FolderStore(bucket));
        try (var old = start("old")) {
            await().atMost(PATIENCE).until(() -> !Catalog.tierIds(store).isEmpty());
            tierId = Catalog.tierIds(store).get(0);
            fresh = start("new");
            fill(old);
            workOnQueue(old);
            schema = old.client()
                    .schemas()
                    .register("orders-value", SchemaCopyIT.avro("Order", "a"))
                    .join();
            await().atMost(PATIENCE)
                    .until(() -> requireNonNull(Catalog.newest(store, tierId))
                            .image()
                            .schemas()
                            .hasId("orders-value", schema.id()));
            orders = old.records("orders", 0);
            table = old.records("table", 0);
            declaration = old.run("export").ended(0).out();

            drill = fresh.run("backup restore --topic orders --prefix drill-", bucket);
            old.run("backup create --without-tiered", folder.resolve("elsewhere"))
                    .ended(3, "needs a catalog");
            complete = old.run("backup create", folder.resolve("elsewhere")).ended(0);
            tails = old.run("backup create --without-tiered --without-access", bucket)
                    .ended(0);
            CommandRun.of(CopiedCluster.arguments(
                            "mirror --until-end --without-groups --timeout 5m --topic orders --from",
                            old.name(),
                            "--to",
                            fresh.name()))
                    .ended(0);
            mirrored = fresh.records("orders", 0);
            fresh.run("topic delete orders").ended(0);
        }
    }

    private static CopiedCluster start(String name) {
        System.setProperty(TierSettings.SEGMENT_BYTES_PROPERTY, "16384");
        System.setProperty(TierSettings.PASS_MILLIS_PROPERTY, "20");
        var cluster = new CopiedCluster(folder.resolve(name));
        cluster.run("cluster tiering enable", bucket).ended(0);
        return cluster;
    }

    private static void fill(CopiedCluster old) {
        old.run("user create ann").ended(0);
        old.run("acl allow --role sso:team --topic orders --operation read").ended(0);
        old.run("acl allow ann --topic orders --operation read").ended(0);
        old.run("topic create table --partitions 2 --config cleanup.policy=compact")
                .ended(0);
        old.run("topic create orders --partitions 2 --config local.retention.ms=0 --config remote.storage.enable=true")
                .ended(0);
        old.produce("orders", 0, 1_000, Compression.ZSTD);
        try (var producer =
                old.client().producer(Serdes.string(), Serdes.string()).transactional("shop")) {
            producer.inTransaction(tx -> {
                tx.send(ProducerRecord.of("orders", "key", "committed").toPartition(0));
                tx.send(ProducerRecord.of("table", "key", "committed").toPartition(0));
            });
            assertThatThrownBy(() -> producer.inTransaction(tx -> {
                        tx.send(ProducerRecord.of("orders", "key", "aborted").toPartition(0))
                                .join();
                        throw new IllegalStateException("abort");
                    }))
                    .hasMessageContaining("abort");
        }
        old.produce("orders", 1_000, 5_000, Compression.NONE);
        old.run("topic trim orders --partition 0 --yes --before " + LOG_START).ended(0);
        await().atMost(PATIENCE)
                .until(() -> uploaded(tierId, "orders") > 2_900
                        && cataloged(tierId, "orders").hiddenTo() == LOG_START);
        old.run("topic alter orders --config remote.log.copy.disable=true").ended(0);
        await().atMost(PATIENCE)
                .until(() -> !requireNonNull(requireNonNull(Catalog.newest(store, tierId))
                                .image()
                                .topic("orders"))
                        .config()
                        .tier()
                        .uploads());
        old.produce("orders", 6_000, 20, Compression.LZ4);
        FinishedOffsets finished = FinishedOffsets.none();
        finished.add(
                80,
                90,
                old.client().copying().read(old.log("orders", 0), 89, -1).get(0).leaderEpoch());
        old.commit("billing", "orders", finished.commitAt(77, -1));
    }

    /** Leaves one tiered job unfinished among finished ones, and three unread. */
    private static void workOnQueue(CopiedCluster old) {
        old.run("topic create jobs --partitions 1 --config local.retention.ms=0")
                .ended(0);
        // The last job makes the log large enough for an upload.
        CommandRun.withInput("a\nb\nc\nd\ne\n" + "f".repeat(1_000), old.command("produce jobs --compression none"))
                .ended(0);
        await().atMost(PATIENCE).until(() -> uploaded(tierId, "jobs") == 6);
        var jobs = QueueCommandsIT.receive(old, "workers", "jobs", 3);
        QueueCommandsIT.acknowledge(old, "workers", jobs.get(0), AckOutcome.ACCEPT);
        QueueCommandsIT.acknowledge(old, "workers", jobs.get(2), AckOutcome.ACCEPT);
    }

    @AfterAll
    static void stop() {
        System.clearProperty(TierSettings.SEGMENT_BYTES_PROPERTY);
        System.clearProperty(TierSettings.PASS_MILLIS_PROPERTY);
        fresh.close();
    }

    @Test
    void shouldRestoreTheUploadedRecordsWithoutAnyBackup() {
        drill.ended(0, "no backup covers topic orders");
        assertThat(fresh.client()
                        .schemas()
                        .find("drill-orders-value", SchemaCopyIT.avro("Order", "a"))
                        .join()
                        .id())
                .isEqualTo(schema.id());

        NavigableMap<Long, String> restored = fresh.records("drill-orders", 0);
        assertThat(restored)
                .hasSizeBetween(2_800, orders.size() - 10)
                .isEqualTo(orders.headMap(restored.lastKey(), true));
    }

    @Test
    void shouldRestoreEverythingFromTheTierAndTheTails() {
        assertThat(tails.json().get("bytes").asLong())
                .isBetween(1L, complete.json().get("bytes").asLong() / 5);

        fresh.run("backup restore", bucket)
                .ended(
                        0,
                        "\"notCopied\":[]",
                        "\"attachedTopics\":0",
                        "restored the state of 2",
                        "may be missing from jobs, orders, table");

        assertThat(declaration).contains("local.retention.ms", "remote.storage.enable", "ann", "sso:team");
        String before = fresh.run("export").out();
        CommandRun.withInput(declaration, fresh.command("apply --yes -f -")).ended(0);
        assertThat(fresh.run("export").out()).isEqualTo(before);
        fresh.run("topic alter orders --config remote.log.copy.disable=false").ended(0);
        String newTier = Catalog.tierIds(store).stream()
                .filter(id -> !id.equals(tierId))
                .findFirst()
                .orElseThrow();
        await().atMost(PATIENCE).until(() -> uploaded(newTier, "orders") > 2_000);
        assertThat(fresh.records("orders", 0)).hasSize(3_011 - (int) LOG_START).isEqualTo(orders);
        assertThat(fresh.locate(new TopicPartition("orders", 0), Position.earliest()))
                .isEqualTo(LOG_START);
        assertThat(fresh.records("table", 0)).hasSize(1).isEqualTo(table);
        assertThat(fresh.committed("billing", "orders").offset()).isEqualTo(77);
        assertThat(FinishedOffsets.of(fresh.committed("billing", "orders")).ranges())
                .containsEntry(80L, 90L);
        assertThat(QueueCommandsIT.values(QueueCommandsIT.receive(fresh, "workers", "jobs", 3)))
                .containsExactlyInAnyOrder("b", "d", "e");
    }

    @Test
    void shouldAskBeforeAWrongRetentionAndUndoItAndADeletion() {
        String tier = fresh.run("cluster tiering status")
                .ended(0)
                .json()
                .get("tierId")
                .asString();
        fresh.run("topic create typo --partitions 1 --config retention.ms=-1 --config local.retention.ms=0")
                .ended(0);
        CommandRun.withInput(("x".repeat(1_000) + "\n").repeat(40), fresh.command("produce typo --compression none"))
                .ended(0);
        await().atMost(PATIENCE).until(() -> uploaded(tier, "typo") == 40);
        NavigableMap<Long, String> written = fresh.records("typo", 0);

        alterOnTerminal("no", "--reset retention.ms").ended(4, "set local.retention.ms instead");
        alterOnTerminal("", "--config retention.ms=-1 --config local.retention.ms=1")
                .ended(0);
        alterOnTerminal("yes", "--config retention.bytes=1GB").ended(0, "local.retention.bytes");
        fresh.run("topic alter typo --now --config retention.ms=1s").ended(0);
        await().atMost(PATIENCE).until(() -> cataloged(tier, "typo").tier().isEmpty());
        String undo = "backup restore --topic typo --deleted-since 1d --tier " + tier;
        fresh.run(undo + " --prefix undone-", bucket).ended(0);
        assertThat(fresh.records("undone-typo", 0)).isEqualTo(written);

        fresh.run("topic delete typo --now").ended(0);
        await().atMost(PATIENCE).until(() -> uploaded(tier, "typo") == 0);
        fresh.run(undo, bucket).ended(0);
        assertThat(fresh.records("typo", 0)).hasSize(40).isEqualTo(written);
    }

    @Test
    void shouldAttachATierBelowItsBackup() {
        fresh.run("backup restore --attach --without-groups --topic orders --prefix attached-", bucket)
                .ended(0, "\"attachedTopics\":1");

        assertThat(fresh.records("attached-orders", 0)).isEqualTo(orders);
        fresh.commit("below-trim", "attached-orders", LOG_START - 5);
        fresh.run("consume attached-orders --group below-trim --until-end").ended(0);
    }

    @Test
    void shouldAttachAGrownTopicWithTheFencesOfItsCatalog() {
        String tier = fresh.run("cluster tiering status").json().get("tierId").asString();
        String lines = IntStream.range(0, 40)
                .mapToObj(key -> key + "=" + "x".repeat(1_000) + "\n")
                .collect(Collectors.joining());
        String[] produce = fresh.command("produce grown --key-separator = --compression none");
        fresh.run("topic create grown --partitions 1 --config local.retention.ms=0")
                .ended(0);
        CommandRun.withInput(lines, produce).ended(0);
        fresh.run("topic alter grown --partitions 2").ended(0);
        CommandRun.withInput(lines, produce).ended(0);
        await().atMost(PATIENCE)
                .until(() -> uploaded(tier, "grown") > 0
                        && cataloged(tier, "grown").tier().endOffset() >= 40);

        fresh.run("backup restore --attach --topic grown --prefix attached- --tier " + tier, bucket)
                .ended(0, "\"attachedTopics\":1");

        var admin = fresh.client().admin();
        assertThat(admin.listTopicSplits("attached-grown").join())
                .hasSize(1)
                .isEqualTo(admin.listTopicSplits("grown").join());
        assertThat(fresh.records("attached-grown", 1)).isNotEmpty();
    }

    @Test
    void shouldNotTakeSegmentsThatExpireDuringAVerificationForDamage() {
        String tier = fresh.run("cluster tiering status")
                .ended(0)
                .json()
                .get("tierId")
                .asString();
        fresh.run("topic create expiring --partitions 2 --config local.retention.ms=0")
                .ended(0);
        fresh.produce("expiring", 0, 4_000, Compression.NONE);
        await().atMost(PATIENCE).until(() -> uploaded(tier, "expiring") > 1_900);
        Partition before = cataloged(tier, "expiring");
        TierSegment first = requireNonNull(before.tier().first());
        RestoreSource source = new SourceFinder(new Backups(new FolderStore(bucket)), tier, topic -> true, note -> {})
                .find(null, null);

        fresh.run("topic trim expiring --now --partition 0 --yes --before " + first.nextOffset())
                .ended(0);
        await().atMost(PATIENCE).until(() -> cataloged(tier, "expiring").tier().startOffset() > 0);
        store.delete(new TierKeys(tier).segment(before.uid(), first));

        var read = new AtomicLong();
        new Verification(source, true, read::set).run();
        assertThat(read).hasValue(0);
        new Verification(source, false, read::set).run();
        assertThat(read).hasValueGreaterThan(before.tier().bytes());
    }

    private static CommandRun alterOnTerminal(String answer, String change) {
        return CommandRun.onTerminal(
                answer,
                CopiedCluster.arguments("topic alter typo --timeout=5m " + change + " --profile", fresh.name()));
    }

    @Test
    void shouldKeepOrdinaryBackupsAndMirrorsComplete() {
        fresh.run("backup restore --without-groups --prefix copy-", folder.resolve("elsewhere"))
                .ended(0);

        assertThat(fresh.records("copy-orders", 0)).isEqualTo(orders);
        assertThat(mirrored).isEqualTo(orders);
    }

    @Test
    void shouldNotGuessBetweenTwoClusters() {
        CommandRun.of("backup", "list", bucket.toString()).ended(0, tierId, "needs the tier");
        CommandRun.of("backup", "verify", bucket.toString()).ended(4, tierId, "--tier");
        CommandRun.of("backup", "prune", bucket.toString(), "--keep", "1").ended(0);
        verify("unknown").ended(3, "no catalog of tier unknown");
        CommandRun verified = CommandRun.of("backup", "verify", bucket.toString(), "--tier", tierId, "--output", "json")
                .ended(0);
        assertThat(verified.json().get("bytes").asLong())
                .isGreaterThan(verified.json().get("newBytes").asLong())
                .isGreaterThan(cataloged(tierId, "orders").tier().bytes());
    }

    @Test
    void shouldSkipOnlyTheNewestTwoSegmentsIfTheyAreLost(@TempDir Path aside) throws IOException {
        Partition partition = cataloged(tierId, "orders");
        var keys = new TierKeys(tierId);
        List<TierSegment> all =
                new TierLog(partition.tier(), new SegmentReader(store, keys, partition.uid())).segmentsFrom(0);
        assertThat(all).hasSizeGreaterThan(3);
        List<TierSegment> lost = all.subList(all.size() - 2, all.size());
        List<Path> files = lost.stream()
                .map(segment -> bucket.resolve(keys.segment(partition.uid(), segment)))
                .toList();
        for (Path file : files) {
            Files.move(file, aside.resolve(file.getFileName()));
        }
        try {
            fresh.run("backup restore --without-groups --topic orders --prefix listed- --skip-damaged", bucket)
                    .ended(0, "offsets " + lost.get(0).baseOffset() + " to ");
        } finally {
            for (Path file : files) {
                Files.move(aside.resolve(file.getFileName()), file);
            }
        }
    }

    @Test
    void shouldStopAtADamagedSegmentAndThenResumeOrSkipIt() throws IOException {
        Partition partition = cataloged(tierId, "orders");
        var keys = new TierKeys(tierId);
        TierSegment segment =
                new TierLog(partition.tier(), new SegmentReader(store, keys, partition.uid())).segmentAt(1_500);
        Path file = bucket.resolve(keys.segment(partition.uid(), segment));
        byte[] intact = Files.readAllBytes(file);
        byte[] corrupt = intact.clone();
        corrupt[20] ^= 1;
        String restore = "backup restore --without-groups --topic orders --prefix ";
        String loss = "offsets " + segment.baseOffset() + " to " + (segment.nextOffset() - 1) + " of orders-0";
        try {
            Files.write(file, corrupt);
            verify(tierId).ended(1, loss, "checksum");
            fresh.run(restore + "resumed-", bucket).ended(1, loss, "BACKUP_DAMAGED");
            Files.delete(file);
            CommandRun.of("backup", "verify", bucket.toString(), "--tier", tierId, "--quick")
                    .ended(1, file.getFileName().toString());
            fresh.run(restore + "refused- --attach", bucket).ended(4, "CANNOT_ATTACH", "is missing");
            fresh.run(restore + "skipped- --skip-damaged", bucket).ended(0, loss, "is missing");
        } finally {
            Files.write(file, intact);
        }
        fresh.run(restore + "resumed-", bucket).ended(0);

        assertThat(fresh.records("resumed-orders", 0)).isEqualTo(orders);
        NavigableMap<Long, String> readable = new TreeMap<>(orders);
        readable.subMap(segment.baseOffset(), segment.nextOffset()).clear();
        assertThat(fresh.records("skipped-orders", 0)).isEqualTo(readable);
    }

    private static CommandRun verify(String tier) {
        return CommandRun.of("backup", "verify", bucket.toString(), "--tier", tier);
    }

    private static long uploaded(String tier, String name) {
        var image = requireNonNull(Catalog.newest(store, tier)).image();
        var topic = image.topic(name);
        return topic == null
                ? 0
                : topic.partitions().stream()
                        .mapToLong(uid ->
                                requireNonNull(image.partition(uid)).tier().endOffset())
                        .min()
                        .orElse(0);
    }

    private static Partition cataloged(String tier, String topic) {
        var image = requireNonNull(Catalog.newest(store, tier)).image();
        return requireNonNull(
                image.partition(requireNonNull(image.topic(topic)).partitions().get(0)));
    }
}
