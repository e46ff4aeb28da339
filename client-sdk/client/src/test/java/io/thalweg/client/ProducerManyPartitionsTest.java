package io.thalweg.client;

import static io.thalweg.proto.v1.ErrorReason.ERROR_REASON_LEASE_EXPIRED;
import static io.thalweg.proto.v1.ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeBroker;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.harness.Slow;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A producer with more partitions than it may have batches in flight. The first broker leads all of them. */
@Timeout(60)
@Slow
final class ProducerManyPartitionsTest {
    private static final int MAX_IN_FLIGHT = 2_048;
    private static final int PARTITIONS = 4_200;
    private static final int LAST = PARTITIONS - 1;
    private static final int BATCH_BYTES = 1_024;
    private static final Duration DELIVERY_TIMEOUT = Duration.ofHours(1);
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);

    private final DeadlineClock clock = new DeadlineClock();
    private final Semaphore clientLoop = new Semaphore(1);
    private FakeCluster cluster;
    private FakeBroker first;
    private FakeBroker second;
    private ThalwegClient client;
    private Producer<String, String> producer;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.start(2);
        first = cluster.broker(1);
        second = cluster.broker(2);
        cluster.createTopic("orders", PARTITIONS);
        moveLeaders(0, PARTITIONS, first);
        client = cluster.client().connect(this::nanos);
        producer = client.producer(Serdes.string(), Serdes.string())
                .batchSize(BATCH_BYTES)
                .compression(Compression.NONE)
                .deliveryTimeout(DELIVERY_TIMEOUT)
                .build();
    }

    @AfterEach
    void stop() {
        clock.resume();
        // The close reports the records of stalled partitions.
        var _ = catchThrowable(() -> producer.close(Duration.ZERO));
        client.close();
        cluster.close();
    }

    @Test
    void shouldBoundAFlushAndItsRetriesAfterALostConnection() {
        first.swallowAnswers(true);
        var older = flush(0, PARTITIONS);
        assertRequestsStopAt(first, MAX_IN_FLIGHT);
        var newer = flush(0, PARTITIONS);

        first.breakStreams();
        assertRequestsStopAt(first, 2 * MAX_IN_FLIGHT);
        first.swallowAnswers(false);
        first.breakStreams();

        assertStoredAt(0, older);
        assertStoredAt(1, newer);
    }

    @Test
    void shouldBoundRetriesWhenTwoFullConnectionsGetOneLeader() {
        moveLeaders(0, PARTITIONS / 2, second);
        first.swallowAnswers(true);
        second.swallowAnswers(true);
        var sends = flush(0, PARTITIONS);
        first.awaitRequests(MAX_IN_FLIGHT);
        second.awaitRequests(MAX_IN_FLIGHT);

        moveLeaders(0, PARTITIONS, second);
        assertRequestsStopAt(second, MAX_IN_FLIGHT);
        first.swallowAnswers(false);
        moveLeaders(0, PARTITIONS, first);

        assertStoredAt(0, sends);
    }

    @Test
    void shouldServePartitionsInTurnThroughTheLastFreeSlot() {
        stallAllSlotsButOne();
        List<CompletableFuture<RecordMetadata>> busy =
                IntStream.range(0, 500).mapToObj(i -> sendFullBatch(LAST)).toList();
        // The partition stays busy for as long as the producer is open.
        busy.forEach(this::repeatWhenStored);

        assertStoredAt(0, flush(LAST - 100, LAST));
    }

    @Test
    void shouldNotLetAFewStalledPartitionsBlockAHealthyOne() {
        first.ignoreAppendsTo(partition -> partition != LAST);
        IntStream.range(0, 128 * 17).forEach(i -> sendFullBatch(i % 128));
        producer.flush();
        first.awaitRequests(MAX_IN_FLIGHT / 2);

        for (int offset = 0; offset < 50; offset++) {
            assertStoredAt(offset, flush(LAST, PARTITIONS));
        }
    }

    @Test
    void shouldBackOffWhenOnlyPartOfARetryFitsTheLimit() {
        moveLeaders(LAST, PARTITIONS, second);
        second.ignoreAppends(true);
        var older = flush(LAST, PARTITIONS);
        second.awaitRequests(1);
        var newer = flush(LAST, PARTITIONS);
        second.awaitRequests(2);
        stallAllSlotsButOne();

        clock.stop();
        first.refuseNext(3, ERROR_REASON_NOT_ENOUGH_REPLICAS);
        moveLeaders(LAST, PARTITIONS, first);
        assertRequestsStopAt(first, MAX_IN_FLIGHT);
        clock.resume();

        assertStoredAt(0, older);
        assertStoredAt(1, newer);
    }

    @Test
    void shouldExpireSentAndBlockedRecordsAndFreeTheirSlots() {
        first.ignoreAppends(true);
        var sends = flush(0, PARTITIONS);
        assertRequestsStopAt(first, MAX_IN_FLIGHT);
        CompletableFuture<Void> flushed = producer.flush();

        clock.advance(DELIVERY_TIMEOUT);

        assertThatThrownBy(flushed::join).hasMessageContaining(PARTITIONS + " records were not delivered");
        assertThat(sends)
                .map(send -> ThalwegException.from(catchThrowable(send::get)).reason())
                .containsOnly(ErrorReason.TIMED_OUT, ErrorReason.DELIVERY_EXPIRED)
                .filteredOn(ErrorReason.TIMED_OUT::equals)
                .hasSize(MAX_IN_FLIGHT);
        first.ignoreAppends(false);
        assertStoredAt(0, flush(0, PARTITIONS));
    }

    @Test
    void shouldResumeAllPartitionsThatDoubtTheLeaderWithFewMetadataRequests() {
        assertStoredAt(0, flush(0, 500));
        IntStream.range(0, 500).forEach(i -> cluster.partition("orders", i).forgetProducers());
        first.answerWatchesLate();
        second.answerWatchesLate();

        var sends = flush(0, 500);
        first.awaitRequests(1_000);
        Awaitility.await().atMost(MAX_WAIT).until(() -> {
            cluster.changed();
            return sends.stream().allMatch(CompletableFuture::isDone);
        });

        assertStoredAt(1, sends);
        assertThat(watchRequests()).isLessThan(50);
    }

    @Test
    void shouldCombineTheMetadataRequestsOfNewTopics() {
        List<String> topics = IntStream.range(0, 200).mapToObj(i -> "new-" + i).toList();
        topics.forEach(topic -> cluster.createTopic(topic, 1));
        moveLeaders(1, 2, second);
        assertStoredAt(0, flush(0, 2));
        // An expired lease replaces the metadata stream once. After that, it only makes the loop read the clock.
        clock.stop();
        int before = watchRequests();
        first.refuseNext(2, ERROR_REASON_LEASE_EXPIRED);
        second.refuseNext(1, ERROR_REASON_LEASE_EXPIRED);
        flush(0, 2);
        Awaitility.await().until(() -> watchRequests() > before);

        List<CompletableFuture<RecordMetadata>> sends;
        clientLoop.acquireUninterruptibly();
        try {
            flush(2, 3);
            Awaitility.await().until(clientLoop::hasQueuedThreads);
            sends = topics.stream().map(topic -> producer.send(topic, "k", "v")).toList();
        } finally {
            clientLoop.release();
        }
        clock.resume();

        assertStoredAt(0, sends);
        assertThat(watchRequests()).isLessThan(50);
    }

    /** Blocks the client's loop when it reads the clock, while the test has the permit. */
    private long nanos() {
        if (Thread.currentThread().getName().endsWith("-loop")) {
            clientLoop.acquireUninterruptibly();
            clientLoop.release();
        }
        return clock.nanos();
    }

    private int watchRequests() {
        return first.watchRequests() + second.watchRequests();
    }

    private void moveLeaders(int from, int to, FakeBroker leader) {
        IntStream.range(from, to).forEach(partition -> cluster.moveLeaderSilently("orders", partition, leader.id()));
        cluster.changed();
    }

    private void stallAllSlotsButOne() {
        first.ignoreAppendsTo(partition -> partition < MAX_IN_FLIGHT - 1);
        flush(0, MAX_IN_FLIGHT - 1);
        first.awaitRequests(MAX_IN_FLIGHT - 1);
    }

    /** Sends one record to each partition of the range, and starts a flush. */
    private List<CompletableFuture<RecordMetadata>> flush(int from, int to) {
        var sends = IntStream.range(from, to)
                .mapToObj(partition -> send(partition, "v"))
                .toList();
        producer.flush();
        return sends;
    }

    private void repeatWhenStored(CompletableFuture<RecordMetadata> send) {
        send.thenRun(() -> repeatWhenStored(sendFullBatch(LAST)));
    }

    private CompletableFuture<RecordMetadata> sendFullBatch(int partition) {
        return send(partition, "v".repeat(BATCH_BYTES));
    }

    private CompletableFuture<RecordMetadata> send(int partition, String value) {
        return producer.send(ProducerRecord.<String, String>of("orders", value).toPartition(partition));
    }

    /** A duplicate or a reordered record would change the offset. */
    private static void assertStoredAt(long offset, List<CompletableFuture<RecordMetadata>> sends) {
        assertThat(CompletableFuture.allOf(sends.toArray(CompletableFuture<?>[]::new)))
                .succeedsWithin(MAX_WAIT);
        assertThat(sends).map(send -> send.join().offset()).containsOnly(offset);
    }

    /** The count must hold across a tick that checks all partitions. */
    private static void assertRequestsStopAt(FakeBroker broker, int count) {
        broker.awaitRequests(count);
        Awaitility.await()
                .failFast("more than " + count + " requests", () -> broker.requests() > count)
                .during(Duration.ofMillis(300))
                .until(() -> broker.requests() == count);
    }
}
