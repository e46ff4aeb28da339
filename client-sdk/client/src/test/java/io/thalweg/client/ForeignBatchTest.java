package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.client.internal.batching.KafkaSections;
import io.thalweg.client.internal.batching.LinkedFrames;
import io.thalweg.proto.v1.ClusterServiceGrpc;
import io.thalweg.proto.v1.MetadataRequest;
import io.thalweg.proto.v1.ProduceRequest;
import io.thalweg.proto.v1.ProduceResponse;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import io.thalweg.proto.v1.Record;
import io.thalweg.proto.v1.RecordSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Batches of a client that was written after the documents alone, and not always well: a reader believes the header,
 * and skips nothing in silence.
 */
@Timeout(60)
final class ForeignBatchTest {
    private static final TopicPartition P0 = new TopicPartition("foreign", 0);
    private static final int HEADER = 92;
    private static final int NONE = 0;
    private static final int GZIP = 1;
    private static final int LZ4 = 3;
    private static final int KAFKA_RECORDS = 1 << 8;

    private FakeCluster cluster;
    private ThalwegClient client;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.start(1);
        cluster.createTopic("foreign", 1);
        client = cluster.client().connect();
        channel = ManagedChannelBuilder.forTarget(cluster.bootstrap())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        client.close();
        cluster.close();
    }

    private void produce(int codec, int count, byte[] section) {
        produce(codec, count, count, section);
    }

    private void produce(int attributes, int count, int offsets, byte[] section) {
        ByteString topicId = ClusterServiceGrpc.newBlockingStub(channel)
                .getMetadata(MetadataRequest.newBuilder().addTopics("foreign").build())
                .getTopics(0)
                .getTopicId();
        ByteBuffer batch = ByteBuffer.allocate(HEADER + section.length);
        batch.put(0, (byte) 1).putShort(1, (short) attributes).putInt(4, batch.capacity());
        batch.putInt(36, count).putInt(40, offsets - 1);
        batch.putLong(60, -1).putInt(68, -1).putLong(72, -1);
        batch.put(HEADER, section);
        CRC32C crc = new CRC32C();
        crc.update(topicId.asReadOnlyByteBuffer());
        crc.update(new byte[4]);
        crc.update(batch.array(), 0, 8);
        crc.update(batch.array(), 36, batch.capacity() - 36);
        batch.putInt(32, (int) crc.getValue());

        Stored stored = new Stored();
        StreamObserver<ProduceRequest> out = ProduceServiceGrpc.newStub(channel).produceStream(stored);
        out.onNext(ProduceRequest.newBuilder()
                .setTopicId(topicId)
                .setBatch(ByteString.copyFrom(batch.array()))
                .build());
        assertThat(stored.answer.join().hasError()).isFalse();
        out.onCompleted();
    }

    private static final class Stored implements StreamObserver<ProduceResponse> {
        private final CompletableFuture<ProduceResponse> answer = new CompletableFuture<>();

        @Override
        public void onNext(ProduceResponse response) {
            answer.complete(response);
        }

        @Override
        public void onError(Throwable failure) {
            answer.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {}
    }

    private static byte[] section(String... values) {
        RecordSet.Builder set = RecordSet.newBuilder();
        for (String value : values) {
            set.addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8(value)));
        }
        return set.build().toByteArray();
    }

    private static byte[] gzip(byte[] data) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(data);
        }
        return packed.toByteArray();
    }

    private Consumer<String, String> consumer() {
        Consumer<String, String> consumer =
                client.consumer(Serdes.string(), Serdes.string()).build();
        consumer.assign(List.of(P0));
        return consumer;
    }

    private static List<String> read(Consumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        for (int polls = 0; values.size() < count && polls < 100; polls++) {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
        }
        return values;
    }

    /** Every poll says so, until the application seeks behind the batch. */
    private static void assertStuck(Consumer<String, String> consumer, long offset) {
        for (int polls = 0; polls < 3; polls++) {
            assertThatThrownBy(() -> read(consumer, 1)).isInstanceOfSatisfying(ThalwegException.class, e -> {
                assertThat(e.reason()).isEqualTo(ErrorReason.CORRUPT_BATCH);
                assertThat(e.details()).containsEntry("offset", Long.toString(offset));
            });
        }
    }

    @Test
    void shouldReadNoRecordThatTheHeaderDoesNotAnnounce() throws Exception {
        produce(GZIP, 1, gzip(section("one", "phantom", "phantom", "phantom")));
        for (String value : List.of("two", "three", "four", "five")) {
            produce(NONE, 1, section(value));
        }
        try (Consumer<String, String> consumer = consumer()) {
            assertThat(read(consumer, 5)).containsExactly("one", "two", "three", "four", "five");
            assertThat(consumer.position(P0)).isEqualTo(5);
        }
    }

    @Test
    void shouldFailWhereRecordsAreMissingThatTheHeaderAnnounces() throws Exception {
        produce(GZIP, 5, gzip(section("one")));
        produce(NONE, 1, section("six"));
        try (Consumer<String, String> consumer = consumer()) {
            assertThat(read(consumer, 1)).containsExactly("one");
            assertStuck(consumer, 1);
            consumer.seek(P0, 5);
            assertThat(read(consumer, 1)).containsExactly("six");
        }
    }

    @Test
    void shouldFailAtAMalformedRecordBehindGoodOnes() {
        byte[] damaged = section("one", "two", "three");
        damaged[section("one", "two").length + 1] = 100; // the length of the third record
        produce(NONE, 3, damaged);
        produce(NONE, 1, section("four"));
        try (Consumer<String, String> consumer = consumer()) {
            assertThat(read(consumer, 2)).containsExactly("one", "two");
            assertStuck(consumer, 2);
            consumer.seek(P0, 3);
            assertThat(read(consumer, 1)).containsExactly("four");
        }
    }

    @Test
    void shouldMovePastTheEmptyOffsetsOfASparseKafkaBatch() {
        byte[] sparse = KafkaSections.concat(KafkaSections.record(2, 0, "two"), KafkaSections.record(5, 0, "five"));
        produce(KAFKA_RECORDS, 2, 8, sparse);
        try (Consumer<String, String> consumer = consumer()) {
            assertThat(consumer.poll(Duration.ofSeconds(10)))
                    .map(record -> record.offset() + " " + record.value())
                    .containsExactly("2 two", "5 five");
            assertThat(consumer.position(P0)).isEqualTo(8);
            consumer.seek(P0, 3);
            assertThat(read(consumer, 1)).containsExactly("five");
        }
    }

    @Test
    void shouldReadLz4FramesWithLinkedBlocks() {
        produce(LZ4, 1, LinkedFrames.linked());
        produce(NONE, 1, section("after"));
        try (Consumer<String, String> consumer = consumer()) {
            assertThat(read(consumer, 2)).containsExactly(LinkedFrames.value(), "after");
        }
    }

    @Test
    void shouldReturnLaterWhatAPollHadReadWhenItFailed() {
        produce(NONE, 3, section("one", "two", "three"));
        List<String> seen = new ArrayList<>();
        try (Consumer<String, String> consumer = client.<String, String>consumer(Serdes.string(), (topic, data) -> {
                    String value = Serdes.string().deserialize(topic, data);
                    if (value.equals("three") && !seen.contains(value)) {
                        seen.add(value);
                        throw new OutOfMemoryError("for a moment");
                    }
                    return value;
                })
                .build()) {
            consumer.assign(List.of(P0));
            assertThatThrownBy(() -> read(consumer, 3)).isInstanceOf(OutOfMemoryError.class);
            assertThat(read(consumer, 3)).containsExactly("one", "two", "three");
        }
    }
}
