package io.thalweg.compatibility.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A copy loop with librdkafka, which uses transaction version 1. It is skipped where it cannot run. */
@ReleaseOnly("runs an outside client for Python")
@ExtendWith(SharedCluster.class)
final class OtherClientsTransactionsIT {
    private static final String PYTHON = System.getProperty("programs.python", "/usr/bin/python3");

    private final Cluster cluster;

    OtherClientsTransactionsIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void shouldLetLibrdkafkaCopyExactlyOnce() {
        assumeTrue(Program.of(PYTHON, "-c", "import confluent_kafka").works(), "needs python3-confluent-kafka");

        check("librdkafka-exact", Program.of(PYTHON, "programs/python/copy_with_confluent_kafka.py"));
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
