package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.Position;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Jars;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.Scratch;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Flink's Kafka source and its at-least-once sink, in a local cluster with two subtasks. */
@ReleaseOnly("runs Flink, an outside program")
@ExtendWith(SharedCluster.class)
final class FlinkIT {
    private final Cluster cluster;

    FlinkIT(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Partition 0 is trimmed in part, 1 completely, and 2 has never had a record. */
    @Test
    void shouldEndABoundedJobAfterExactlyTheRetainedRecords() throws IOException {
        NumberedTopic source = new NumberedTopic(cluster, "flink-bounded", 3);
        source.write(0);
        source.write(1);
        List<String> trimmed = source.values();
        cluster.admin()
                .planTrim(source.name(), Position.latest())
                .thenCompose(cluster.admin()::applyTrim)
                .join();
        source.write(0);
        cluster.createTopic("flink-bounded-copy", 1);

        job(source, "flink-bounded-copy", "bounded").run();

        assertThat(cluster.values("flink-bounded-copy"))
                .isNotEmpty()
                .containsExactlyElementsOf(source.values().stream()
                        .filter(value -> !trimmed.contains(value))
                        .toList());
    }

    @Test
    void shouldCopyEachRecordAtLeastOnceAndCommitWhileALeaderIsKilled() throws IOException {
        NumberedTopic source = new NumberedTopic(cluster, "flink", 2);
        cluster.createTopic("flink-copy", 3);
        try (Running job = job(source, "flink-copy", "unbounded").start()) {
            source.writeToAll();
            awaitCheckpoint(job, source);

            source.writeWhileLeaderIsKilled();
            cluster.heal();
            source.writeToAll();
            awaitCheckpoint(job, source);
        }

        assertThat(cluster.values("flink-copy")).hasSameElementsAs(source.values());
    }

    /** The source commits its offsets after a checkpoint, for which the sink has flushed. */
    private void awaitCheckpoint(Running job, NumberedTopic source) {
        Map<Integer, Long> ends = Map.of(0, source.end(0), 1, source.end(1));
        job.await("a commit of " + ends, () -> committed(source.name()).equals(ends));
    }

    private Map<Integer, Long> committed(String group) {
        return cluster.admin().describeGroup(group).join().committed().entrySet().stream()
                .collect(Collectors.toMap(
                        entry -> entry.getKey().partition(),
                        entry -> entry.getValue().offset()));
    }

    private Program job(NumberedTopic source, String target, String mode) throws IOException {
        String classPath = Jars.classPath("flink", Jars.version("kafka-flink.version"))
                + File.pathSeparator
                + Jars.classPath("flink-connector", Jars.version("kafka-flink-connector.version"));
        String temporary = "-Djava.io.tmpdir=" + Files.createDirectories(Scratch.path("flink-tmp"));
        return Program.java(classPath, "programs/flink/CopyJob.java", temporary)
                .with(cluster.bootstrap(), source.name(), target, mode);
    }
}
