package io.thalweg.cli;

import static io.thalweg.cli.CopiedCluster.PATIENCE;
import static io.thalweg.metadata.model.LostNumbers.MIN_OFFSETS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.broker.runtime.tier.TierSettings;
import io.thalweg.cli.backup.Backups;
import io.thalweg.cli.copy.FinalGap;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.metadata.model.LostNumbers;
import io.thalweg.objectstore.FolderStore;
import io.thalweg.proto.v1.AckOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clusters that continue a lost one issue none of its numbers again, and their readers pass the gap. */
@Timeout(400)
final class LostNumbersIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long RECOVERY_GAP = LostNumbers.ofUnknownLoss().offsets();

    @Test
    void shouldSkipLostNumbersInRestoresAndPromotionsButNotInPlannedMoves(@TempDir Path directory) {
        String kafka = "127.0.0.1:" + FreePorts.find(1).get(0);
        Path store = directory.resolve("store");
        try (var first = CopiedCluster.open(directory.resolve("first"), Map.of());
                var second = CopiedCluster.open(directory.resolve("second"), Map.of("listener.kafka.bind", kafka))) {
            first.run("topic create orders --partitions 1").ended(0);
            first.run("topic create table --partitions 1 --config cleanup.policy=compact")
                    .ended(0);
            List.of("orders", "table").forEach(topic -> send(first, topic, "kept"));
            register(first, "a");
            first.commit("billing", "orders", 1);
            first.run("backup create", store).ended(0);
            send(first, "orders", "lost");
            SchemaVersion lost = register(first, "lost");

            second.run("backup restore", store).ended(0, "\"offsets\":\"skipped\"", "offsets are skipped");
            assertThat(lag(second)).isZero();
            assertThat(readWithKafka(kafka, 1, second.locate(ORDERS, Position.latest())))
                    .isEmpty();
            long offset = send(second, "orders", "new");
            assertThat(offset).isGreaterThan(MIN_OFFSETS);
            SchemaVersion added = register(second, "added");
            assertThat(added.id()).isGreaterThan(lost.id());
            assertThat(added.version()).isGreaterThan(lost.version());
            assertReadersPassTheGap(second, kafka, offset);

            restoreAgain(first, store, offset);
            moveAndFailOver(second, first, added);
        }
    }

    /** The gap is longer than 2^32 offsets, and unfinished work lies on both sides. */
    @Test
    void shouldTierCompactAndBackUpALogWithTheGapOfAnOldBackup(@TempDir Path directory) {
        Path bucket = directory.resolve("bucket");
        System.setProperty(TierSettings.SEGMENT_BYTES_PROPERTY, "16384");
        System.setProperty(TierSettings.PASS_MILLIS_PROPERTY, "20");
        try (var cluster = CopiedCluster.open(directory.resolve("cluster"), Map.of())) {
            cluster.run("topic create orders --partitions 1 --config local.retention.ms=0")
                    .ended(0);
            cluster.run("topic create table --partitions 1 --config cleanup.policy=compact")
                    .ended(0);
            var gap = new FinalGap(cluster.client().copying(), System.currentTimeMillis());
            var lost = LostNumbers.ofUnknownLoss();
            for (String topic : List.of("orders", "table")) {
                LogName log = cluster.log(topic, 0);
                send(cluster, topic, "before");
                cluster.client().copying().append(log, 1, log.topicId(), List.of(), 2);
                assertThat(gap.append(log, 2, lost)).isTrue();
                send(cluster, topic, "done");
                send(cluster, topic, "after");
            }
            cluster.run("topic alter table --config max.compaction.lag.ms=1000").ended(0);
            cluster.run("queue alter workers --config share.auto.offset.reset=earliest")
                    .ended(0);
            QueueCommandsIT.receive(cluster, "workers", "orders", 3)
                    .forEach(job -> QueueCommandsIT.acknowledge(
                            cluster,
                            "workers",
                            job,
                            job.getOffset() == 2 + lost.offsets() ? AckOutcome.ACCEPT : AckOutcome.RELEASE));
            await().atMost(PATIENCE).until(() -> cluster.records("table", 0).size() == 1);
            CommandRun.withInput(
                            ("x".repeat(1_000) + "\n").repeat(40), cluster.command("produce orders --compression none"))
                    .ended(0);
            cluster.run("backup enable --wait", bucket).ended(0);
            await().atMost(PATIENCE)
                    .until(() -> cluster.client().admin().describeTiers("orders").join().values().stream()
                            .allMatch(tiers -> tiers.remoteEnd() > 1L << 32));
            var orders = cluster.records("orders", 0);

            cluster.run("backup restore --prefix copy-", bucket).ended(0, "\"offsets\":\"continued\"");

            assertThat(cluster.records("copy-orders", 0)).hasSize(43).isEqualTo(orders);
            assertThat(cluster.records("copy-table", 0)).isEqualTo(cluster.records("table", 0));
            assertThat(QueueCommandsIT.values(QueueCommandsIT.receive(cluster, "workers", "copy-orders", 42)))
                    .contains("before", "after")
                    .doesNotContain("done");
        } finally {
            System.clearProperty(TierSettings.SEGMENT_BYTES_PROPERTY);
            System.clearProperty(TierSettings.PASS_MILLIS_PROPERTY);
        }
    }

    private static void assertReadersPassTheGap(CopiedCluster cluster, String kafka, long offset) {
        assertThat(lag(cluster)).isOne();
        // The offset 2 was stored outside the cluster, and is in the gap.
        assertThat(readWithKafka(kafka, 2, offset + 1)).containsExactly("new");
        assertThat(cluster.run("consume orders --partition 0 --from 2 --until-end")
                        .lines())
                .hasSize(1);
        cluster.run("queue alter workers --config share.auto.offset.reset=earliest")
                .ended(0);
        assertThat(QueueCommandsIT.values(QueueCommandsIT.receive(cluster, "workers", "orders", 2)))
                .containsExactlyInAnyOrder("kept", "new");
        long latest = send(cluster, "table", "new");
        cluster.run("topic alter table --config max.compaction.lag.ms=1000").ended(0);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(cluster.records("table", 0)).containsOnlyKeys(latest));
    }

    /** A second disaster, before the restored cluster has a backup of its own. */
    private static void restoreAgain(CopiedCluster cluster, Path store, long issued) {
        cluster.run("topic delete orders").ended(0);
        cluster.run("backup restore --topic orders --reuse-offsets", store).ended(0, "\"offsets\":\"reused\"");
        assertThat(send(cluster, "orders", "again")).isOne();
        cluster.run("topic delete orders").ended(0);
        cluster.run("backup restore --topic orders", store).ended(0);
        assertThat(send(cluster, "orders", "again")).isGreaterThan(issued);
        restoreAfterRecoveries(cluster, store);
        assertThat(register(cluster, "live").version())
                .as("the registry has lost nothing")
                .isEqualTo(3);
        cluster.run("topic delete orders").ended(0);
        cluster.run("topic delete table").ended(0);
    }

    /** The first backup is restored after recoveries that only the second backup, or only the operator, knows of. */
    private static void restoreAfterRecoveries(CopiedCluster cluster, Path store) {
        String first = new Backups(new FolderStore(store)).ids().getFirst();
        LogName log = cluster.log("orders", 0);
        long end = cluster.locate(ORDERS, Position.latest());
        assertThat(end).as("the end after a recovery that nobody knows of").isGreaterThan(RECOVERY_GAP + MIN_OFFSETS);
        cluster.client().copying().append(log, end, log.topicId(), List.of(), end + RECOVERY_GAP, 1);
        long issued = send(cluster, "orders", "recovered");
        cluster.run("backup create", store).ended(0);

        cluster.run("topic delete orders").ended(0);
        cluster.run("backup restore --topic orders --id " + first, store).ended(0);
        assertThat(send(cluster, "orders", "again")).isGreaterThan(issued);

        cluster.run("topic delete orders").ended(0);
        cluster.run("backup restore --topic orders --id " + first + " --min-offset " + 3 * issued, store)
                .ended(0);
        assertThat(send(cluster, "orders", "again")).isGreaterThan(3 * issued);
    }

    private static void moveAndFailOver(CopiedCluster from, CopiedCluster to, SchemaVersion latest) {
        String mirror = "--timeout 5m --without-schemas --exclude workers --from";
        CommandRun.of(CopiedCluster.arguments("mirror --until-end " + mirror, from.name(), "--to", to.name()))
                .ended(0);
        to.run("cluster promote --reuse-offsets").ended(0, "\"offsets\":\"continued\"", "--skip-offsets");
        List.of("orders", "table")
                .forEach(topic -> assertThat(to.records(topic, 0)).isEqualTo(from.records(topic, 0)));
        assertThat(send(to, "orders", "moved")).isEqualTo(from.locate(ORDERS, Position.latest()));

        from.run("topic delete orders").ended(0);
        from.run("topic delete table").ended(0);
        try (var running = new RunningMirror(mirror, to.name(), "--to", from.name())) {
            running.awaitNote("the first cut is complete");
        }
        long lost = send(to, "orders", "lost again");
        from.run("cluster promote").ended(0, "\"offsets\":\"skipped\"");
        long next = send(from, "orders", "back");
        assertThat(next).isGreaterThan(lost);
        assertThat(register(from, "back").version()).isGreaterThan(latest.version() + 1);
        from.run("cluster promote").ended(0, "\"offsets\":\"skipped\"");
        assertThat(send(from, "orders", "on")).isEqualTo(next + 1);
    }

    private static long send(CopiedCluster cluster, String topic, String value) {
        try (var producer =
                cluster.client().producer(Serdes.string(), Serdes.string()).build()) {
            return producer.send(topic, "key", value).join().offset();
        }
    }

    private static SchemaVersion register(CopiedCluster cluster, String field) {
        var schema = SchemaCopyIT.avro("Order", field);
        cluster.client().schemas().register("orders-value", schema).join();
        return cluster.client().schemas().find("orders-value", schema).join();
    }

    private static long lag(CopiedCluster cluster) {
        return cluster.run("group describe billing")
                .json()
                .get("partitions")
                .get(0)
                .get("lag")
                .asLong();
    }

    private static List<String> readWithKafka(String address, long from, long to) {
        var partition = new org.apache.kafka.common.TopicPartition("orders", 0);
        Map<String, Object> properties = Map.of("bootstrap.servers", address, "auto.offset.reset", "none");
        List<String> values = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, from);
            await().pollInSameThread().atMost(PATIENCE).until(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
                return consumer.position(partition) == to;
            });
        }
        return values;
    }
}
