package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Topics that are created during a rolling restart get three replicas, and are usable at once. */
@Timeout(180)
final class KafkaBrokerDownIT {

    private static final Duration LONGEST = Duration.ofSeconds(60);
    private static final List<String> TOPICS = List.of("explicit", "default", "assigned", "automatic");

    @Test
    void shouldCreateFullyReplicatedTopicsWhileABrokerIsStopped(@TempDir Path directory) throws Exception {
        try (KafkaCluster cluster = KafkaCluster.start(directory, 3)) {
            cluster.brokers().stop(3);
            try (Admin admin = cluster.admin();
                    var producer = cluster.producer();
                    var consumer = cluster.consumer("group.id", "readers")) {
                admin.createTopics(List.of(
                                new NewTopic("explicit", 3, (short) 3),
                                new NewTopic("default", Optional.empty(), Optional.empty()),
                                new NewTopic("assigned", Map.of(0, List.of(3, 1, 2)))))
                        .all()
                        .get();
                admin.createPartitions(Map.of("explicit", NewPartitions.increaseTo(6)))
                        .all()
                        .get();
                for (String topic : TOPICS) {
                    producer.send(new ProducerRecord<>(topic, "value")).get();
                }
                // The first commit creates the coordinator topic.
                consumer.commitSync(Map.of(new TopicPartition("default", 0), new OffsetAndMetadata(1)));

                cluster.brokers().startAgain(3);

                await().atMost(LONGEST).ignoreExceptions().untilAsserted(() -> {
                    assertThat(partitions(admin, TOPICS))
                            .hasSize(9)
                            .allMatch(partition -> partition.isr().size() == 3);
                    assertThat(partitions(admin, List.of("explicit")))
                            .map(partition -> partition.leader().id())
                            .containsExactlyInAnyOrder(1, 1, 2, 2, 3, 3);
                });
            }
        }
    }

    private static List<TopicPartitionInfo> partitions(Admin admin, List<String> topics) throws Exception {
        return admin.describeTopics(topics).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }
}
