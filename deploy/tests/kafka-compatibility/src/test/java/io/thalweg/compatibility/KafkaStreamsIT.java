package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Jars;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.Scratch;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import java.io.File;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka's own smoke test of Streams, at least once: tables, a count and two joins, checked by its driver. */
@ReleaseOnly("runs Kafka Streams, an outside program")
@ExtendWith(SharedCluster.class)
final class KafkaStreamsIT {
    private static final Pattern RESTORED = Pattern.compile("Finished restoring changelog .* total number of [1-9]");

    private final Cluster cluster;

    KafkaStreamsIT(Cluster cluster) {
        this.cluster = cluster;
    }

    /** The second instance comes late, so it must restore its share of the state from the changelogs. */
    @Test
    void shouldPassTheRelationalSmokeTest() {
        Stream.of("in-article", "in-comment", "out-augmented-article", "out-augmented-comment")
                .forEach(topic -> cluster.createTopic(topic, 2));
        try (Running first = application("first")) {
            first.await("its start", () -> first.err().contains("Streams has started"));
            try (Running driver = driver()) {
                first.await(
                        "a result", () -> !cluster.read("out-augmented-comment").isEmpty());
                try (Running second = application("second")) {
                    second.await(
                            "restored state",
                            () -> RESTORED.matcher(second.err()).find());

                    driver.awaitSuccess();
                    assertThat(driver.err()).contains("Smoke test complete: passed");
                }
            }
        }
    }

    private Running application(String name) {
        return withStreams("programs/streams/SmokeApplication.java")
                .with(cluster.bootstrap(), Scratch.path("streams-" + name))
                .start();
    }

    private Running driver() {
        return withStreams("org.apache.kafka.streams.tests.RelationalSmokeTest")
                .with("driver", cluster.bootstrap())
                .start();
    }

    /** The test jar of Streams 4 lacks the smoke test's superclass; it comes from that of Streams 3. */
    private static Program withStreams(String main) {
        String old = Jars.version("kafka-old-streams.version");
        String classPath = Jars.classPath("streams", Jars.version("kafka.version"))
                + File.pathSeparator
                + Jars.folder("streams", old).resolve("kafka-streams-" + old + "-test.jar");
        return Program.java(classPath, main, "-Dorg.slf4j.simpleLogger.log.org.apache.kafka.streams=info");
    }
}
