package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.Position;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Go;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Sarama, a Go client that compares each starting offset with the beginning and the end of the partition. */
@ReleaseOnly("runs an outside client for Go")
@ExtendWith(SharedCluster.class)
final class SaramaIT {
    private final Cluster cluster;
    private final String executable;

    SaramaIT(Cluster cluster) {
        this.cluster = cluster;
        this.executable = Go.build(Path.of("programs/go/with_sarama.go")).toString();
    }

    /** This release sends zstd in a Produce version that does not allow it. */
    @Test
    void shouldServeARoundTrip() {
        RoundTrip.check(cluster, "sarama", List.of("none", "gzip", "snappy", "lz4"), () -> Program.of(executable));
    }

    @Test
    void shouldReadFromOffsetZero() {
        NumberedTopic topic = new NumberedTopic(cluster, "sarama-zero", 1);
        topic.write(0);

        assertThat(run(topic.name(), "from-zero:3")).containsExactly("0=0@0", "1=0@1", "2=0@2");
    }

    /** If the beginning passes the committed offset, Sarama continues at the end and reports no error. */
    @Test
    void shouldSkipNothingInAGroupThatHadReadEverythingBeforeATrimAndARestart() {
        String topic = "sarama-trim";
        cluster.createTopic(topic, 1);
        List<String> before = write(topic, "before");
        assertThat(run(topic, "read:" + before.size())).isEqualTo(before);

        cluster.admin()
                .planTrim(topic, Position.latest())
                .thenCompose(cluster.admin()::applyTrim)
                .join();
        cluster.restartEach();
        List<String> after = write(topic, "after");

        assertThat(cluster.read(topic).stream().map(RoundTrip::line)).containsExactlyElementsOf(after);
        assertThat(run(topic, "resume:" + after.size())).isEqualTo(after);
    }

    private List<String> write(String topic, String label) {
        List<String> lines = RoundTrip.lines(label);
        cluster.write(lines.stream().map(line -> RoundTrip.record(topic, line)).toList());
        return lines;
    }

    private List<String> run(String topic, String step) {
        return Program.of(executable, cluster.bootstrap(), topic, step)
                .run()
                .lines()
                .toList();
    }
}
