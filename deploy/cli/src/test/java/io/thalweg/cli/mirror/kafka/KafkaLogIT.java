package io.thalweg.cli.mirror.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.Losses;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.local.EmbeddedBroker;
import io.thalweg.cli.mirror.kafka.KafkaCluster.Bounds;
import io.thalweg.cli.mirror.kafka.KafkaReader.Chunk;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Gives a {@link KafkaLog} what Kafka's consumer returns for transactions, compaction and truncation, and reads the
 * copy from a real broker with that consumer.
 */
final class KafkaLogIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Map<String, String> COMPACTED = Map.of("cleanup.policy", "compact");

    private static EmbeddedBroker broker;
    private static ThalwegClient client;
    private static String kafkaPort;

    private String topic = "t-" + UUID.randomUUID();
    private final List<String> losses = new ArrayList<>();
    private Map<String, String> config = Map.of();
    private String codec = "gzip";
    private long now = System.currentTimeMillis();
    private long countInKafka;

    @BeforeAll
    static void start(@TempDir Path directory) {
        kafkaPort = "127.0.0.1:" + FreePorts.find(1).get(0);
        broker = new EmbeddedBroker(directory, false, Map.of("listener.kafka.bind", kafkaPort));
        client = ThalwegClient.builder()
                .bootstrap(broker.bootstrap())
                .requestTimeout(PATIENCE)
                .connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void shouldKeepOffsetsAndTheEndAfterMarkersAndAbortedBatches(String name) {
        codec = name;
        KafkaLog log = located(0, 20);
        log.write(chunk(3));
        assertCopy(3);
        log.write(chunk(9, 3, 4, 6, 7));
        assertCopy(9, 3, 4, 6, 7);

        KafkaLog resumed = located(0, 20);
        assertThat(resumed.write(chunk(15, 7))).isZero();
        assertCopy(15, 3, 4, 6, 7);
        assertThat(resumed.write(chunk(20, 19))).isOne();
        assertCopy(20, 3, 4, 6, 7, 19);
        assertThat(resumed.remaining(20)).isZero();
    }

    @Test
    void shouldKeepTheEndAfterMarkersWhenTheCopyIsRestoredOrMirrored() {
        KafkaLog log = located(0, 9);
        log.write(chunk(6, 3, 4));
        log.write(chunk(9));
        LogName original = copy();
        List<StoredBatch> stored = client.copying().read(original, 0, -1);

        topic += "-restored";
        client.admin().createTopic(new NewTopic(topic, 1, 1, config)).join();
        new TargetLog(
                        client.copying(),
                        copy(),
                        original.topicId(),
                        Checkpoint.first("source"),
                        false,
                        new TransferSizes(() -> 0))
                .write(stored);

        assertCopy(9, 3, 4);
    }

    @Test
    void shouldKeepTheHolesOfACompactedTopic() {
        config = COMPACTED;
        located(0, 5_000_000).write(chunk(5_000_000, 2, 9, 10, 70, 3_000_000));
        // Compaction has removed the last copied record.
        located(0, 5_000_002).write(chunk(5_000_002, 5_000_001));
        assertCopy(5_000_002, 2, 9, 10, 70, 3_000_000, 5_000_001);
    }

    @Test
    void shouldStartAndEndAnEmptiedPartitionWhereKafkaDoes() {
        located(3_000_000, 3_000_000);
        assertCopy(3_000_000);
        assertThat(client.copying().ends(copy()).logStart()).isEqualTo(3_000_000);
    }

    @Test
    void shouldKeepLogAppendTimes() {
        List<ConsumerRecord<byte[], byte[]>> records = List.of(
                record(0, TimestampType.CREATE_TIME, new byte[0]),
                record(1, TimestampType.LOG_APPEND_TIME, new byte[0]),
                record(2, TimestampType.LOG_APPEND_TIME, new byte[0]),
                record(3, TimestampType.CREATE_TIME, new byte[0]));
        located(0, 4).write(new Chunk(records, 4));
        assertThat(read(4)).isEqualTo(texts(records));
    }

    @Test
    void shouldWriteNothingTwiceAfterAnotherAttemptWithOtherBatchBoundaries() {
        config = COMPACTED;
        KafkaLog first = located(0, 12);
        KafkaLog second = located(0, 12);
        first.write(chunk(4, 0, 1));
        second.write(chunk(8, 0, 1, 5, 7));
        first.write(chunk(12, 5, 7, 8, 10));
        assertCopy(12, 0, 1, 5, 7, 8, 10);
    }

    @Test
    void shouldStopWhenKafkaWasTruncated() {
        located(0, 6).write(chunk(6, 0, 1, 2, 3));
        var other = new Chunk(List.of(record(3, TimestampType.CREATE_TIME, new byte[] {1})), 4);

        assertFails("HISTORY_CHANGED", () -> located(0, 5));
        assertFails("HISTORY_CHANGED", () -> located(0, 9).write(other));
        assertFails("HISTORY_CHANGED", () -> located(0, 9).write(chunk(9, 7, 8)));
        assertFails("OFFSET_TAKEN", () -> located(0, 9).write(chunk(9, 3, 5, 8)));
        KafkaLog told = located(0, 9);
        told.truncated(2);
        assertFails("HISTORY_CHANGED", () -> told.locate(new Bounds(0, 9, 9)));
        assertCopy(6, 0, 1, 2, 3);
    }

    @Test
    void shouldReportARecordThatFitsNoBatchAndCompressOneThatDoes() {
        codec = "none";
        byte[] noise = new byte[16_000_000];
        new Random(1).nextBytes(noise);
        List<ConsumerRecord<byte[], byte[]>> records = List.of(
                record(0, TimestampType.CREATE_TIME, new byte[16 << 20]),
                record(1, TimestampType.CREATE_TIME, noise),
                record(2, TimestampType.CREATE_TIME, Arrays.copyOf(noise, noise.length - 200)));

        assertThat(located(0, 3).write(new Chunk(records, 3))).isEqualTo(2);

        assertThat(losses).containsExactly("too large 1");
        assertThat(read(3)).isEqualTo(texts(List.of(records.get(0), records.get(2))));
    }

    @Test
    void shouldSuspectMissedTombstonesOnlyIfLateAndKafkaHasRemovedCopiedRecords() {
        config = COMPACTED;
        KafkaLog log = located(0, 100);
        log.write(chunk(2, 0, 1));
        log.write(chunk(5, 4));
        now += Duration.ofDays(2).toMillis();
        log.write(chunk(6, 5));
        countInKafka = 4;
        log.write(chunk(9, 8));
        now += Duration.ofDays(2).toMillis();
        log.mark(9, now);
        log.write(chunk(12, 11));
        assertThat(losses).isEmpty();

        now += Duration.ofDays(2).toMillis();
        log.write(chunk(15, 14));
        assertThat(losses).containsExactly("tombstones");
    }

    /** A mirror that starts with its oldest checkpoint. */
    private KafkaLog located(long start, long end) {
        if (client.copying().topics().stream().noneMatch(each -> each.name().equals(topic))) {
            client.admin().createTopic(new NewTopic(topic, 1, 1, config)).join();
        }
        var source = new TopicShape(topic, new UUID(1, 2), 1, 1, config);
        var target = new TargetLog(
                client.copying(), copy(), source.id(), Checkpoint.first("source"), false, new TransferSizes(() -> 0));
        var rules = new KafkaLog.Rules(new Recorded(), codec, (log, from, to) -> countInKafka, () -> now);
        var log = new KafkaLog(source, 0, target, rules);
        log.locate(new Bounds(start, end, end));
        return log;
    }

    private LogName copy() {
        return new LogName(
                new TopicPartition(topic, 0),
                client.admin().describeTopic(topic).join().topicId());
    }

    private Chunk chunk(long next, long... offsets) {
        return new Chunk(
                LongStream.of(offsets)
                        .mapToObj(offset -> record(offset, TimestampType.CREATE_TIME, ("v" + offset).getBytes(UTF_8)))
                        .toList(),
                next);
    }

    private ConsumerRecord<byte[], byte[]> record(long offset, TimestampType type, byte[] value) {
        var headers = new RecordHeaders().add("null", null).add("empty", new byte[0]);
        byte[] key = ("k" + offset).getBytes(UTF_8);
        long timestamp = 10_000_000 - offset;
        return new ConsumerRecord<>(topic, 0, offset, timestamp, type, 0, 0, key, value, headers, Optional.empty());
    }

    private void assertCopy(long end, long... offsets) {
        assertThat(read(end)).isEqualTo(texts(chunk(end, offsets).records()));
    }

    /** Also checks that the Kafka port reports this end, and that a consumer's position reaches it. */
    private List<String> read(long end) {
        var partition = KafkaReader.kafkaPartition(new TopicPartition(topic, 0));
        var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", kafkaPort, "auto.offset.reset", "none", "fetch.max.wait.ms", "10"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        try {
            assertThat(requireNonNull(consumer.endOffsets(List.of(partition)).get(partition)))
                    .isEqualTo(end);
            consumer.assign(List.of(partition));
            consumer.seek(partition, client.copying().ends(copy()).logStart());
            List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
            Awaitility.await()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(PATIENCE)
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(20)).forEach(records::add);
                        return consumer.position(partition) == end;
                    });
            return texts(records);
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private static List<String> texts(List<ConsumerRecord<byte[], byte[]>> records) {
        return records.stream()
                .map(record -> record.offset() + " " + record.timestampType() + " " + record.timestamp() + " "
                        + Arrays.toString(record.key()) + " " + Arrays.hashCode(record.value()) + " "
                        + Arrays.toString(record.headers().toArray()))
                .toList();
    }

    private static void assertFails(String reason, ThrowingCallable work) {
        assertThatThrownBy(work)
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        failure -> assertThat(failure.reason()).isEqualTo(reason));
    }

    private final class Recorded implements Losses {
        @Override
        public void lost(LogName log, long from, long to) {
            losses.add("lost " + from + " " + to);
        }

        @Override
        public void missedTombstones(LogName log, Instant synced) {
            losses.add("tombstones");
        }

        @Override
        public void tooLarge(LogName log, long offset) {
            losses.add("too large " + offset);
        }
    }
}
