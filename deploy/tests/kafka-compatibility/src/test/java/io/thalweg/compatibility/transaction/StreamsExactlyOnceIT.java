package io.thalweg.compatibility.transaction;

import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Jars;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.Scratch;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka Streams with {@code exactly_once_v2}: a repartition topic, a state store and its changelog. */
@ReleaseOnly("runs Kafka Streams, an outside program")
@ExtendWith(SharedCluster.class)
final class StreamsExactlyOnceIT {
    private final Cluster cluster;

    StreamsExactlyOnceIT(Cluster cluster) {
        this.cluster = cluster;
    }

    /** The second instance has no local state, so it restores the counts from the changelog. */
    @Test
    void shouldCountExactlyWhileBrokersAndAnInstanceAreKilled() {
        try (var counts = new ExactCopy(cluster, "streams-exact")) {
            try (Running first = application(counts, "first")) {
                counts.killEachBroker(first);
                counts.write(3_000);
                first.await("the first of these counts", () -> counts.missing() < 3_000);
            }
            try (Running second = application(counts, "second")) {
                counts.copySome(second);
                counts.assertExact();
            }
        }
    }

    private Running application(ExactCopy counts, String instance) {
        return Program.java(
                        Jars.classPath("streams", Jars.version("kafka.version")),
                        "programs/streams/CountApplication.java")
                .with(cluster.bootstrap(), counts.source(), counts.target(), Scratch.path("counts-" + instance))
                .start();
    }
}
