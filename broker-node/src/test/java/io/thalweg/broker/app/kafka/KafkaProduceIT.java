package io.thalweg.broker.app.kafka;

import static io.thalweg.broker.app.TestCluster.soon;
import static io.thalweg.broker.record.KafkaLibrary.placed;
import static io.thalweg.broker.record.KafkaLibrary.records;
import static io.thalweg.broker.record.KafkaLibrary.sent;
import static io.thalweg.broker.record.KafkaLibrary.threeRecords;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.app.RawClient;
import io.thalweg.broker.record.KafkaLibrary;
import io.thalweg.broker.record.KafkaLibrary.Placed;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.codec.compression.Codec;
import io.thalweg.proto.v1.FetchResponse;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.ListOffsetsRequest;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Kafka's producers write to a cluster of three, and native clients read it. */
final class KafkaProduceIT {

    private static final int NEWEST = 12;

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

    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldGiveNativeReadersWhatKafkasProducerWrote(Codec codec) throws Exception {
        String name = codec.name().toLowerCase(Locale.ROOT);
        Log log = new Log(name, Map.of());
        List<SimpleRecord> records = new ArrayList<>(threeRecords());
        records.addAll(records(300, 1000));
        List<Future<RecordMetadata>> sent = new ArrayList<>();

        try (var producer = new KafkaProducer<>(
                cluster.settings("compression.type", name), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (SimpleRecord each : records) {
                byte[] key = Utils.toNullableArray(each.key());
                byte[] value = Utils.toNullableArray(each.value());
                sent.add(producer.send(
                        new ProducerRecord<>(name, 0, each.timestamp(), key, value, List.of(each.headers()))));
            }
        }

        List<Placed> acknowledged = new ArrayList<>();
        for (int i = 0; i < records.size(); i++) {
            acknowledged.add(new Placed(sent.get(i).get().offset(), records.get(i)));
        }
        assertThat(log.readNatively()).isEqualTo(acknowledged);
        assertThat(log.offsetAt(records.get(300).timestamp()))
                .isEqualTo(acknowledged.get(300).offset());
    }

    @Test
    void shouldAcceptEachCorrectKeyOfAnUnknownLibraryAfterAGrowthFromOnePartition() throws Exception {
        Log log = new Log("split", Map.of());
        try (var producer = cluster.producer()) {
            producer.send(new ProducerRecord<>(log.name, "key", "value")).get();
        }
        log.grow(2);
        soon(() -> assertThat(log.client.metadata(log.name).getTopics(0).getSplitsList())
                .anyMatch(split -> split.getFences(0) >= 0));

        // A slow broker can cause a retriable error.
        soon(() -> assertThat(keyedBatches(hash -> hash % 2 == 0))
                .map(log::errorOf)
                .containsOnly(Errors.NONE.code()));
    }

    @Test
    void shouldRejectFirstKeysByAFormerCountUntilAnyBrokerHasToldTheNewOne() throws Exception {
        Log log = new Log("first-keys", Map.of());
        int other = log.leader % 3 + 1;
        try (RawKafka idle = cluster.raw(other)) {
            soon(() -> assertThat(log.partitionsTold(idle)).isOne());
            log.grow(3);
            assertThat(idle.awaitEnd()).isEmpty();
        }
        soon(() -> assertThat(log.client.metadata(log.name).getTopics(0).getPartitionsCount())
                .isEqualTo(3));
        List<ByteBuffer> current = keyedBatches(hash -> hash % 3 == 0);

        try (RawKafka reloading = cluster.raw(other)) {
            soon(() -> assertThat(keyedBatches(hash -> hash % 3 != 0))
                    .map(log::errorOf)
                    .containsOnly(Errors.INVALID_RECORD.code()));

            assertThat(log.partitionsTold(reloading)).isEqualTo(3);
            soon(() -> assertThat(current).map(log::errorOf).containsOnly(Errors.NONE.code()));
        }
    }

    /** Ten batches of one key each, whose murmur2 hash is wanted. */
    private static List<ByteBuffer> keyedBatches(IntPredicate wanted) {
        return IntStream.range(0, 100)
                .mapToObj(number -> Utils.utf8("key-" + number))
                .filter(key -> wanted.test(Utils.toPositive(Utils.murmur2(key))))
                .limit(10)
                .map(key -> MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(key, key))
                        .buffer())
                .toList();
    }

