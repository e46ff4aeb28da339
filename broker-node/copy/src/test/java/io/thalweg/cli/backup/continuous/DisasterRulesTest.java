package io.thalweg.cli.backup.continuous;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.runtime.tier.BackupHealth;
import io.thalweg.cli.backup.CutCoverage;
import io.thalweg.cli.backup.CutId;
import io.thalweg.cli.backup.StoredCut;
import io.thalweg.cli.backup.StoredCuts;
import io.thalweg.metadata.model.BackupState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Unavailable partitions, excluded topics, lost objects, and clusters that lose records. */
final class DisasterRulesTest {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private ModelCluster cluster = cluster(8 << 20, 1L << 32);
    private CutWriter writer = cluster.writer();

    private static ModelCluster cluster(int packBytes, long maxPackedBytes) {
        var created = new ModelCluster(
                new CutSettings(DAY_MILLIS, DAY_MILLIS, packBytes, 1, 1 << 30, maxPackedBytes, 3 * DAY_MILLIS),
                new Random(1));
        List.of("orders", "invoices", "scratch").forEach(topic -> created.create(topic, 1, false));
        return created;
    }

    private ModelLog log(String topic) {
        return cluster.logs.values().stream()
                .filter(log -> log.name.partition().topic().equals(topic))
                .findFirst()
                .orElseThrow();
    }

    private void append(String... topics) {
        List.of(topics).forEach(topic -> log(topic).append(0, ++cluster.values, null));
    }

    private void commit(String... topics) {
        var transaction = new ModelLog.Transaction(++cluster.values);
        List.of(topics).forEach(topic -> log(topic).append(0, ++cluster.values, transaction));
        transaction.open = false;
    }

    private void cycle(int cuts) throws InterruptedException {
        for (int cut = 0; cut < cuts; cut++) {
            cluster.nowMillis += ModelCluster.INTERVAL_MILLIS;
            assertThat(writer.write()).isTrue();
            writer.audit();
            writer.sweep();
        }
    }

    private void passDays(int days) throws InterruptedException {
        for (int step = 0; step < 4 * days; step++) {
            cluster.nowMillis += DAY_MILLIS / 4;
            cycle(1);
            cluster.runTier();
        }
    }

    private List<ModelLog.Row> restored(StoredCut cut, String topic) {
        return cluster.restore(cut, cut.manifest().only(topic::equals).logs().get(0));
    }

    private List<ModelLog.Row> restored(String topic) {
        return restored(cluster.newest(), topic);
    }

    private long offset(String topic) {
        var offsets = requireNonNull(cluster.newest().manifest().groups().get("g"));
        return requireNonNull(offsets.get(log(topic).name.partition())).offset();
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>();
        CutCoverage.describe(cluster.newest(), (topic, note) -> notes.add(note));
        return notes;
    }

