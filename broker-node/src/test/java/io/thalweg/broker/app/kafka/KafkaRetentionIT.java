package io.thalweg.broker.app.kafka;

import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.DescribeClusterRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups stop at offset 10 of 100 in topics with a retention of one millisecond, as the cluster's default. */
final class KafkaRetentionIT {
    private static final String PASS_PROPERTY = "thalweg.retention.millis";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final List<String> GROUPS = List.of("billing", "strict");

    @Test
    void shouldHoldUnreadRecordsUntilTheTopicHasItsOwnLimitAndThenCountTheLoss(@TempDir Path folder) throws Exception {
        System.setProperty(PASS_PROPERTY, "300");
        try (var cluster = KafkaCluster.start(folder, 3, _ -> Map.of("log.retention.ms", "1"));
                Admin admin = cluster.admin()) {
            cluster.createTopic("orders", 1, Map.of("retention.ms", "-1"));
            produce(cluster, 10);
            for (String group : GROUPS) {
                admin.alterConsumerGroupOffsets(group, Map.of(ORDERS, new OffsetAndMetadata(10)))
                        .all()
                        .get();
            }
            produce(cluster, 90);

            alter(cluster, request -> request.addResetConfig("retention.ms"));
            awaitWarnings(cluster, "group \"billing\" holds expired records from offset 10", "group \"strict\" holds");
            soon(() -> assertThat(logStart(admin)).isEqualTo(10));
            assertThat(sum(cluster, "thalweg_retention_held_bytes")).isPositive();

            alter(cluster, request -> request.putConfig("retention.ms", "1"));
            awaitWarnings(cluster, "group \"billing\" has lost 90 unread records", "has recently deleted 90 records");
            assertThat(sum(cluster, "thalweg_retention_unread_records_total")).isEqualTo(90);

            alter(cluster, request -> request.putConfig("retention.ms", "1d"));
            produce(cluster, 5);
            assertContinuesAtTheLogStart(cluster);
            assertExpiringJobsBecomeDeadLetters(cluster, admin);
        } finally {
            System.clearProperty(PASS_PROPERTY);
        }
    }

    private static void assertExpiringJobsBecomeDeadLetters(KafkaCluster cluster, Admin admin) throws Exception {
        var jobs = new TopicPartition("jobs", 0);
        var letters = new TopicPartition("jobs.dead", 0);
        cluster.createTopic(jobs.topic(), 1, Map.of("retention.ms", "1"));
        cluster.createTopic(letters.topic(), 1, Map.of("errors.deadletterqueue.group.enable", "true"));
        var topic = new ConfigEntry("errors.deadletterqueue.topic.name", letters.topic());
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.GROUP, "mail"),
                        List.of(new AlterConfigOp(topic, AlterConfigOp.OpType.SET))))
                .all()
                .get();
        admin.alterShareGroupOffsets("mail", Map.of(jobs, 0L)).all().get();

        try (var producer = cluster.producer();
                var consumer = cluster.consumer()) {
            for (int index = 0; index < 20; index++) {
                var _ = producer.send(new ProducerRecord<>(jobs.topic(), "job " + index));
            }
            soon(() -> assertThat(consumer.beginningOffsets(List.of(jobs))).containsEntry(jobs, 20L));

            assertThat(consumer.endOffsets(List.of(letters))).containsEntry(letters, 20L);
            assertThat(consumer.beginningOffsets(List.of(letters))).containsEntry(letters, 0L);
        }
    }

    private static void assertContinuesAtTheLogStart(KafkaCluster cluster) throws Exception {
        try (var consumer = cluster.consumer("group.id", "strict", "auto.offset.reset", "none")) {
            consumer.assign(List.of(ORDERS));
            assertThatThrownBy(() -> consumer.poll(Duration.ofMinutes(1)))
                    .isInstanceOf(OffsetOutOfRangeException.class);
        }
        try (var consumer = cluster.consumer("group.id", "billing", "auto.offset.reset", "latest")) {
            consumer.assign(List.of(ORDERS));
            assertThat(consumer.poll(Duration.ofSeconds(30)))
                    .first()
                    .extracting(ConsumerRecord::offset)
                    .isEqualTo(100L);
            assertThat(consumer.endOffsets(List.of(ORDERS))).containsEntry(ORDERS, 105L);
        }
        var request = new OffsetFetchRequestData().setGroupId("billing");
        request.topics().add(new OffsetFetchRequestTopic().setName("orders").setPartitionIndexes(List.of(0)));
        List<Long> forOtherClients = new ArrayList<>();
        for (int broker = 1; broker <= 3; broker++) {
            try (RawKafka raw = cluster.raw(broker)) {
                raw.ask(request, 5, OffsetFetchResponseData.class)
                        .topics()
                        .forEach(topic -> forOtherClients.add(
                                topic.partitions().getFirst().committedOffset()));
            }
        }
        assertThat(forOtherClients).containsExactly(100L);
    }

    private static void produce(KafkaCluster cluster, int count) {
        try (var producer = cluster.producer()) {
            for (int index = 0; index < count; index++) {
                var _ = producer.send(new ProducerRecord<>("orders", "record " + index));
            }
        }
    }

    private static long logStart(Admin admin) throws Exception {
        return admin.listOffsets(Map.of(ORDERS, OffsetSpec.earliest()))
                .partitionResult(ORDERS)
                .get()
                .offset();
    }

    private static void alter(KafkaCluster cluster, UnaryOperator<AlterTopicRequest.Builder> change) {
        AdminServiceGrpc.newBlockingStub(cluster.brokers().channel(1))
                .alterTopic(change.apply(AlterTopicRequest.newBuilder().setName("orders"))
                        .build());
    }

    private static void awaitWarnings(KafkaCluster cluster, String... parts) {
        var check = DescribeClusterRequest.newBuilder().setCheckHealth(true).build();
        soon(() -> assertThat(AdminServiceGrpc.newBlockingStub(cluster.brokers().channel(1))
                        .describeCluster(check)
                        .getWarningsList()
                        .toString())
                .contains(parts));
    }

    private static double sum(KafkaCluster cluster, String metric) {
        return IntStream.rangeClosed(1, 3)
                .mapToDouble(broker -> cluster.metric(broker, metric, ""))
                .sum();
    }
}