    @Test
    void shouldServeEveryVersionAndAnswerOverlappingRequestsInOrder() {
        Log log = new Log("versions", Map.of());
        List<Placed> acknowledged = new ArrayList<>();

        try (RawKafka raw = cluster.raw(log.leader)) {
            for (int version = 3; version <= NEWEST; version++) {
                raw.send(log.request(version % 2 == 0 ? 1 : -1, sent(Codec.NONE, records(version, 9))), version);
            }
            for (int version = 3; version <= NEWEST; version++) {
                PartitionProduceResponse result = only(raw.receive(version, ProduceResponseData.class));
                acknowledged.addAll(placed(result.baseOffset(), records(version, 9)));
            }
        }

        assertThat(log.readNatively()).isEqualTo(acknowledged);
    }

    /** A refusal would reorder their records, as they send without idempotence. */
    @Test
    void shouldHoldBackProducersThatFloodOnePartitionInsteadOfRefusing() throws Exception {
        Log log = new Log("flooded", Map.of());
        byte[] frame = RawKafka.frame(log.request(-1, sent(Codec.NONE, records(1, 900_000))), NEWEST, 0);
        Callable<List<Errors>> producer = () -> {
            try (RawKafka raw = cluster.raw(log.leader)) {
                IntStream.range(0, 12)
                        .forEach(i -> raw.write(
                                ByteBuffer.wrap(frame.clone()).putInt(8, i).array()));
                return IntStream.range(0, 12)
                        .mapToObj(i -> error(only(raw.receive(NEWEST, ProduceResponseData.class))))
                        .toList();
            }
        };

        ExecutorService threads = Executors.newFixedThreadPool(6);
        try {
            for (Future<List<Errors>> errors : threads.invokeAll(Collections.nCopies(6, producer))) {
                assertThat(errors.get()).containsOnly(Errors.NONE);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void shouldStoreARepeatedBatchOnceAndTellEachFaultOfASequenceApart() {
        Log log = new Log("sequences", Map.of());
        try (RawKafka raw = cluster.raw(log.leader)) {
            long id = initProducerId(raw).producerId();

            PartitionProduceResponse unknown = log.produce(raw, sent(Codec.NONE, id, 0, 7, threeRecords()));
            long first =
                    log.produce(raw, sent(Codec.NONE, id, 1, 0, threeRecords())).baseOffset();

            assertThat(error(unknown)).isEqualTo(Errors.UNKNOWN_PRODUCER_ID);
            assertThat(unknown.logStartOffset()).isZero();
            assertThat(log.produce(raw, sent(Codec.NONE, id, 1, 0, threeRecords()))
                            .baseOffset())
                    .isEqualTo(first);
            assertThat(error(log.produce(raw, sent(Codec.NONE, id, 1, 4, threeRecords()))))
                    .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
            assertThat(error(log.produce(raw, sent(Codec.NONE, id, 0, 3, threeRecords()))))
                    .isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
            assertThat(log.readNatively()).isEqualTo(placed(first, threeRecords()));
        }
    }

    @Test
    void shouldNotCallAProducerUnknownWhoseFirstBatchWasRefused() {
        Log log = new Log("first", Map.of("max.message.bytes", "1000"));
        try (RawKafka raw = cluster.raw(log.leader)) {
            long id = initProducerId(raw).producerId();

            assertThat(error(log.produce(raw, sent(Codec.NONE, id, 0, 0, records(2, 600)))))
                    .isEqualTo(Errors.MESSAGE_TOO_LARGE);
            assertThat(error(log.produce(raw, sent(Codec.NONE, id, 0, 2, records(1, 1)))))
                    .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
    }

    @Test
    void shouldCallAProducerUnknownAlthoughALaterBatchOfItWasRefused() {
        Log log = new Log("later", Map.of());
        try (RawKafka raw = cluster.raw(log.leader)) {
            long id = initProducerId(raw).producerId();

            assertThat(error(log.produce(
                            raw, sent(Codec.NONE, id, 0, 9, records(1, 9)).put(70, (byte) 1))))
                    .isEqualTo(Errors.CORRUPT_MESSAGE);
            assertThat(error(log.produce(raw, sent(Codec.NONE, id, 0, 9, records(1, 9)))))
                    .isEqualTo(Errors.UNKNOWN_PRODUCER_ID);
        }
    }

    /** KafkaJS continues its sequence into a topic that was created again, and cannot renumber its batches. */
    @Test
    void shouldLetAnOldClientResumeItsSequenceWithTheRetryOfItsOldestBatch() {
        Log log = new Log("resumed", Map.of());
        try (RawKafka raw = cluster.raw(log.leader)) {
            long id = initProducerId(raw).producerId();
            IntFunction<PartitionProduceResponse> send = sequence -> only(raw.ask(
                    log.request(-1, sent(Codec.NONE, id, 0, sequence, records(1, sequence))),
                    7,
                    ProduceResponseData.class));

            assertThat(IntStream.of(7, 8, 8).mapToObj(send).map(KafkaProduceIT::error))
                    .containsOnly(Errors.NOT_ENOUGH_REPLICAS);
            assertThat(IntStream.of(7, 7, 8).mapToObj(send).map(KafkaProduceIT::error))
                    .containsOnly(Errors.NONE);
            assertThat(error(send.apply(6))).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
            assertThat(log.readNatively())
                    .map(record -> record.content().value().remaining())
                    .containsExactly(7, 8);
        }
    }

    @Test
    void shouldNotResumeTheSequenceOfAClientThatCanRenumber() {
        Log log = new Log("renumbered", Map.of());
        try (RawKafka raw = cluster.raw(log.leader)) {
            raw.ask(new ApiVersionsRequestData(), 3, ApiVersionsResponseData.class);
            long id = initProducerId(raw).producerId();
            for (int attempt = 0; attempt < 2; attempt++) {
                ProduceRequestData request = log.request(-1, sent(Codec.NONE, id, 0, 7, records(1, 1)));

                assertThat(error(only(raw.ask(request, 7, ProduceResponseData.class))))
                        .isEqualTo(Errors.UNKNOWN_PRODUCER_ID);
            }
        }
    }

    @Test
    void shouldNameEveryRecordWithoutAKey() {
        Log log = new Log("keyless", Map.of("cleanup.policy", "compact"));
        List<SimpleRecord> records = new ArrayList<>(threeRecords());
        records.addAll(threeRecords());
        try (RawKafka raw = cluster.raw(log.leader)) {
            for (Codec codec : List.of(Codec.NONE, Codec.GZIP)) {
                PartitionProduceResponse result = log.produce(raw, sent(codec, records));

                assertThat(error(result)).isEqualTo(Errors.INVALID_RECORD);
                assertThat(result.recordErrors()).map(each -> each.batchIndex()).containsExactly(1, 4);
            }
        }
    }

    @Test
    void shouldNameTheLeaderToWhoAsksAnotherBroker() {
        Log log = new Log("elsewhere", Map.of());
        try (RawKafka raw = cluster.raw(log.leader % 3 + 1)) {
            ProduceRequestData request = log.request(-1, sent(Codec.NONE, threeRecords()));

            ProduceResponseData answer = raw.ask(request, NEWEST, ProduceResponseData.class);

            assertThat(error(only(answer))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
            assertThat(only(answer).currentLeader().leaderId()).isEqualTo(log.leader);
            assertThat(answer.nodeEndpoints().find(log.leader).port()).isEqualTo(cluster.port(log.leader));
            assertThat(error(only(raw.ask(request, 9, ProduceResponseData.class))))
                    .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        }
    }

    @Test
    void shouldNotAnswerAcksZeroButCloseTheConnectionAtAnError() {
        Log log = new Log("unheard", Map.of());
        try (RawKafka raw = cluster.raw(log.leader)) {
            raw.send(log.request(0, sent(Codec.NONE, threeRecords())), NEWEST);
            long second = log.produce(raw, sent(Codec.NONE, records(1, 1))).baseOffset();
            raw.send(log.request(0, ByteBuffer.allocate(5)), NEWEST);

            assertThat(raw.awaitEnd()).isEmpty();
            assertThat(log.readNatively())
                    .hasSize(4)
                    .endsWith(new Placed(second, records(1, 1).get(0)));
        }
    }

    @Test
    void shouldRefuseEachBadBatchOfARequestAndStoreTheGoodOne() {
        Log log = new Log("mixed", Map.of("cleanup.policy", "compact"));
        ByteBuffer good = sent(Codec.NONE, records(1, 1));
        ProduceRequestData request = log.request(
                -1,
                sent(Codec.GZIP, threeRecords()),
                sent(Codec.NONE, records(1, 9)).put(70, (byte) 1),
                sent(Codec.NONE, records(1, 1)).put(16, (byte) 1),
                sent(Codec.ZSTD, records(1, 1)),
                good);
        request.topicData().add(topic("missing", good));

        try (RawKafka raw = cluster.raw(log.leader)) {
            assertThat(raw.ask(request, 6, ProduceResponseData.class).responses())
                    .flatExtracting(topic -> topic.partitionResponses())
                    .extracting(KafkaProduceIT::error)
                    .containsExactly(
                            Errors.INVALID_RECORD,
                            Errors.CORRUPT_MESSAGE,
                            Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT,
                            Errors.UNSUPPORTED_COMPRESSION_TYPE,
                            Errors.NONE,
                            Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertThat(error(only(raw.ask(log.request(2, good), NEWEST, ProduceResponseData.class))))
                    .isEqualTo(Errors.INVALID_REQUIRED_ACKS);
        }
        assertThatThrownBy(() -> log.client.produce("mixed", 0, "no key")).hasMessageContaining("needs a key");
        assertThat(log.readNatively()).hasSize(1);
    }

    private static InitProducerIdResponseData initProducerId(RawKafka raw) {
        return raw.ask(new InitProducerIdRequestData().setTransactionalId(null), 5, InitProducerIdResponseData.class);
    }

    private static TopicProduceData topic(String name, ByteBuffer... batches) {
        TopicProduceData topic = new TopicProduceData().setName(name);
        for (ByteBuffer batch : batches) {
            topic.partitionData().add(new PartitionProduceData().setRecords(MemoryRecords.readableRecords(batch)));
        }
        return topic;
    }

    private static PartitionProduceResponse only(ProduceResponseData answer) {
        return answer.responses().iterator().next().partitionResponses().get(0);
    }

    private static Errors error(PartitionProduceResponse result) {
        return Errors.forCode(result.errorCode());
    }

    /** A new topic of one partition. */
    private static final class Log {
        private final String name;
        private final int leader;
        private final RawClient client;

        Log(String name, Map<String, String> settings) {
            cluster.createTopic(name, 1, settings);
            this.name = name;
            this.leader = new RawClient(cluster.brokers().channel(1))
                    .metadata(name)
                    .getTopics(0)
                    .getPartitions(0)
                    .getLeader();
            this.client = new RawClient(cluster.brokers().channel(leader));
        }

        ProduceRequestData request(int acks, ByteBuffer... batches) {
            ProduceRequestData request =
                    new ProduceRequestData().setAcks((short) acks).setTimeoutMs(60_000);
            request.topicData().add(topic(name, batches));
            return request;
        }

        PartitionProduceResponse produce(RawKafka raw, ByteBuffer batch) {
            return only(raw.ask(request(-1, batch), NEWEST, ProduceResponseData.class));
        }

        /** Uses a new connection, because the broker may close one after a stale batch. */
        short errorOf(ByteBuffer batch) {
            try (RawKafka raw = cluster.raw(leader)) {
                return produce(raw, batch.duplicate()).errorCode();
            }
        }

        void grow(int partitions) throws Exception {
            try (var admin = cluster.admin()) {
                admin.createPartitions(Map.of(name, NewPartitions.increaseTo(partitions)))
                        .all()
                        .get();
            }
        }

        int partitionsTold(RawKafka raw) {
            var request = new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(name)));
            return raw.ask(request, NEWEST, MetadataResponseData.class)
                    .topics()
                    .find(name)
                    .partitions()
                    .size();
        }

        long offsetAt(long timeMillis) {
            return FetchServiceGrpc.newBlockingStub(client.channel())
                    .listOffsets(ListOffsetsRequest.newBuilder()
                            .setTopic(name)
                            .setTimeMillis(timeMillis)
                            .build())
                    .getOffset();
        }

        List<Placed> readNatively() {
            List<Placed> records = new ArrayList<>();
            long offset = 0;
            FetchResponse answer = client.fetch(name, 0, offset);
            while (!answer.getBatches().isEmpty()) {
                for (RecordBatch batch : RecordBatches.of(answer.getBatches().asReadOnlyByteBuffer())) {
                    assertThat(batch.hasKafkaRecords()).isFalse();
                    records.addAll(batch.isControl() ? List.of() : KafkaLibrary.walked(batch));
                    offset = batch.nextOffset();
                }
                answer = client.fetch(name, 0, offset);
            }
            return records;
        }
    }
}
