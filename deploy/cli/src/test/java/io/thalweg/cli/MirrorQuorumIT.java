package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.Slow;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A running mirror whose source loses its metadata quorum. */
@Slow
@Timeout(400)
final class MirrorQuorumIT {

    /** A time in milliseconds, whose first five bytes read as schema id 107,288. */
    private static final byte[] TIME =
            ByteBuffer.allocate(Long.BYTES).putLong(1_800_000_000_000L).array();

    @Test
    void shouldKeepCopyingDataThatResemblesASchemaId(@TempDir Path directory) {
        try (var source = new CopiedCluster(directory.resolve("source"), 3);
                var target = new CopiedCluster(directory.resolve("target"));
                var producer =
                        source.client().producer(Serdes.bytes(), Serdes.bytes()).build()) {
            source.run("topic create times --partitions 18 --replicas 1").ended(0);
            int leader = source.client()
                    .admin()
                    .describeTopic("times")
                    .join()
                    .partitions()
                    .get(0)
                    .leader();
            int other = leader % 3 + 1;
            producer.send(ProducerRecord.of("times", TIME, TIME).toPartition(0)).join();
            try (var mirror = new RunningMirror("--timeout 15s --from", source.name(), "--to", target.name())) {
                awaitRecords(mirror, target, 1);
                source.local("kill " + other);
                source.local("kill " + (other % 3 + 1));
                for (int count = 2; count <= 40; count++) {
                    producer.send(ProducerRecord.of("times", TIME, TIME).toPartition(0))
                            .join();
                    awaitRecords(mirror, target, count);
                }
                mirror.awaitNote("cannot confirm its schemas");

                source.local("start " + other);
                mirror.awaitNote("confirms its schemas again");
                SchemaVersion version = source.client()
                        .schemas()
                        .register("times-value", SchemaCopyIT.avro("Time", "a"))
                        .join();
                byte[] value = ByteBuffer.allocate(6).putInt(1, version.id()).array();
                producer.send(ProducerRecord.of("times", TIME, value).toPartition(0))
                        .join();
                awaitRecords(mirror, target, 41);
                assertThat(target.client()
                                .schemas()
                                .get("times-value", 1)
                                .join()
                                .id())
                        .isEqualTo(version.id());
            }
        }
    }

    private static void awaitRecords(RunningMirror mirror, CopiedCluster target, int count) {
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(target.records("times", 0))
                        .as("%s", mirror.notes())
                        .hasSize(count));
    }
}
