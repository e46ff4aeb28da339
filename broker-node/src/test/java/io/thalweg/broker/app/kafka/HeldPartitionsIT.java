package io.thalweg.broker.app.kafka;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.thalweg.proto.v1.DescribeGroupRequest;
import io.thalweg.proto.v1.FetchOffsetsRequest;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.HeldPartition;
import io.thalweg.proto.v1.ListOffsetsRequest;
import io.thalweg.proto.v1.TopicPartitions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's consumers read a topic that has grown from one partition to two, with an abort just below the fence. */
final class HeldPartitionsIT {
    private static final String TOPIC = "orders";
    private static final TopicPartition PARENT = new TopicPartition(TOPIC, 0);
    private static final Duration POLL = Duration.ofMillis(50);

    @TempDir
    static Path folder;

    private static KafkaCluster cluster;
    private static Admin admin;

    /** Has the protocol name of Kafka Streams. */
    public static final class StreamsAssignor extends RangeAssignor {
        @Override
        public String name() {
            return "stream";
        }
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = KafkaCluster.start(folder, 1);
        admin = cluster.admin();
        cluster.createTopic(TOPIC, 1, Map.of());
        try (var producer = cluster.producer("transactional.id", "writer")) {
            producer.initTransactions();
            producer.beginTransaction();
            for (String value : List.of("1", "2", "3")) {
                producer.send(new ProducerRecord<>(TOPIC, "key", value)).get();
            }
            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TOPIC, "key", "aborted")).get();
            producer.abortTransaction();
        }
        grow(TOPIC);
        try (var producer = cluster.producer()) {
            producer.send(new ProducerRecord<>(TOPIC, 1, "key", "4")).get();
        }
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void shouldReleaseTheChildWhenTheLastRecordOfTheParentIsCommitted(String protocol) {
        try (var consumer = cluster.consumer(
                "group.id", protocol, "group.protocol", protocol, "isolation.level", "read_committed")) {
            List<String> values = new ArrayList<>();
            consumer.subscribe(List.of(TOPIC));
            until(() -> poll(consumer, values) >= 3);
            await().pollInSameThread()
                    .during(Duration.ofSeconds(3))
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> poll(consumer, values) == 3);
            consumer.commitSync(Map.of(PARENT, new OffsetAndMetadata(2)));
            await().pollInSameThread()
                    .during(Duration.ofSeconds(3))
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> poll(consumer, values) == 3);
            assertThat(held(protocol)).singleElement().satisfies(held -> {
                assertThat(List.of(held.getPartition(), held.getWaitsFor())).containsExactly(1, 0);
                assertThat(held.getFence()).isGreaterThan(3);
            });

            consumer.commitSync(Map.of(PARENT, new OffsetAndMetadata(3)));
            until(() -> poll(consumer, values) >= 4);
            assertThat(values).containsExactly("1", "2", "3", "4");
            assertThat(held(protocol)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void shouldSkipNothingForGroupsThatShareAClientId(String protocol) throws Exception {
        String topic = "shared-" + protocol;
        var parent = new TopicPartition(topic, 0);
        var child = new TopicPartition(topic, 1);
        List<String> all = new ArrayList<>();
        List<String> recent = new ArrayList<>();
        growWithRecords(topic);
        try (var producer = cluster.producer();
                var early = member(topic, protocol, "earliest");
                var late = member(topic, protocol, "latest")) {
            until(() -> poll(early, all) + poll(late, recent) > 0
                    && late.assignment().contains(parent)
                    && !all.isEmpty());
            assertThat(late.position(parent))
                    .isEqualTo(admin.listOffsets(Map.of(parent, OffsetSpec.latest()))
                            .partitionResult(parent)
                            .get()
                            .offset());
            producer.send(new ProducerRecord<>(topic, 1, "key", "while held")).get();
            assertThat(admin.listConsumerGroupOffsets(topic + "latest")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .isEmpty();

            late.commitSync();
            until(() -> poll(early, all) > 0 && poll(late, recent) > 0);
            assertThat(recent).containsExactly("while held");
            assertThat(all).containsExactly("parent");
            assertThat(admin.listOffsets(Map.of(child, OffsetSpec.latest()))
                            .partitionResult(child)
                            .get()
                            .offset())
                    .isEqualTo(late.position(child));

            early.commitSync();
            until(() -> poll(early, all) >= 3);
            assertThat(all).containsExactly("parent", "child", "while held");
        }
    }

    @Test
    void shouldDeliverTheWholeChildToAGroupAtLatestThatHasAnOffsetBelowTheFence() throws Exception {
        growWithRecords("behind");
        admin.alterConsumerGroupOffsets(
                        "behindlatest", Map.of(new TopicPartition("behind", 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        try (var consumer = member("behind", "consumer", "latest")) {
            List<String> values = new ArrayList<>();
            until(() -> poll(consumer, values) > 0);
            consumer.commitSync();

            until(() -> poll(consumer, values) > 1);
            assertThat(values).containsExactly("parent", "child");
        }
    }

    @Test
    void shouldGiveTheFirstEndToANativeMemberThatDeclaresNoPolicy() throws Exception {
        growWithRecords("silent");
        var headers = new Metadata();
        headers.put(Metadata.Key.of("thalweg-client-id", Metadata.ASCII_STRING_MARSHALLER), "native");
        Channel channel = ClientInterceptors.intercept(
                cluster.brokers().channel(1), MetadataUtils.newAttachHeadersInterceptor(headers));
        var groups = GroupServiceGrpc.newBlockingStub(channel);
        admin.listConsumerGroupOffsets("silent").all().get();
        Uuid id = requireNonNull(admin.describeTopics(List.of("silent"))
                        .allTopicNames()
                        .get()
                        .get("silent"))
                .topicId();
        var idBytes =
                ByteBuffer.allocate(16).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        var offsets = FetchOffsetsRequest.newBuilder()
                .setGroup("silent")
                .addPartitions(TopicPartitions.newBuilder()
                        .setTopicId(ByteString.copyFrom(idBytes.array()))
                        .addPartitions(0)
                        .addPartitions(1))
                .build();
        try (var producer = cluster.producer();
                var member = new NativeMember(channel, "silent", "silent")) {
            until(() -> member.owned().contains(0));
            assertThat(groups.fetchOffsets(offsets).getOffsetsList()).isEmpty();
            producer.send(new ProducerRecord<>("silent", 1, "key", "while held"))
                    .get();
            admin.deleteRecords(Map.of(new TopicPartition("silent", 0), RecordsToDelete.beforeOffset(-1)))
                    .all()
                    .get();
            until(() -> member.owned().contains(1));

            assertThat(groups.fetchOffsets(offsets).getOffsetsList()).isEmpty();
            var latest = ListOffsetsRequest.newBuilder()
                    .setTopic("silent")
                    .setPartition(1)
                    .setLatest(true)
                    .build();
            long start = FetchServiceGrpc.newBlockingStub(channel)
                    .listOffsets(latest)
                    .getOffset();

            try (var reader = cluster.consumer()) {
                List<String> values = new ArrayList<>();
                reader.assign(List.of(new TopicPartition("silent", 1)));
                reader.seek(new TopicPartition("silent", 1), start);
                until(() -> poll(reader, values) > 0);
                assertThat(values).containsExactly("while held");
            }
        }
    }

    @Test
    void shouldDeliverTheChildOfAnOrderedQueueLast() throws Exception {
        var settings = Map.of(
                        "order",
                        "key",
                        "share.auto.offset.reset",
                        "earliest",
                        "share.isolation.level",
                        "read_committed")
                .entrySet()
                .stream()
                .map(one -> new AlterConfigOp(new ConfigEntry(one.getKey(), one.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, "jobs"), settings))
                .all()
                .get();
        try (var worker = new KafkaShareConsumer<>(
                cluster.settings("group.id", "jobs"), new StringDeserializer(), new StringDeserializer())) {
            List<String> values = new ArrayList<>();
            worker.subscribe(List.of(TOPIC));
            until(() -> {
                worker.poll(POLL).forEach(record -> values.add(record.value()));
                return values.size() >= 4;
            });
            assertThat(values).containsExactly("1", "2", "3", "4");
        }
    }

    @Test
    void shouldRejectAGrowthWhileKafkaStreamsReadsTheTopic() throws Exception {
        cluster.createTopic("clicks", 1, Map.of());
        try (var producer = cluster.producer();
                var consumer = cluster.consumer(
                        "group.id", "counts", "partition.assignment.strategy", StreamsAssignor.class.getName())) {
            producer.send(new ProducerRecord<>("clicks", "key", "1")).get();
            consumer.subscribe(List.of("clicks"));
            until(() -> !consumer.poll(POLL).isEmpty());

            assertThatThrownBy(() -> grow("clicks")).hasMessageContaining("Kafka Streams");
        }
        grow("clicks");
    }

    @Test
    void shouldRejectKafkaStreamsWhileItHasRecordsToReadBelowAFence() throws Exception {
        String[] streams = {"group.id", "sums", "partition.assignment.strategy", StreamsAssignor.class.getName()};
        try (var consumer = cluster.consumer(streams)) {
            consumer.subscribe(List.of(TOPIC));
            assertThatThrownBy(() -> consumer.poll(Duration.ofSeconds(25))).hasMessageContaining("policy");
        }

        admin.alterConsumerGroupOffsets("sums", Map.of(PARENT, new OffsetAndMetadata(5)))
                .all()
                .get();
        try (var consumer = cluster.consumer(streams)) {
            List<String> values = new ArrayList<>();
            consumer.subscribe(List.of(TOPIC));
            until(() -> poll(consumer, values) > 0);
            assertThat(values).containsExactly("4");
        }
    }

    private static void growWithRecords(String topic) throws Exception {
        cluster.createTopic(topic, 1, Map.of());
        try (var producer = cluster.producer()) {
            producer.send(new ProducerRecord<>(topic, "key", "parent")).get();
        }
        grow(topic);
        try (var producer = cluster.producer()) {
            producer.send(new ProducerRecord<>(topic, 1, "key", "child")).get();
        }
    }

    private static KafkaConsumer<String, String> member(String topic, String protocol, String reset) {
        var consumer = cluster.consumer(
                "group.id",
                topic + reset,
                "group.protocol",
                protocol,
                "auto.offset.reset",
                reset,
                "client.id",
                "shared");
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private static void grow(String topic) throws Exception {
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
    }

    private static int poll(KafkaConsumer<String, String> consumer, List<String> values) {
        consumer.poll(POLL).forEach(record -> values.add(record.value()));
        return values.size();
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInSameThread().atMost(Duration.ofSeconds(50)).until(condition);
    }

    private static List<HeldPartition> held(String group) {
        return GroupServiceGrpc.newBlockingStub(cluster.brokers().channel(1))
                .describeGroup(DescribeGroupRequest.newBuilder().setGroup(group).build())
                .getHeldList();
    }
}
