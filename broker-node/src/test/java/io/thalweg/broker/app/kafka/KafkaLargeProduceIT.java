package io.thalweg.broker.app.kafka;

import static io.thalweg.broker.app.TestCluster.soon;
import static io.thalweg.broker.record.KafkaLibrary.records;
import static io.thalweg.broker.record.KafkaLibrary.sent;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.kafka.BatchMemory;
import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Produce requests that the broker appends while they arrive. */
final class KafkaLargeProduceIT {

    private static final String TOPIC = "large";
    private static final int VERSION = 9;
    private static final ByteBuffer BATCH = sent(Codec.NONE, records(1, 1_000_000));
    private static final ByteBuffer SMALL = sent(Codec.NONE, records(1, 1));

    @TempDir
    static Path folder;

    private static KafkaCluster cluster;

    private final List<RawKafka> clients = new ArrayList<>();

    @BeforeAll
    static void start() {
        cluster = KafkaCluster.start(folder, 1);
        cluster.createTopic(TOPIC, 1, Map.of());
    }

    @AfterEach
    void releaseAllMemory() {
        clients.forEach(RawKafka::close);
        soon(() -> assertThat(heldBytes()).isZero());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldAppendARequestOfAlmost100MibInOrderWithItsNeighbors() {
        RawKafka raw = connect();
        raw.send(request(List.of(SMALL)), VERSION);
        raw.send(request(Collections.nCopies(104, BATCH)), 7);
        raw.send(request(List.of(SMALL)), VERSION);

        List<PartitionProduceResponse> results = new ArrayList<>(receive(raw, VERSION));
        results.addAll(receive(raw, 7));
        results.addAll(receive(raw, VERSION));

        assertThat(errors(results)).hasSize(106).containsOnly(Errors.NONE);
        long first = results.get(0).baseOffset();
        for (int i = 0; i < results.size(); i++) {
            assertThat(results.get(i).baseOffset()).isEqualTo(first + i);
        }
    }

    @Test
    void shouldRejectBadBatchesOneByOne() {
        ByteBuffer damaged = sent(Codec.NONE, records(1, 9)).put(70, (byte) 1);
        ProduceRequestData request = request(List.of(ByteBuffer.allocate(40 << 20), damaged, BATCH, BATCH));
        request.topicData().iterator().next().partitionData().get(2).setIndex(1);
        RawKafka raw = connect();

        raw.send(request, VERSION);

        assertThat(errors(receive(raw, VERSION)))
                .containsExactly(
                        Errors.MESSAGE_TOO_LARGE,
                        Errors.CORRUPT_MESSAGE,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        Errors.NONE);
    }

    @Test
    void shouldSendNoResponseForAcksZero() {
        RawKafka raw = connect();

        raw.send(request(Collections.nCopies(3, BATCH)).setAcks((short) 0), VERSION);

        assertThat(raw.ask(new ApiVersionsRequestData(), 0, ApiVersionsResponseData.class)
                        .apiKeys())
                .isNotEmpty();
    }

    @Test
    void shouldCloseTheConnectionOfAMalformedRequest() {
        byte[] frame = Arrays.copyOf(RawKafka.frame(request(Collections.nCopies(3, BATCH)), VERSION, 0), 2_500_000);
        ByteBuffer.wrap(frame).putInt(frame.length - Integer.BYTES);
        RawKafka raw = connect();

        raw.write(Arrays.copyOf(frame, 2_001_000));

        assertThat(raw.awaitEnd()).isEmpty();
    }

    /** A rejection would reorder their records, as they send without idempotence. */
    @Test
    void shouldServeMoreSendersThanItsMemoryHoldsWithoutRejectingAny() throws Exception {
        byte[] frame = RawKafka.frame(request(Collections.nCopies(3, BATCH)), VERSION, 0);
        int senders = 48;
        int head = 50_000;
        List<Callable<List<Errors>>> remainders = new ArrayList<>();
        for (int sender = 0; sender < senders; sender++) {
            RawKafka raw = connect();
            raw.write(Arrays.copyOf(frame, head));
            remainders.add(() -> {
                for (int from = head; from < frame.length; from += head) {
                    raw.write(Arrays.copyOfRange(frame, from, Math.min(frame.length, from + head)));
                }
                return errors(receive(raw, VERSION));
            });
        }
        soon(() -> assertThat(heldBytes()).isGreaterThan(BatchMemory.MAX_BYTES - BATCH.remaining()));
        assertThat(heldBytes()).isLessThan(BatchMemory.MAX_BYTES + senders * (65L << 10));

        ExecutorService threads = Executors.newFixedThreadPool(senders);
        try {
            for (Future<List<Errors>> errors : threads.invokeAll(remainders)) {
                assertThat(errors.get()).containsExactly(Errors.NONE, Errors.NONE, Errors.NONE);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void shouldServeSmallRequestsBesideStalledSendersAndEvictThemForALargeOne() {
        ProduceRequestData large = request(Collections.nCopies(3, BATCH));
        byte[] head = Arrays.copyOf(RawKafka.frame(large, VERSION, 0), 1_000);
        for (int sender = 0; sender < BatchMemory.MAX_BYTES / BATCH.remaining(); sender++) {
            connect().write(head);
        }
        soon(() -> assertThat(heldBytes()).isGreaterThan(BatchMemory.MAX_BYTES - BATCH.remaining()));
        RawKafka sound = connect();

        sound.send(request(List.of(BATCH)), VERSION);
        assertThat(errors(receive(sound, VERSION))).containsExactly(Errors.NONE);
        assertThat(heldBytes()).isGreaterThan(BatchMemory.MAX_BYTES - BATCH.remaining());
        sound.send(large, VERSION);

        assertThat(errors(receive(sound, VERSION))).containsOnly(Errors.NONE);
        assertThat(clients.get(0).awaitEnd()).isEmpty();
    }

    private RawKafka connect() {
        RawKafka raw = cluster.raw(1);
        clients.add(raw);
        return raw;
    }

    private static ProduceRequestData request(List<ByteBuffer> batches) {
        var topic = new TopicProduceData().setName(TOPIC);
        batches.forEach(batch -> topic.partitionData()
                .add(new PartitionProduceData().setRecords(MemoryRecords.readableRecords(batch.duplicate()))));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData().add(topic);
        return request;
    }

    private static List<PartitionProduceResponse> receive(RawKafka raw, int version) {
        return raw.receive(version, ProduceResponseData.class)
                .responses()
                .iterator()
                .next()
                .partitionResponses();
    }

    private static List<Errors> errors(List<PartitionProduceResponse> results) {
        return results.stream()
                .map(result -> Errors.forCode(result.errorCode()))
                .toList();
    }

    private static long heldBytes() {
        return (long) cluster.metric(1, "thalweg_memory_bytes", "part=\"kafka\"");
    }
}
