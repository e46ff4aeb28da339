package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.SharedCluster;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** kcat, and so librdkafka. Skipped where it is not installed. */
@ExtendWith(SharedCluster.class)
final class KcatIT {
    private static final String FORMAT = "%k %s %h\\n";

    private final Cluster cluster;

    KcatIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @BeforeAll
    static void needsKcat() {
        assumeTrue(Program.of("kcat", "-V").works(), "needs kcat");
    }

    @Test
    void shouldListBrokersAndPartitions() {
        cluster.createTopic("kcat-list", 2);

        assertThat(kcat("-L -t kcat-list").run())
                .contains("3 brokers:", "topic \"kcat-list\" with 2 partitions:")
                .contains(cluster.bootstrap().split(","));
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void shouldWriteWithTheCodecAndReadToTheEnd(String codec) {
        String topic = "kcat-" + codec;
        cluster.createTopic(topic, 2);
        List<String> lines = RoundTrip.lines(codec);

        try (Running producer =
                producer(topic, codec).line("-X enable.idempotence=true -d msg").start()) {
            producer.awaitSuccess();
            // It falls back to no compression, in silence, if it misses a version in the broker's list.
            assertThat(producer.err())
                    .containsPattern(
                            "Produce MessageSet .* " + (codec.equals("none") ? "uncompressed" : codec) + "\\)");
        }

        RoundTrip.sameInOrderOfEachKey(read("-C -t " + topic), lines);
        RoundTrip.sameInOrderOfEachKey(
                cluster.read(topic).stream().map(RoundTrip::line).toList(), lines);
    }

    @Test
    void shouldReadNativeRecordsInAGroupThatGoesOn() {
        cluster.createTopic("kcat-group", 3);
        String member = "-G kcat-group -X auto.offset.reset=earliest kcat-group";
        cluster.write(RoundTrip.lines("native").stream()
                .map(line -> RoundTrip.record("kcat-group", line))
                .toList());
        RoundTrip.sameInOrderOfEachKey(read(member), RoundTrip.lines("native"));

        producer("kcat-group", "none").run();

        RoundTrip.sameInOrderOfEachKey(read(member), RoundTrip.lines("none"));
    }

    @Test
    void shouldReadTheLastRecordsAndFromATime() {
        cluster.createTopic("kcat-seek", 1);
        List<String> lines = RoundTrip.lines("native");
        Instant first = Instant.now().minusSeconds(1_000);
        cluster.write(IntStream.range(0, lines.size())
                .mapToObj(
                        index -> RoundTrip.record("kcat-seek", lines.get(index)).createdAt(first.plusSeconds(index)))
                .toList());

        assertThat(read("-C -t kcat-seek -o -3")).isEqualTo(lines.subList(97, 100));
        assertThat(read("-C -t kcat-seek -o s@" + first.plusSeconds(90).toEpochMilli()))
                .isEqualTo(lines.subList(90, 100));
    }

    private Program producer(String topic, String codec) {
        return kcat("-P -K: -t " + topic + " -X compression.codec=" + codec + " -H codec=" + codec)
                .reading(RoundTrip.lines(codec).stream()
                        .map(line -> line.split(" "))
                        .map(words -> words[0] + ":" + words[1])
                        .toList());
    }

    private List<String> read(String arguments) {
        return kcat("-e -X fetch.wait.max.ms=50 -X check.crcs=true -f")
                .with(FORMAT)
                .line(arguments)
                .run()
                .lines()
                .toList();
    }

    private Program kcat(String arguments) {
        return Program.of("kcat", "-b", cluster.bootstrap(), "-m", Running.LIMIT.toSeconds())
                .line(arguments);
    }
}
