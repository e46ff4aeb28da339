package io.thalweg.compatibility.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Jars;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Spring Kafka's transactional listener, which sometimes fails after it has sent its output. */
@ReleaseOnly("runs Spring Kafka, an outside program")
@ExtendWith(SharedCluster.class)
final class SpringTransactionsIT {
    private final Cluster cluster;

    SpringTransactionsIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void shouldCopyExactlyOnceWhileEachBrokerIsKilled() {
        String classPath = Jars.classPath("spring", Jars.version("spring-boot4.version"));
        try (var copy = new ExactCopy(cluster, "spring-exact");
                Running application = Program.java(classPath, "programs/spring/CopyApplication.java")
                        .with("--spring.kafka.bootstrap-servers=" + cluster.bootstrap())
                        .with("--source=" + copy.source(), "--target=" + copy.target())
                        .line("--spring.kafka.producer.transaction-id-prefix=spring-exact-")
                        .line("--spring.kafka.consumer.isolation-level=read-committed")
                        .line("--spring.kafka.consumer.auto-offset-reset=earliest --logging.level.root=warn")
                        .start()) {
            copy.killEachBroker(application);

            copy.assertExact();
            assertThat(application.out()).contains("Transaction rolled back");
        }
    }
}
