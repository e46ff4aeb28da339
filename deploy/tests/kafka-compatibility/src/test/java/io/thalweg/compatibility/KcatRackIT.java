package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.harness.ReleaseOnly;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** librdkafka reads from the follower in its rack. */
@ReleaseOnly("starts a cluster of its own")
final class KcatRackIT {
    private static final String TOPIC = "near";

    /** An error alone would leave librdkafka 2.0 with the follower for five minutes. */
    @Test
    void shouldReadFromTheFollowerAndReturnToTheLeaderWhenThatReplicaIsRemoved() {
        assumeTrue(Program.of("kcat", "-V").works(), "needs kcat");
        try (Cluster cluster = Cluster.withRacks()) {
            cluster.createTopic(TOPIC, 1);
            int leader = cluster.admin()
                    .describeTopic(TOPIC)
                    .join()
                    .partitions()
                    .get(0)
                    .leader();
            int follower = leader % 3 + 1;
            try (Running kcat = Program.of("kcat", "-b", cluster.bootstrap())
                    .line("-C -u -o beginning -d topic,fetch -t " + TOPIC + " -X client.rack=rack-" + follower)
                    .start()) {
                kcat.await("the redirect", () -> kcat.err().contains("preferred replica updated"));
                write(cluster, "first");
                kcat.await("the first record", () -> kcat.out().contains("first"));
                assertThat(kcat.err()).containsPattern("/" + follower + ": Enqueue 1 message");

                List<Integer> others = Stream.of(leader, follower % 3 + 1).toList();
                cluster.admin().reassign(new TopicPartition(TOPIC, 0), others).join();
                kcat.await(
                        "the reassignment",
                        () -> cluster.admin().listReassignments().join().isEmpty());
                write(cluster, "second");

                kcat.await("the second record", () -> kcat.out().contains("second"));
                assertThat(kcat.out().lines()).containsExactly("first", "second");
            }
        }
    }

    private static void write(Cluster cluster, String value) {
        cluster.write(List.of(ProducerRecord.of(TOPIC, "key", value)));
    }
}
