package io.thalweg.compatibility.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.compatibility.rig.Cluster;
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

/** Copy loops with librdkafka and KafkaJS, which use transaction version 1. Each is skipped where it cannot run. */
@ReleaseOnly("runs outside clients for Python and Node.js")
@ExtendWith(SharedCluster.class)
final class OtherClientsTransactionsIT {
    private static final String PYTHON = System.getProperty("programs.python", "/usr/bin/python3");
    private static final String NODE = System.getProperty("programs.node", "node");

    private final Cluster cluster;

    OtherClientsTransactionsIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void shouldLetLibrdkafkaCopyExactlyOnce() {
        assumeTrue(Program.of(PYTHON, "-c", "import confluent_kafka").works(), "needs python3-confluent-kafka");

        check("librdkafka-exact", Program.of(PYTHON, "programs/python/copy_with_confluent_kafka.py"));
    }

    @Test
    void shouldLetKafkaJsCopyExactlyOnce() throws IOException {
        assumeTrue(Program.of("npm", "--version").works(), "needs npm");
        Path directory = Files.createDirectories(Scratch.path("kafkajs-copy"));
        for (String file : List.of("package.json", "package-lock.json", "kafkajs-copy.js")) {
            Files.copy(Path.of("programs/node", file), directory.resolve(file));
        }
        Program.of("npm", "ci", "--prefix", directory)
                .line("--ignore-scripts --no-audit --no-fund --prefer-offline")
                .run();

        check("kafkajs-exact", Program.of(NODE, directory.resolve("kafkajs-copy.js")));
    }

    private void check(String name, Program program) {
        try (var copy = new ExactCopy(cluster, name);
                Running running = program.with(cluster.bootstrap(), copy.source(), copy.target())
                        .start()) {
            copy.killEachBroker(running);

            copy.assertExact();
            assertThat(running.out()).contains("aborted");
        }
    }
}