    private BackupHealth health() {
        BackupState state = requireNonNull(cluster.image().tiering()).backup();
        return new BackupHealth(state.withWriter(state.writer(), writer.defect().orElse(""), 0), cluster.nowMillis);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldContinueWithoutAnUnavailablePartition(boolean hasLeader) throws InterruptedException {
        append("scratch");
        commit("orders", "invoices");
        cycle(1);
        Instant complete = cluster.newest().manifest().began();
        append("scratch");
        (hasLeader ? cluster.unreadable : cluster.offline).add(log("scratch").name);
        commit("orders", "invoices");
        writer = cluster.writer();
        if (hasLeader) {
            assertThatThrownBy(writer::write).hasMessageStartingWith("partition scratch/0: ");
        }

        cycle(5);

        assertThat(restored("orders")).hasSize(2);
        assertThat(restored("invoices")).hasSize(2);
        assertThat(restored("scratch")).hasSize(1);
        assertThat(offset("orders")).isEqualTo(log("orders").end);
        assertThat(offset("scratch")).isEqualTo(ModelLog.BATCH_OFFSETS);
        assertThat(notes()).singleElement().asString().contains("scratch", complete.toString(), "[0]");
        assertThat(health().warning().orElseThrow()).contains("1 of 3 partitions", "partition scratch/0: ");
        assertThat(health().ageMillis()).isEqualTo(cluster.nowMillis - complete.toEpochMilli());
        assertThat(health().cutAgeMillis()).isZero();

        cluster.offline.clear();
        cluster.unreadable.clear();
        cycle(1);
        assertThat(restored("scratch")).hasSize(2);
        assertThat(health().warning()).isEmpty();
    }

    @Test
    void shouldKeepTransactionsWholeAndTheirSegmentsWhilePlainRecordsContinue() throws InterruptedException {
        commit("orders", "invoices");
        cluster.upload(log("orders"));
        commit("orders", "invoices");
        cycle(1);
        commit("orders", "invoices");
        cluster.offline.add(log("invoices").name);
        append("scratch");
        cluster.upload(log("orders"));
        cluster.expire(log("orders"), log("orders").end);
        writer = cluster.writer();

        passDays(3);

        assertThat(restored("orders")).hasSize(2);
        assertThat(restored("invoices")).hasSize(2);
        assertThat(restored("scratch")).hasSize(1);
        assertThat(offset("scratch")).isZero();
        assertThat(writer.defect().orElseThrow())
                .contains("2 of 3", "transactions", "Deletions in the bucket wait", "partition invoices/0: ");
    }

    @ParameterizedTest
    @CsvSource({"true,false", "true,true", "false,false", "false,true"})
    void shouldNotSplitTheFirstTransactionOfATopic(boolean knowsPlainTopics, boolean uploaded)
            throws InterruptedException {
        cluster.knowsPlainTopics = knowsPlainTopics;
        cycle(1);
        commit("orders", "invoices");
        append("scratch");
        cluster.offline.add(log("invoices").name);
        if (uploaded) {
            // The marker of the transaction.
            log("orders").append(0, 0, null);
            cluster.upload(log("orders"));
        }

        cycle(3);

        assertThat(restored("orders")).isEmpty();
        assertThat(restored("invoices")).isEmpty();
        assertThat(offset("scratch")).isZero();
        assertThat(restored("scratch")).hasSize(1);

        cluster.offline.clear();
        cycle(1);
        assertThat(restored("orders")).hasSize(1);
        assertThat(restored("invoices")).hasSize(1);
    }

    @Test
    void shouldHoldOnlyTransactionsAndOffsetsWithoutACoordinator() throws InterruptedException {
        commit("orders");
        cycle(1);
        commit("orders", "invoices");
        append("scratch");
        cluster.setCoordinatorLost(true);

        cycle(3);

        assertThat(restored("scratch")).hasSize(1);
        assertThat(restored("orders")).hasSize(1);
        assertThat(restored("invoices")).isEmpty();
        assertThat(offset("orders")).isEqualTo(ModelLog.BATCH_OFFSETS);
        assertThat(cluster.newest().manifest().queues()).containsOnlyKeys("jobs");
        assertThat(health().warning().orElseThrow()).contains("coordinator partition 0");

        cluster.setCoordinatorLost(false);
        cycle(1);
        assertThat(restored("invoices")).hasSize(1);
        assertThat(health().warning()).isEmpty();
    }

    @Test
    void shouldSkipTheOffsetsOfAHeldLogFromItsOwnTime() throws InterruptedException {
        cluster.offline.add(log("invoices").name);
        cycle(1);
        cluster.offline.add(log("scratch").name);

        passDays(1);

        StoredCut cut = cluster.newest();
        ToLongFunction<String> age = topic -> cut.coverage()
                .lostIn(log(topic).name, cut.manifest().began(), cluster.nowMillis)
                .ageMillis();
        assertThat(age.applyAsLong("orders")).isZero();
        assertThat(age.applyAsLong("scratch")).isBetween(DAY_MILLIS, 2 * DAY_MILLIS);
        assertThat(age.applyAsLong("invoices")).isEqualTo(30 * DAY_MILLIS);
    }

    @Test
    void shouldRetainTheCutBeforeASecondLossForItsOwnTime() throws InterruptedException {
        append("scratch");
        cycle(1);
        cluster.recover(log("scratch"), 1);
        append("orders", "orders");
        passDays(2);
        List<ModelLog.Row> rows = restored("orders");
        Instant good = cluster.newest().manifest().began();
        cluster.recover(log("orders"), 2);

        cycle(1);
        assertThat(notes()).hasSize(2);
        assertThat(health().warning().orElseThrow()).contains("--as-of " + good);

        passDays(2);
        assertThat(notes()).singleElement().asString().contains("orders", "--as-of " + good);
        CutId kept = StoredCuts.asOf(cluster.cuts.ids(), good).orElseThrow();
        assertThat(restored(cluster.cuts.read(kept), "orders")).isEqualTo(rows);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 7, 30})
    void shouldReleaseARetainedCutInTimeForAnErasure(int days) {
        Duration limit = Duration.ofDays(days);
        long rewriteAndCatalogsMillis = 3 * limit.toMillis() / 4;

        assertThat(CutSettings.of(0, limit).retainMillis())
                .isBetween(limit.toMillis() / 10, limit.toMillis() - rewriteAndCatalogsMillis);
    }

