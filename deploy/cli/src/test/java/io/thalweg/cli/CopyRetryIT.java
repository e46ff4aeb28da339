package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TargetQueues;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.copy.Copying;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.Slow;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy whose calls are not retried by the client. */
@Slow
final class CopyRetryIT {

    private static final TopicPartition FIRST = new TopicPartition("jobs", 0);
    private static final TopicPartition SECOND = new TopicPartition("jobs", 1);
    private static final int RECORDS = 8;
    private static final int RECORD_BYTES = 20_000;
    private static final int BASE_OFFSET_POSITION = 8;

    private static CopiedCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = CopiedCluster.open(directory, Map.of());
        cluster.run("topic create jobs --partitions 2").ended(0);
        var value = new byte[RECORD_BYTES];
        new Random(1).nextBytes(value);
        try (var producer =
                cluster.client().producer(Serdes.bytes(), Serdes.bytes()).build()) {
            for (int index = 0; index < 2 * RECORDS; index++) {
                producer.send(ProducerRecord.of("jobs", new byte[1], value).toPartition(index % 2))
                        .join();
            }
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldStillWaitForAQuota() {
        cluster.run("topic create copy --partitions 1").ended(0);
        cluster.run("quota set --client-id copier --produce 100KB").ended(0);
        LogName source = cluster.log("jobs", 0);
        List<StoredBatch> batches = cluster.client().copying().read(source, 0, -1);
        try (var client = cluster.builder().clientId("copier").connect()) {
            var copy = new TargetLog(
                    client.copying().withoutRetries(),
                    cluster.log("copy", 0),
                    source.topicId(),
                    Checkpoint.first("source"),
                    true,
                    new TransferSizes(() -> 0));

            batches.forEach(batch -> copy.write(List.of(batch)));
        }

        assertThat(cluster.records("copy", 0)).hasSize(RECORDS);
    }

    @Test
    void shouldResumeFromAStaleCheckpointAfterAllCopiedBatchesAreDeleted() {
        cluster.run("topic create emptied --partitions 1").ended(0);
        LogName source = cluster.log("jobs", 0);
        StoredLogs logs = cluster.client().copying();
        List<StoredBatch> batches = logs.read(source, 0, -1);
        Supplier<TargetLog> start = () -> new TargetLog(
                logs,
                cluster.log("emptied", 0),
                source.topicId(),
                Checkpoint.first("source"),
                true,
                new TransferSizes(() -> 0));
        start.get().write(batches.subList(0, batches.size() - 1));
        cluster.run("topic trim emptied --before latest --yes").ended(0);

        start.get().write(batches);

        assertThat(cluster.records("emptied", 0)).hasSize(1);
    }

    @Test
    void shouldFollowTheResetOfAQueueAfterAnImportThatFailedHalfway() {
        var readsToFailure = new AtomicInteger();
        var failing = (StoredLogs) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StoredLogs.class}, (proxy, method, arguments) -> {
                    if (readsToFailure.decrementAndGet() == 0) {
                        throw ThalwegException.of(ErrorReason.NOT_LEADER, "the leader is changing");
                    }
                    return method.invoke(cluster.client().copying(), arguments);
                });
        Map<TopicPartition, TargetLog> logs = new HashMap<>();
        for (TopicPartition partition : List.of(FIRST, SECOND)) {
            LogName name = cluster.log("jobs", partition.partition());
            long end = cluster.client().copying().ends(name).highWatermark();
            // A shifted log is read for each offset that is translated.
            var shifted = new Checkpoint("source", end, end, end, 0, 0, 0);
            logs.put(
                    partition, new TargetLog(failing, name, name.topicId(), shifted, true, new TransferSizes(() -> 0)));
        }
        var queues = new TargetQueues(cluster.client(), logs, true, new CopyReport(note -> {}, true));
        queues.place(workersAt(2));

        readsToFailure.set(4);
        assertThatThrownBy(() -> queues.place(workersAt(6))).isInstanceOf(RetriableException.class);
        assertThat(startOffsets().values()).containsExactlyInAnyOrder(2L, 6L);
        queues.place(workersAt(6));
        queues.place(workersAt(3));

        assertThat(startOffsets()).isEqualTo(Map.of(FIRST, 3L, SECOND, 3L));
    }

    @Test
    void shouldMoveMegabytesOfSmallBatchesInEachCall() {
        cluster.run("topic create small --partitions 1").ended(0);
        cluster.run("topic create bulk --partitions 1").ended(0);
        try (var producer =
                cluster.client().producer(Serdes.bytes(), Serdes.bytes()).build()) {
            producer.sendAndWait(ProducerRecord.of("small", new byte[1], new byte[1_000]));
        }
        Copying logs = cluster.client().copying();
        LogName source = cluster.log("small", 0);
        StoredBatch first = logs.read(source, 0, -1).get(0);
        int count = 7_000;
        var bytes = ByteBuffer.allocate(count * first.length());
        for (int index = 0; index < count; index++) {
            bytes.put(first.bytes()).putLong(index * first.length() + BASE_OFFSET_POSITION, index);
        }
        List<String> calls = new ArrayList<>();
        var counted = (StoredLogs) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StoredLogs.class}, (proxy, method, arguments) -> {
                    calls.add(method.getName());
                    return method.invoke(logs, arguments);
                });
        LogName target = cluster.log("bulk", 0);

        new TargetLog(counted, target, source.topicId(), Checkpoint.first("source"), true, new TransferSizes(() -> 0))
                .write(logs.split(source, bytes.array()));

        assertThat(calls).containsExactly("append", "append");
        assertThat(logs.read(target, 0, -1, 8 << 20).stream()
                        .map(StoredBatch::sourceOffset)
                        .toList())
                .isEqualTo(LongStream.range(0, count).boxed().toList());
    }

    private static Map<String, QueueCopy> workersAt(long offset) {
        return Map.of("workers", new QueueCopy(Map.of(), Map.of(FIRST, offset, SECOND, offset), Map.of()));
    }

    private static Map<TopicPartition, Long> startOffsets() {
        return cluster.client()
                .admin()
                .queues()
                .describeStored("workers")
                .join()
                .startOffsets();
    }
}
