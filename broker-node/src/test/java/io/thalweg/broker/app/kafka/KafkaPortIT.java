package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.app.RawClient;
import io.thalweg.broker.app.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Kafka's clients learn of a cluster of three, and how they read it. */
final class KafkaPortIT {

    @TempDir
    static Path folder;

    private static KafkaCluster cluster;

    @BeforeAll
    static void start() {
        cluster = KafkaCluster.start(folder, 3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldNameBrokersAndLeadersByTheirKafkaPorts() throws Exception {
        cluster.createTopic("described", 3, Map.of());

        try (var admin = cluster.admin()) {
            var topic =
                    admin.describeTopics(List.of("described")).topicNameValues().get("described");

            assertThat(Objects.requireNonNull(topic).get().partitions())
                    .hasSize(3)
                    .allSatisfy(partition -> {
                        assertThat(partition.leader().port())
                                .isEqualTo(cluster.port(partition.leader().id()));
                        assertThat(partition.replicas()).hasSize(3);
                    });
        }
    }

    @Test
    void shouldCreateAMissingTopicOnlyIfTheClientWishesIt() {
        assertThat(metadata("on-demand", false).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());

        metadata("on-demand", true);

        assertThat(metadata("on-demand", false).partitions()).hasSize(1);
        assertThat(metadata("no spaces", true).errorCode()).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION.code());
        assertThat(metadata("__consumer_offsets", true).errorCode()).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION.code());
        assertThat(metadata("__consumer_offsets", false).errorCode())
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    }

    @Test
    void shouldNotRecreateADeletedTopicAutomatically() throws Exception {
        cluster.createTopic("retired", 3, Map.of("cleanup.policy", "compact"));
        assertThat(metadata("retired", true).partitions()).hasSize(3);
        try (var admin = cluster.admin()) {
            admin.deleteTopics(List.of("retired")).all().get();
        }
        await().until(() -> metadata("retired", false).errorCode() != 0);

        assertThat(metadata("retired", true).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        cluster.brokers().stop(2);
        cluster.brokers().startAgain(2);
        assertThat(metadata("retired", true).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());

        cluster.createTopic("retired", 2, Map.of());
        assertThat(metadata("retired", true).partitions()).hasSize(2);
    }

    @Test
    void shouldEndAPartitionBehindItsLastRecordThroughChangesOfLeader() {
        cluster.createTopic("ends", 1, Map.of());
        TopicPartition partition = new TopicPartition("ends", 0);
        List<TopicPartition> all = List.of(partition);
        try (var consumer = cluster.consumer("auto.offset.reset", "none")) {
            assertThat(consumer.endOffsets(all)).containsEntry(partition, 0L);
            assertThat(consumer.beginningOffsets(all)).containsEntry(partition, 0L);
            ownLeader("ends").produce("ends", 0, "a", "b");
            consumer.assign(all);
            consumer.seekToBeginning(all);
            assertThat(poll(consumer, 2)).containsExactly("0:a", "1:b");

            int first = leader("ends");
            int firstEpoch = metadata("ends", false).partitions().get(0).leaderEpoch();
            cluster.brokers().stop(first);
            cluster.brokers().startAgain(first);
            cluster.brokers().awaitServed("ends");

            assertThat(consumer.endOffsets(all)).containsEntry(partition, 2L);
            assertThat(consumer.beginningOffsets(all)).containsEntry(partition, 0L);
            TestCluster.soon(() -> ownLeader("ends").produce("ends", 0, "c"));
            assertThat(poll(consumer, 1)).containsExactly("2:c");
            assertThat(consumer.endOffsets(all)).containsEntry(partition, consumer.position(partition));

            cluster.brokers().awaitPreferredLeaders("ends");
            assertThat(endOfEpoch("ends", firstEpoch)).isEqualTo(2);

            consumer.seek(partition, 1_000);
            assertThatThrownBy(() -> consumer.poll(Duration.ofMinutes(1)))
                    .isInstanceOf(OffsetOutOfRangeException.class);
        }
    }

    @Test
    void shouldLeaveNoGapAtATrim() throws Exception {
        cluster.createTopic("trimmed", 1, Map.of());
        TopicPartition partition = new TopicPartition("trimmed", 0);
        ownLeader("trimmed").produce("trimmed", 0, "a", "b");

        trim(partition, 1);
        ownLeader("trimmed").produce("trimmed", 0, "c");

        try (var consumer = cluster.consumer()) {
            consumer.assign(List.of(partition));
            assertThat(poll(consumer, 2)).containsExactly("1:b", "2:c");
        }
    }

    /** Sarama sends a group whose position is below the beginning to the end. */
    @Test
    void shouldNotBeginAboveAValidPositionInALogWithGaps() throws Exception {
        cluster.createTopic("gaps", 1, Map.of());
        TopicPartition partition = new TopicPartition("gaps", 0);
        RawClient leader = ownLeader("gaps");
        leader.produce("gaps", 0, "a", "b");
        trim(partition, 2);

        leader.leaveGap("gaps", 2, 4);
        leader.produce("gaps", 0, "c");

        try (var consumer = cluster.consumer("auto.offset.reset", "none")) {
            assertThat(consumer.beginningOffsets(List.of(partition))).containsEntry(partition, 2L);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 2);
            assertThat(poll(consumer, 1)).containsExactly("4:c");
        }
    }

