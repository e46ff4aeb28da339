package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.record.BatchRecords;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.share.SavedState;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.QueueState;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Copies whose cut has a committed transaction behind one that commits later. */
@Timeout(400)
final class PromotionIT {
    private static final List<String> BOTH = List.of("debits", "credits");

    @Test
    void shouldEndBackupsAndStandbysWithWholeTransactions(@TempDir Path directory) {
        try (var source = new CopiedCluster(directory.resolve("source"));
                var target = new CopiedCluster(directory.resolve("target"))) {
            for (String topic : List.of("debits", "credits", "orders")) {
                source.run("topic create " + topic + " --partitions 1").ended(0);
            }
            backUp(source, target, directory.resolve("store"));
            target.run("cluster promote").ended(4, "NO_COMPLETE_CUT");
            source.client()
                    .schemas()
                    .register("other-value", SchemaCopyIT.avro("Other", "a"))
                    .join();
            mirror(source, target).ended(0);
            failOver(source, target);

            mirror(source, target).ended(4, "TARGET_PROMOTED");
            target.run("cluster promote --undo").ended(0);
            // The copy lacks a transaction below its end, so it cannot be continued.
            mirror(source, target).ended(4, "TOPIC_EXISTS");
            target.run("cluster promote --force").ended(0, "\"wholeTransactions\":false", "no mirror has completed");
        }
    }

    @Test
    void shouldNotAssumeThatTheSourceStoppedBeforeASingleRun(@TempDir Path directory) {
        try (var source = CopiedCluster.open(directory.resolve("source"), Map.of());
                var target = CopiedCluster.open(directory.resolve("target"), Map.of())) {
            source.run("topic create orders --partitions 1").ended(0);
            CommandRun.withInput("copied\n", source.command("produce orders")).ended(0);
            mirror(source, target).ended(0);

            target.run("cluster promote").ended(4, "SOURCE_END_UNKNOWN", "--reuse-offsets", "--skip-offsets");

            // The refusal has not locked out the mirror.
            mirror(source, target).ended(0);
            CommandRun.withInput("lost\n", source.command("produce orders")).ended(0);
            LogName original = source.log("orders", 0);
            long issued = source.client().copying().ends(original).logEnd();
            target.run("cluster promote --skip-offsets").ended(0, "\"offsets\":\"skipped\"");
            LogName copy = target.log("orders", 0);
            assertThat(target.client().copying().ends(copy).logEnd()).isGreaterThan(issued);
        }
    }

    private static void backUp(CopiedCluster source, CopiedCluster target, Path store) {
        try (var late = new OpenTransaction(source.client(), "late", BOTH, "a")) {
            new OpenTransaction(source.client(), "early", "debits", "b").commit();
            TransactionCommandsIT.waitsUntil(late::commit, source.command("backup create --without-access", store));
        }
        target.run("backup restore --prefix first-", store).ended(0);
        assertThat(values(target, "first-debits")).containsExactly("b");
        assertThat(values(target, "first-credits")).isEmpty();

        source.run("backup create --without-access", store).ended(0);
        target.run("backup restore --prefix second-", store).ended(0);
        BOTH.forEach(topic -> assertThat(target.records("second-" + topic, 0)).isEqualTo(source.records(topic, 0)));
    }

    private static void failOver(CopiedCluster source, CopiedCluster target) {
        CommandRun.withInput("1\n2\n3\n", source.command("produce orders")).ended(0);
        new OpenTransaction(source.client(), "early", BOTH, "c").commit();
        try (var late = new OpenTransaction(source.client(), "late", "credits", "d")) {
            new OpenTransaction(source.client(), "early", BOTH, "e").commit();
            source.commit("billing", "orders", 3);
            try (var mirror = new RunningMirror("--timeout 5m --from", source.name(), "--to", target.name())) {
                await().atMost(CopiedCluster.PATIENCE).until(() -> hasStaging(target));
                assertThat(values(target, "debits")).containsExactly("a", "b");
                // It keeps the second cut from completing.
                try (var blocking = new OpenTransaction(source.client(), "early", "orders", "f")) {
                    late.commit();
                    mirror.awaitNote("the first cut is complete");
                    await().atMost(CopiedCluster.PATIENCE)
                            .until(() -> values(target, "debits").contains("e"));
                    assertThat(values(target, "credits")).doesNotContain("d", "e");
                    assertThat(target.client().copying().groups())
                            .as("offsets wait for their output")
                            .doesNotContain("billing");
                    promote(target);
                    blocking.commit();
                    mirror.awaitNote("TARGET_PROMOTED");
                }
            }
        }
        assertThat(values(target, "debits")).containsExactly("a", "b", "c", "e");
        assertThat(values(target, "credits")).containsExactly("a", "c", "e", "new");
    }

    private static void promote(CopiedCluster target) {
        LogName jobs = target.log("first-debits", 0);
        target.client().admin().queues().create("workers", Map.of()).join();
        target.client().copying().holdQueue("workers", jobs);
        QueueState held = target.client().copying().exportQueue("workers", jobs);

        target.run("cluster promote").ended(0, "\"wholeTransactions\":true", "\"topics\":3");

        assertThat(target.committed("billing", "orders").offset()).isEqualTo(3);
        assertThat(hasStaging(target)).isFalse();
        assertThat(SavedState.decode(Base64.getDecoder().decode(held.encoded())).isHeld())
                .isTrue();
        String released = target.client().copying().exportQueue("workers", jobs).encoded();
        assertThat(SavedState.decode(Base64.getDecoder().decode(released)).isHeld())
                .isFalse();
        target.client()
                .schemas()
                .register("new-value", SchemaCopyIT.avro("New", "a"))
                .join();
        CommandRun.withInput("new\n", target.command("produce credits")).ended(0);
        target.commit("billing", "orders", 1);

        target.run("cluster promote").ended(0);
        assertThat(target.committed("billing", "orders").offset()).isEqualTo(1);
    }

    private static boolean hasStaging(CopiedCluster cluster) {
        return cluster.client().admin().listTopics(true).join().stream()
                .anyMatch(topic -> topic.name().contains(".staged."));
    }

    private static CommandRun mirror(CopiedCluster source, CopiedCluster target) {
        return CommandRun.of(CopiedCluster.arguments(
                "mirror --until-end --timeout 5m --from", source.name(), "--to", target.name()));
    }

    private static List<String> values(CopiedCluster cluster, String topic) {
        return cluster.client().copying().read(cluster.log(topic, 0), 0, -1).stream()
                .filter(batch -> !batch.control())
                .flatMap(batch -> BatchRecords.decode(RecordBatch.wrap(batch.bytes())).stream())
                .map(record -> UTF_8.decode(requireNonNull(record.value())).toString())
                .toList();
    }
}
