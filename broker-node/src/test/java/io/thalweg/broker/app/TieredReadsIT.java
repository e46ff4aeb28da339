package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.thalweg.broker.app.kafka.KafkaCluster;
import io.thalweg.broker.bucket.Buckets;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.harness.Slow;
import io.thalweg.metadata.codec.TierSourceCodec;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierSource;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.proto.v1.AckOutcome;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.AttachTopicRequest;
import io.thalweg.proto.v1.EnableTieringRequest;
import io.thalweg.proto.v1.FetchCommand;
import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.proto.v1.FetchRequest;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.ListOffsetsRequest;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads of both protocols from a directory that stands for the bucket. Each test has its own topic, so its cache is
 * cold. Record n has the value and the time of its number; the second of three transactions is aborted.
 */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TieredReadsIT {
    private static final Map<String, String> PROPERTIES =
            Map.of("thalweg.tier.segment.bytes", "16384", "thalweg.tier.pass.millis", "50");
    private static final int RECORDS = 90;
    private static final long TIME = 1_700_000_000_000L;
    private static final List<Integer> COMMITTED =
            IntStream.range(0, RECORDS).filter(n -> n / 30 != 1).boxed().toList();

    private final KafkaCluster cluster;
    private final Path bucket;
    private final RawClient client;
    private final Admin admin;
    private String topic;
    private TopicPartition partition;

    TieredReadsIT(@TempDir Path directory) {
        PROPERTIES.forEach(System::setProperty);
        try {
            cluster = KafkaCluster.start(directory, 1);
        } finally {
            PROPERTIES.keySet().forEach(System::clearProperty);
        }
        bucket = directory.resolve("bucket");
        client = new RawClient(cluster.brokers().channel(1));
        admin = cluster.admin();
        client.admin()
                .enableTiering(EnableTieringRequest.newBuilder()
                        .setLocation(bucket.toString())
                        .build());
    }

    @BeforeEach
    void writeAndAwaitTheRelease(TestInfo test) throws Exception {
        topic = test.getTestMethod().orElseThrow().getName();
        partition = new TopicPartition(topic, 0);
        cluster.createTopic(topic, 2, Map.of("local.retention.ms", "0"));
        try (var producer = cluster.producer("transactional.id", topic, "batch.size", "4096")) {
            producer.initTransactions();
            for (int first = 0; first < RECORDS; first += 30) {
                producer.beginTransaction();
                for (int n = first; n < first + 30; n++) {
                    producer.send(new ProducerRecord<>(topic, 0, TIME + n, "k" + n, n + " ".repeat(1_000)));
                }
                producer.flush();
                if (COMMITTED.contains(first)) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
                // The next transaction could overtake this marker, and the tests rely on its offset.
                long end = (first / 30 + 1) * 31L;
                TestCluster.soon(
                        () -> assertThat(client.fetch(topic, 0, end - 1).getHighWatermark())
                                .isEqualTo(end));
            }
        }
        TestCluster.soon(() -> assertThat(offset(OffsetSpec.earliestLocal())).isGreaterThan(RECORDS));
    }

    @AfterAll
    void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void shouldFindKeysInTheTierBeforeAddingPartitions() {
        client.produce(topic, 0, "no key");
        var growth = AlterTopicRequest.newBuilder().setName(topic).setPartitions(3);

        assertThatThrownBy(() -> client.admin().alterTopic(growth.build()))
                .hasMessageContaining("has records with keys");
    }

    @Test
    void shouldWakeKafkaConsumersOfBothIsolationLevels() {
        try (var committed = cluster.consumer("isolation.level", "read_committed", "fetch.max.wait.ms", "25000");
                var all = cluster.consumer("fetch.min.bytes", "100")) {
            committed.assign(List.of(partition));
            all.assign(List.of(partition));
            assertThat(poll(committed, COMMITTED.size())).isEqualTo(COMMITTED);
            assertThat(poll(all, RECORDS))
                    .isEqualTo(IntStream.range(0, RECORDS).boxed().toList());
            committed.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    @Test
    void shouldPushTieredRecordsOnAStream() throws Exception {
        try (RawStream<FetchCommand, FetchEvent> stream =
                new RawStream<>(client, FetchServiceGrpc.getFetchStreamMethod())) {
            FetchCommand.Builder open = FetchCommand.newBuilder();
            open.getOpenBuilder()
                    .setSubscription(1)
                    .setTopicId(client.metadata(topic).getTopics(0).getTopicId());
            FetchCommand.Builder credit = FetchCommand.newBuilder();
            credit.getCreditBuilder().setBytes(1 << 20);
            stream.send(open.build());
            stream.send(credit.build());
            int records = 0;
            while (records < COMMITTED.size()) {
                FetchEvent event = stream.next(any -> true);
                assertThat(event.hasData()).as("%s", event).isTrue();
                records += RecordBatches.countRecords(
                        ByteBuffer.wrap(event.getData().getBatches().toByteArray()));
            }
            assertThat(records).isEqualTo(COMMITTED.size());
        }
    }

    @Test
    void shouldFindOffsetsAndFollowATrim() throws Exception {
        var found = client.fetches()
                .listOffsets(ListOffsetsRequest.newBuilder()
                        .setTopic(topic)
                        .setTimeMillis(TIME + 31)
                        .setCountFrom(0)
                        .build());
        assertThat(found.getOffset()).as("after the aborted records").isEqualTo(62);
        assertThat(found.getRecords()).isEqualTo(COMMITTED.size());
        assertThat(offset(OffsetSpec.forTimestamp(TIME + 7))).isEqualTo(7);
        assertThat(offset(OffsetSpec.maxTimestamp())).isEqualTo(RECORDS + 1);
        assertThat(offset(OffsetSpec.latestTiered())).isEqualTo(offset(OffsetSpec.earliestLocal()) - 1);
        assertThat(offset(OffsetSpec.earliest())).isZero();

        admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(10)))
                .all()
                .get();

        assertThat(offset(OffsetSpec.forTimestamp(TIME + 7))).isEqualTo(10);
        assertThat(RawWorker.refusal(() -> client.fetch(topic, 0, 9))).contains("OFFSET_OUT_OF_RANGE");
    }

    @Test
    void shouldDeliverTieredJobs() {
        RawWorker worker = new RawWorker(client, topic);
        assertThat(Stream.generate(() -> worker.take(topic)).limit(COMMITTED.size()))
                .map(job -> (int) (job.getTimestampMillis() - TIME))
                .isEqualTo(COMMITTED);
    }

    @Test
    @Slow
    void shouldScheduleRetryAndDeadLetterTieredJobs() {
        cluster.createTopic("jobs", 1, Map.of("local.retention.ms", "0"));
        cluster.createTopic("dead", 1, Map.of("local.retention.ms", "0", TopicConfig.DEAD_LETTERS, "true"));
        RawWorker worker = new RawWorker(client, "jobs");
        worker.createGroup(Map.of("schedule", "timestamp", "errors.deadletterqueue.topic.name", "dead"));
        String soon = "soon".repeat(100);
        var request = RawWorker.records("jobs", "tomorrow", soon, "now");
        request.getRecordsBuilder().getRecordsBuilder(0).setCreateTimeDeltaMillis(86_400_000);
        request.getRecordsBuilder().getRecordsBuilder(1).setCreateTimeDeltaMillis(3_000);
        client.produces().produce(request.build());
        awaitRelease("jobs");

        // On a slow machine, both jobs are due by now, so their order is not fixed.
        var jobs = Stream.generate(() -> worker.take("jobs"))
                .limit(2)
                .collect(Collectors.toMap(job -> job.getValue().toStringUtf8(), job -> job));
        assertThat(jobs).containsOnlyKeys("now", soon);
        jobs.forEach((value, job) -> assertThat(
                        worker.acknowledge(job, value.equals(soon) ? AckOutcome.RELEASE : AckOutcome.ACCEPT))
                .isEmpty());
        assertThat(worker.acknowledge(worker.take("jobs"), AckOutcome.REJECT)).isEmpty();
        awaitRelease("dead");

        assertThat(new RawWorker(client, "dead").take("dead").getValue().toStringUtf8())
                .isEqualTo(soon);
        assertThat(worker.poll("jobs")).isEmpty();
    }

    @Test
    void shouldKeepPositionsAndServeOtherPartitionsWhileObjectsAreMissing() throws Exception {
        List<Path> segments;
        try (Stream<Path> tiers = Files.list(bucket)) {
            segments = tiers.filter(path -> path.getFileName().toString().contains("-"))
                    .toList();
        }
        Path hidden = Files.move(segments.get(0), bucket.resolveSibling("hidden"));
        try (var consumer = cluster.consumer("isolation.level", "read_committed", "auto.offset.reset", "none")) {
            assertThatThrownBy(() -> client.fetch(topic, 0, 0))
                    .hasMessageContainingAll("UNAVAILABLE", topic, "is missing");
            consumer.assign(List.of(partition, new TopicPartition(topic, 1)));
            consumer.assignment().forEach(each -> consumer.seek(each, 0));
            client.produce(topic, 1, "-1");
            assertThat(poll(consumer, 1)).containsExactly(-1);
            assertThat(consumer.poll(Duration.ofMillis(300))).isEmpty();

            Files.move(hidden, segments.get(0));

            assertThat(poll(consumer, COMMITTED.size())).isEqualTo(COMMITTED);
        }
        assertThat(client.values(topic, 0, 0))
                .map(value -> Integer.valueOf(value.strip()))
                .isEqualTo(COMMITTED);
    }

    @Test
    void shouldServeAnAttachedTopicToAllReaders(@TempDir Path origin) throws Exception {
        TierSource source = copyTierTo(origin);
        topic = "attached";
        partition = new TopicPartition(topic, 0);
        var elsewhere = new TierLocation(origin.resolve("absent").toString(), "", "");
        assertThat(RawWorker.refusal(() -> attach(new TierSource(elsewhere, source.tierId(), source.logs()))))
                .contains("INVALID_CONFIG");
        assertThat(origin.resolve("absent")).doesNotExist();

        attach(source);

        long end = source.logs().get(0).root().endOffset();
        assertThat(offset(OffsetSpec.latest())).isEqualTo(end);
        assertThat(offset(OffsetSpec.forTimestamp(TIME + 7))).isEqualTo(7);
        assertThat(client.values(topic, 0, 0))
                .map(value -> Integer.valueOf(value.strip()))
                .isEqualTo(COMMITTED);
        try (var consumer = cluster.consumer("auto.offset.reset", "none")) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThat(poll(consumer, COMMITTED.size())).isEqualTo(COMMITTED);
            client.produce(topic, 0, "-1");
            consumer.seek(partition, new OffsetAndMetadata(RECORDS + 1, Optional.of(0), ""));
            assertThat(poll(consumer, 2)).containsExactly(RECORDS - 1, -1);
        }
        var atEnd = FetchRequest.newBuilder().setTopic(topic).setOffset(end).setPositionEpoch(0);
        assertThat(client.fetches().fetch(atEnd.build()).getBatches()).isNotEmpty();
        RawWorker worker = new RawWorker(client, topic);
        assertThatThrownBy(() -> worker.take(topic)).hasMessageContaining("waits for the restore");
        client.admin()
                .alterTopic(AlterTopicRequest.newBuilder()
                        .setName(topic)
                        .putConfig("retention.ms", "-1")
                        .build());
        assertThat(Stream.generate(() -> worker.take(topic)).limit(COMMITTED.size()))
                .map(job -> (int) (job.getTimestampMillis() - TIME))
                .isEqualTo(COMMITTED);
        TestCluster.soon(
                () -> assertThat(cataloged().tier().inheritance().isAttached()).isFalse());
    }

    /** Stores the topic's segments under another tier id. */
    private TierSource copyTierTo(Path origin) {
        TestCluster.soon(() -> assertThat(cataloged().tier().endOffset()).isGreaterThan(RECORDS));
        Partition stored = cataloged();
        TierStore from = storeAt(bucket);
        var keys = new TierKeys(Catalog.tierIds(from).get(0));
        var tierId = new UUID(9, 9);
        for (String key : from.list(keys.partition(stored.uid()), "", 1_000)) {
            storeAt(origin).put(key.replace(keys.tierId(), tierId.toString()), from.get(key));
        }
        return TierSource.of(new TierLocation(origin.toString(), "", ""), tierId, List.of(stored));
    }

    private Partition cataloged() {
        TierStore store = storeAt(bucket);
        ClusterImage image = Objects.requireNonNull(
                        Catalog.newest(store, Catalog.tierIds(store).get(0)))
                .image();
        Topic found = image.topic(topic);
        assertThat(found).isNotNull();
        return Objects.requireNonNull(
                image.partition(Objects.requireNonNull(found).partitions().get(0)));
    }

    private static TierStore storeAt(Path directory) {
        return new Buckets(Map.of()).open(new TierLocation(directory.toString(), "", ""));
    }

    private void attach(TierSource source) {
        var request = AttachTopicRequest.newBuilder().setSource(ByteString.copyFrom(TierSourceCodec.encode(source)));
        request.getTopicBuilder()
                .setName(topic)
                .putConfig("retention.ms", Long.toString(TierSource.RESTORING_RETENTION_MILLIS));
        client.admin().attachTopic(request.build());
    }

    private void awaitRelease(String name) {
        partition = new TopicPartition(name, 0);
        TestCluster.soon(() -> assertThat(offset(OffsetSpec.earliestLocal()))
                .isPositive()
                .isGreaterThanOrEqualTo(offset(OffsetSpec.latest())));
    }

    private long offset(OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static List<Integer> poll(KafkaConsumer<String, String> consumer, int count) {
        List<Integer> values = new ArrayList<>();
        for (int polls = 0; polls < 200 && values.size() < count; polls++) {
            consumer.poll(Duration.ofMillis(100))
                    .forEach(record -> values.add(Integer.valueOf(record.value().strip())));
        }
        return values;
    }
}
