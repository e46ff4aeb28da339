package io.thalweg.compatibility.transaction;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.nio.file.Path;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Flink's exactly-once sink, which commits from a new process with the producer id and epoch of a checkpoint. */
@ReleaseOnly("runs Flink, an outside program")
@ExtendWith(SharedCluster.class)
final class FlinkExactlyOnceIT {
    private static final int VALUES = 30;

    private final Cluster cluster;

    FlinkExactlyOnceIT(Cluster cluster) {
        this.cluster = cluster;
    }

    /** The checkpoint has the source's offsets, so the first values are lost unless their transaction is committed. */
    @ParameterizedTest
    @ValueSource(strings = {"INCREMENTING", "POOLING"})
    void shouldCommitTheTransactionOfACheckpointAndSurviveBrokerFailures(String naming) throws IOException {
        Path checkpoints = Scratch.path("checkpoints-" + naming);
        try (var copy = new ExactCopy(cluster, "flink-" + naming)) {
            copy.write(VALUES);
            String checkpoint = job(copy, naming, checkpoints).run().strip();
            assertThat(copy.missing()).isEqualTo(VALUES);

            try (Running restored =
                    job(copy, naming, checkpoints).with(checkpoint).start()) {
                copy.killEachBroker(restored);

                copy.assertExact();
            }
        }
    }

    /** Flink loads the job's operator by name, so the job cannot run from its source file. */
    private Program job(ExactCopy copy, String naming, Path checkpoints) throws IOException {
        String jars = Jars.classPath("flink", Jars.version("kafka-flink.version"))
                + File.pathSeparator
                + Jars.classPath("flink-connector", Jars.version("kafka-flink-connector.version"));
        Path classes = Scratch.path("flink-classes");
        if (!Files.exists(classes)) {
            Program.of(Path.of(System.getProperty("java.home"), "bin", "javac").toString())
                    .with("-proc:none", "-cp", jars, "-d", classes, "programs/flink/ExactlyOnceJob.java")
                    .run();
        }
        String temporary = "-Djava.io.tmpdir=" + Files.createDirectories(Scratch.path("flink-tmp"));
        return Program.java(classes + File.pathSeparator + jars, "ExactlyOnceJob", temporary)
                .with(cluster.bootstrap(), copy.source(), copy.target(), naming, checkpoints);
    }
}