    @Test
    void shouldRemoveAnExcludedTopicFromTheBucketAndIgnoreItsOutage() throws InterruptedException {
        append("orders", "scratch");
        cycle(1);
        cluster.configure(log("scratch"), "backup.enable", "false");
        cluster.offline.add(log("scratch").name);

        passDays(3);

        assertThat(cluster.newest().manifest().topicNames()).containsOnly("orders", "invoices");
        assertThat(notes()).singleElement().asString().contains("scratch", "backup.enable=false");
        assertThat(writer.defect()).isEmpty();
        assertThat(cluster.bucket.keys(cluster.cuts.packPrefix()))
                .singleElement()
                .matches(key -> cluster.bucket.get(key).length == ModelLog.BATCH_BYTES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportAndReplaceALostObjectWithinTwoCuts(boolean block) throws InterruptedException {
        cluster = cluster(800, block ? 0 : 1 << 20);
        writer = cluster.writer();
        for (int batch = 0; batch < 40; batch++) {
            append("orders");
        }
        cycle(7);
        String prefix = block ? cluster.cuts.blocks().prefix() : cluster.cuts.packPrefix();
        cluster.bucket.delete(cluster.bucket.keys(prefix).get(2));

        cycle(2);
        assertThat(health().damaged()).isTrue();
        assertThat(health().warning().orElseThrow()).contains("cannot be restored");

        cycle(1);
        assertThat(restored("orders")).hasSize(40);
        assertThat(health().warning()).isEmpty();
    }

    @Test
    void shouldReportALostSegmentUntilItIsBack() throws InterruptedException {
        for (int segment = 0; segment < 3; segment++) {
            append("orders");
            cluster.upload(log("orders"));
        }
        cycle(2);
        String key = cluster.segmentKeys().get(1);
        byte[] content = requireNonNull(cluster.bucket.objects.remove(key));

        cycle(5);
        assertThat(health().warning().orElseThrow()).contains("cannot be restored", "partition orders/0: ");

        cluster.bucket.objects.put(key, content);
        cycle(2);
        assertThat(health().warning()).isEmpty();
    }

    @Test
    void shouldAuditManyBlocksWithFewRequestsForEachStep() throws InterruptedException {
        cluster = cluster(200, 0);
        writer = cluster.writer();
        for (int batch = 0; batch < 5_500; batch++) {
            append("orders");
        }
        cluster.cycle(writer);
        List<String> blocks = cluster.bucket.keys(cluster.cuts.blocks().prefix());
        assertThat(blocks).hasSizeGreaterThan(5_000);
        cluster.bucket.delete(blocks.get(blocks.size() - 1));

        for (int step = 0; step < 3; step++) {
            assertThat(writer.defect()).isEmpty();
            cluster.nowMillis += 2 * ModelCluster.INTERVAL_MILLIS;
            writer.write();
            cluster.bucket.counts.clear();
            writer.audit();
            assertThat(cluster.bucket.count("LIST") + cluster.bucket.count("GET"))
                    .isLessThanOrEqualTo(4);
        }

        assertThat(health().damaged()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRetainTheLastCutBeforeALossUntilItIsReleased(boolean rollback) throws InterruptedException {
        append("orders");
        cluster.upload(log("orders"));
        cycle(1);
        BackupHost.Commit older = cluster.commits.get(cluster.commits.size() - 1);
        append("orders", "orders");
        cycle(3);
        List<ModelLog.Row> rows = restored("orders");
        Instant good = cluster.newest().manifest().began();
        if (rollback) {
            cluster.store(older);
        } else {
            cluster.recover(log("orders"), 2);
        }
        cluster.expire(log("orders"), log("orders").end);
        writer = cluster.writer();

        passDays(2);

        CutId kept = StoredCuts.asOf(cluster.cuts.ids(), good).orElseThrow();
        assertThat(restored(cluster.cuts.read(kept), "orders")).isEqualTo(rows);
        assertThat(notes()).singleElement().asString().contains("orders", "--as-of " + good);
        assertThat(health().warning().orElseThrow()).contains("--as-of " + good);

        if (rollback) {
            cluster.enabledMillis = cluster.nowMillis;
            cycle(2);
        } else {
            passDays(2);
        }
        assertThat(health().warning()).isEmpty();
        assertThat(cluster.cuts.ids()).doesNotContain(kept);
    }
}