    private static void trim(TopicPartition partition, long offset) throws Exception {
        try (var admin = cluster.admin()) {
            admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)))
                    .all()
                    .get();
        }
    }

    private static long endOfEpoch(String topic, int epoch) {
        OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData();
        var partition = new OffsetForLeaderPartition().setLeaderEpoch(epoch);
        request.topics().add(new OffsetForLeaderTopic().setTopic(topic).setPartitions(List.of(partition)));
        try (RawKafka raw = cluster.raw(leader(topic))) {
            var answer = raw.ask(request, 4, OffsetForLeaderEpochResponseData.class);
            return answer.topics().find(topic).partitions().get(0).endOffset();
        }
    }

    @Test
    void shouldFindRecordsByTheirTimes() throws Exception {
        cluster.createTopic("times", 1, Map.of());
        TopicPartition partition = new TopicPartition("times", 0);
        try (var producer = cluster.producer()) {
            List.of(1_000L, 9_000L, 5_000L, 9_000L)
                    .forEach(time -> producer.send(new ProducerRecord<>("times", 0, time, "k", "v")));
        }

        try (var admin = cluster.admin()) {
            List<Long> offsets = new ArrayList<>();
            for (OffsetSpec spec : List.of(
                    OffsetSpec.forTimestamp(7),
                    OffsetSpec.forTimestamp(1_001),
                    OffsetSpec.forTimestamp(9_001),
                    OffsetSpec.maxTimestamp())) {
                offsets.add(admin.listOffsets(Map.of(partition, spec))
                        .partitionResult(partition)
                        .get()
                        .offset());
            }

            assertThat(offsets).containsExactly(0L, 1L, -1L, 1L);
        }
    }

    @Test
    void shouldGiveAConsumerThatIsBehindEachRecordAlsoAfterASeek() {
        cluster.createTopic("behind", 1, Map.of());
        TopicPartition partition = new TopicPartition("behind", 0);
        List<String> written = new ArrayList<>();
        for (int offset = 0; offset < 30; offset++) {
            String value = offset + "x".repeat(1_000);
            ownLeader("behind").produce("behind", 0, value);
            written.add(offset + ":" + value);
        }
        try (var consumer = cluster.consumer("max.partition.fetch.bytes", "2000")) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThat(poll(consumer, 20)).isEqualTo(written.subList(0, 20));

            consumer.seek(partition, 5);

            assertThat(poll(consumer, 25)).isEqualTo(written.subList(5, 30));
        }
    }

    @Test
    void shouldHoldAFetchUntilEnoughBytesHaveCome() {
        cluster.createTopic("awaited", 1, Map.of());
        ownLeader("awaited").produce("awaited", 0, "small");

        try (RawKafka raw = cluster.raw(leader("awaited"))) {
            raw.send(fetch("awaited").setMinBytes(2_000).setMaxWaitMs(120_000), 17);
            ownLeader("awaited").produce("awaited", 0, "small");
            ownLeader("awaited").produce("awaited", 0, "x".repeat(2_000));
            var answer = raw.receive(17, FetchResponseData.class)
                    .responses()
                    .get(0)
                    .partitions()
                    .get(0);

            assertThat(((MemoryRecords) answer.records()).records()).hasSize(3);
        }
    }

    @Test
    void shouldNameTheLeaderToAFetchAtAFollower() {
        cluster.createTopic("elsewhere", 1, Map.of());
        int leader = leader("elsewhere");

        try (RawKafka raw = cluster.raw(leader % 3 + 1)) {
            FetchResponseData answer = raw.ask(fetch("elsewhere"), 17, FetchResponseData.class);

            var partition = answer.responses().get(0).partitions().get(0);
            assertThat(partition.errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
            assertThat(partition.currentLeader().leaderId()).isEqualTo(leader);
            assertThat(answer.nodeEndpoints().find(leader).port()).isEqualTo(cluster.port(leader));
        }
    }

    private static FetchRequestData fetch(String topic) {
        return new FetchRequestData()
                .setTopics(List.of(new FetchTopic()
                        .setTopicId(metadata(topic, false).topicId())
                        .setPartitions(List.of(new FetchPartition().setPartitionMaxBytes(1 << 20)))));
    }

    private static int leader(String topic) {
        return new RawClient(cluster.brokers().channel(1))
                .metadata(topic)
                .getTopics(0)
                .getPartitions(0)
                .getLeader();
    }

    private static RawClient ownLeader(String topic) {
        return new RawClient(cluster.brokers().channel(leader(topic)));
    }

    private static List<String> poll(Consumer<String, String> consumer, int count) {
        List<String> records = new ArrayList<>();
        for (int polls = 0; records.size() < count && polls < 60; polls++) {
            consumer.poll(Duration.ofSeconds(1)).forEach(record -> records.add(record.offset() + ":" + record.value()));
        }
        return records;
    }

    private static MetadataResponseTopic metadata(String topic, boolean creates) {
        MetadataRequestData request = new MetadataRequestData()
                .setTopics(List.of(new MetadataRequestTopic().setName(topic)))
                .setAllowAutoTopicCreation(creates);
        try (RawKafka raw = cluster.raw(2)) {
            return raw.ask(request, 12, MetadataResponseData.class).topics().find(topic);
        }
    }
}
