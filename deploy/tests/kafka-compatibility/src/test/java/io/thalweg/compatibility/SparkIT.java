package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Jars;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.Scratch;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Spark Structured Streaming with its default {@code failOnDataLoss=true}, which ends a query at a missing offset. */
@ReleaseOnly("runs Spark, an outside program")
@ExtendWith(SharedCluster.class)
final class SparkIT {
    private static final String TARGET = "spark-copy";

    private final Cluster cluster;

    SparkIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void shouldCopyEachRecordOnceFromANewTopicAnAddedPartitionAndANewLeader() throws IOException {
        NumberedTopic source = new NumberedTopic(cluster, "spark", 2);
        cluster.createTopic(TARGET, 3);
        Path checkpoints = Scratch.path("spark-checkpoints");
        try (Running query = query(source, checkpoints)) {
            query.await("a first, empty batch", () -> Files.exists(checkpoints.resolve("commits/0")));

            source.writeToAll();
            awaitExactCopy(query, source, "a new topic");

            source.addPartition();
            source.writeToAll();
            awaitExactCopy(query, source, "an added partition");

            source.writeWhileLeaderIsKilled();
            awaitExactCopy(query, source, "a killed leader");

            cluster.heal();
            source.writeToAll();
            awaitExactCopy(query, source, "a restarted broker");
        }
    }

    /** The query prefixes each value with the partition and offset that it saw, which must be those in the value. */
    private void awaitExactCopy(Running query, NumberedTopic source, String stage) {
        List<String> expected =
                source.values().stream().map(value -> value + "=" + value).toList();
        query.await("the records of " + stage, () -> cluster.values(TARGET).size() >= expected.size());
        assertThat(cluster.values(TARGET)).as(stage).containsExactlyInAnyOrderElementsOf(expected);
    }

    private Running query(NumberedTopic source, Path checkpoints) throws IOException {
        return Program.java(
                        Jars.classPath("spark", Jars.version("kafka-spark.version")),
                        "programs/spark/CopyQuery.java",
                        "-Xmx1g",
                        "@programs/spark/jvm.options",
                        "-Djava.io.tmpdir=" + Files.createDirectories(Scratch.path("spark-tmp")),
                        "-Dspark.master=local[2]",
                        "-Dspark.driver.host=127.0.0.1",
                        "-Dspark.ui.enabled=false",
                        "-Dspark.log.level=WARN",
                        "-Dspark.sql.warehouse.dir=" + Scratch.path("spark-warehouse"))
                .with(cluster.bootstrap(), source.name(), TARGET, checkpoints)
                .start();
    }
}
