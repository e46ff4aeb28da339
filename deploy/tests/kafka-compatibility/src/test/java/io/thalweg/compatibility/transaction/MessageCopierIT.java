package io.thalweg.compatibility.transaction;

import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Jars;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code TransactionalMessageCopier}, the program of Kafka's own system tests, with random aborts. */
@ReleaseOnly("runs one of Kafka's tools through three broker failures")
@ExtendWith(SharedCluster.class)
final class MessageCopierIT {
    private static final int VALUES = 300;

    private final Cluster cluster;

    MessageCopierIT(Cluster cluster) {
        this.cluster = cluster;
    }

    /** The copier ends when it has copied the records that it first finds, so it is started once for each broker. */
    @Test
    void shouldCopyExactlyOnceWhileEachBrokerIsKilled() {
        try (var copy = new ExactCopy(cluster, "copier")) {
            for (int broker = 1; broker <= ExactCopy.BROKERS; broker++) {
                copy.write(VALUES);
                try (Running copier = copier(copy)) {
                    copier.await("a first commit", () -> copy.missing() < VALUES);
                    cluster.kill(broker);
                    copier.awaitSuccess();
                }
                cluster.heal();
            }
            copy.assertExact();
        }
    }

    private Running copier(ExactCopy copy) {
        return Program.java(
                        Jars.classPath("tools", Jars.version("kafka.version")),
                        "org.apache.kafka.tools.TransactionalMessageCopier")
                .with(
                        "--broker-list",
                        cluster.bootstrap(),
                        "--input-topic",
                        copy.source(),
                        "--output-topic",
                        copy.target())
                .line("--input-partition 0 --consumer-group copier --transactional-id copier --transaction-size 5")
                .line("--enable-random-aborts --group-mode --use-group-metadata")
                .start();
    }
}
