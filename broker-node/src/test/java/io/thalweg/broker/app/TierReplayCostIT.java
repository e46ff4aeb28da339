package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.app.kafka.KafkaCluster;
import io.thalweg.harness.Slow;
import io.thalweg.proto.v1.EnableTieringRequest;
import io.thalweg.proto.v1.FetchCommand;
import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.proto.v1.FetchRequest;
import io.thalweg.proto.v1.FetchServiceGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the downloads of replays that do not fit into the heap. Each partition has an index, a block of 1 MiB and a
 * small block. The tests are ordered so that each finds most blocks uncached.
 */
@Slow
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class TierReplayCostIT {
    private static final String TOPIC = "wide";
    private static final int MIB = 1 << 20;
    private static final int RECORD_BYTES = 128_000;
    private static final int RECORDS = 9;
    private static final List<TopicPartition> PARTITIONS = IntStream.range(0, 100)
            .mapToObj(index -> new TopicPartition(TOPIC, index))
            .toList();

    private final KafkaCluster cluster;
    private final RawClient client;
    private final Path bucket;
    private double bytesBefore;
    private double getsBefore;

    TierReplayCostIT(@TempDir Path directory) {
        System.setProperty("thalweg.tier.pass.millis", "100");
        try {
            cluster = KafkaCluster.start(directory, 1);
        } finally {
            System.clearProperty("thalweg.tier.pass.millis");
        }
        client = new RawClient(cluster.brokers().channel(1));
        bucket = directory.resolve("bucket");
    }

    @BeforeAll
    void fill() {
        client.admin()
                .enableTiering(EnableTieringRequest.newBuilder()
                        .setLocation(bucket.toString())
                        .build());
        cluster.createTopic(TOPIC, PARTITIONS.size(), Map.of("local.retention.ms", "0"));
        String value = " ".repeat(RECORD_BYTES);
        try (var producer = cluster.producer()) {
            for (int n = 0; n < RECORDS; n++) {
                PARTITIONS.forEach(each -> producer.send(new ProducerRecord<>(TOPIC, each.partition(), "", value)));
            }
        }
        var starts = PARTITIONS.stream().collect(Collectors.toMap(each -> each, each -> OffsetSpec.earliestLocal()));
        try (var admin = cluster.admin()) {
            TestCluster.soon(
                    () -> assertThat(admin.listOffsets(starts).all().get().values())
                            .allMatch(start -> start.offset() == RECORDS));
        }
    }

    @BeforeEach
    void resetCounts() {
        bytesBefore = ofGets("thalweg_tier_transferred_bytes_total");
        getsBefore = ofGets("thalweg_tier_requests_total");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    void shouldDownloadOnlyWhatAStreamHasCreditFor() throws Exception {
        var topicId = client.metadata(TOPIC).getTopics(0).getTopicId();
        try (RawStream<FetchCommand, FetchEvent> stream =
                new RawStream<>(client, FetchServiceGrpc.getFetchStreamMethod())) {
            for (TopicPartition each : PARTITIONS) {
                FetchCommand.Builder open = FetchCommand.newBuilder();
                open.getOpenBuilder()
                        .setSubscription(each.partition())
                        .setTopicId(topicId)
                        .setPartition(each.partition());
                stream.send(open.build());
            }
            FetchCommand.Builder credit = FetchCommand.newBuilder();
            credit.getCreditBuilder().setBytes(4 * MIB);
            long received = 0;
            for (int granted = 4 * MIB; granted <= 20 * MIB; granted += 4 * MIB) {
                stream.send(credit.build());
                while (received < granted) {
                    received += stream.next(FetchEvent::hasData)
                            .getData()
                            .getBatches()
                            .size();
                }
            }
        }

        assertDownloads(19, 26, 100);
    }

    @Test
    @Order(2)
    void shouldDownloadOnlyAFewBlocksAheadOfAKafkaConsumerWithSmallFetches() {
        try (var consumer = cluster.consumer("max.partition.fetch.bytes", "131072")) {
            consumer.assign(PARTITIONS.subList(25, 100));
            int records = 0;
            for (int polls = 0; polls < 1_000 && records < 160; polls++) {
                records += consumer.poll(Duration.ofMillis(100)).count();
            }
            assertThat(records).isGreaterThanOrEqualTo(160);
        }

        assertDownloads(19, 45, 140);
    }

    @Test
    @Order(3)
    void shouldKeepPartlyReadBlocksOnTheDisk() {
        for (int offset : new int[] {5, 1}) {
            for (TopicPartition each : PARTITIONS) {
                var request = FetchRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setPartition(each.partition())
                        .setOffset(offset)
                        .setMaxBytes(RECORD_BYTES);
                assertThat(client.fetches()
                                .fetch(request.setMaxWaitMillis(20_000).build())
                                .getBatches()
                                .size())
                        .isGreaterThan(RECORD_BYTES);
            }
        }

        // A busy disk makes the cache drop blocks, so RemoteReadsTest counts these downloads.
        TestCluster.soon(() -> assertThat(cluster.metric(1, "thalweg_tier_disk_cache_bytes", ""))
                .isPositive());
    }

    /** The GETs include indexes, and those of catalogs and sweeps. */
    private void assertDownloads(double minMebibytes, double maxMebibytes, int maxGets) {
        assertThat((ofGets("thalweg_tier_transferred_bytes_total") - bytesBefore) / MIB)
                .as("MiB")
                .isBetween(minMebibytes, maxMebibytes);
        assertThat(ofGets("thalweg_tier_requests_total") - getsBefore)
                .as("GETs")
                .isLessThanOrEqualTo(maxGets);
    }

    private double ofGets(String metric) {
        return cluster.metric(1, metric, "operation=\"get\"");
    }
}
