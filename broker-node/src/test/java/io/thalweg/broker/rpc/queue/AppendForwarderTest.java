package io.thalweg.broker.rpc.queue;

import static io.thalweg.broker.rpc.queue.TwoBrokers.reason;
import static io.thalweg.broker.rpc.queue.TwoBrokers.result;
import static io.thalweg.broker.rpc.queue.TwoBrokers.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.producer.ProducerCheck;
import io.thalweg.broker.producer.ProducerTable;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.rpc.produce.AppendBudget;
import io.thalweg.broker.rpc.produce.BatchIntake;
import io.thalweg.broker.rpc.queue.leader.AppendForwarder;
import io.thalweg.broker.rpc.queue.leader.ForwardedDeadLetters;
import io.thalweg.broker.rpc.queue.leader.Retries;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.share.DeadLetterWriter;
import io.thalweg.broker.runtime.share.DeadLetterWriter.Letter;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.codec.hash.Murmur2;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ProduceResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class AppendForwarderTest {
    private static final Map<String, String> DEAD_LETTERS =
            Map.of(TopicConfig.DEAD_LETTERS, "true", "max.message.bytes", "2000");

    private final TwoBrokers brokers = new TwoBrokers();
    private final AppendBudget budget = new AppendBudget(100, 1);
    private final AppendForwarder forwarder = new AppendForwarder(
            brokers.view, brokers.images, brokers.leaders, budget, new Retries(brokers.thread, System::nanoTime));
    private final DeadLetterWriter deadLetters = new ForwardedDeadLetters(forwarder);
    private final PartitionId remote = new PartitionId(brokers.topic("jobs", 2).id(), 1);
    private final RecordBatch batch = new BatchBuilder(BatchIntake.seed(remote))
            .add(new byte[1], new byte[100], 5)
            .build();
    private final AtomicBoolean abandoned = new AtomicBoolean();

    @AfterEach
    void stop() {
        brokers.close();
    }

    @Test
    void shouldCarryAnAppendAndCountItsMemoryMeanwhile() throws InterruptedException {
        CompletableFuture<ProduceResponse> response = append();
        TwoBrokers.Append arrived = brokers.nextAppend();

        assertThat(arrived.broker()).isEqualTo(2);
        assertThat(arrived.request().batch().bytes()).isEqualTo(batch.bytes());
        assertThat(arrived.request().acks()).isEqualTo(Acks.LEADER);
        assertThat(arrived.request().expectedLogEnd()).hasValue(7);
        assertThat(reason(append())).isEqualTo(ErrorReason.ERROR_REASON_OVERLOADED);
        arrived.succeed();
        assertThat(result(response).getBaseOffset()).isEqualTo(7);
        assertThat(budget.held()).isZero();
    }

    @Test
    void shouldRepeatAnAppendThatReachedNoLeader() throws InterruptedException {
        CompletableFuture<ProduceResponse> response = append();

        brokers.nextAppend().fail(ErrorReason.ERROR_REASON_NOT_LEADER);
        brokers.nextAppend().succeed();

        assertThat(result(response).getBaseOffset()).isEqualTo(7);
    }

    @ParameterizedTest
    @EnumSource(names = {"ERROR_REASON_LEADERSHIP_LOST", "ERROR_REASON_TIMED_OUT", "ERROR_REASON_INTERNAL"})
    void shouldNotRepeatAnAppendWithAnUnknownOutcome(ErrorReason indefinite) throws InterruptedException {
        CompletableFuture<ProduceResponse> response = append();

        brokers.nextAppend().fail(indefinite);

        assertThat(reason(response)).isEqualTo(indefinite);
        assertThat(brokers.appends).isEmpty();
    }

    @Test
    void shouldNotRepeatAnAppendWhoseLeaderDied() throws InterruptedException {
        CompletableFuture<ProduceResponse> response = append();
        brokers.nextAppend();

        brokers.killSecond();
        brokers.fenceSecond();

        assertThat(reason(response)).isEqualTo(ErrorReason.ERROR_REASON_LEADERSHIP_LOST);
        assertThat(brokers.appends).isEmpty();
        assertThat(budget.held()).isZero();
    }

    @Test
    void shouldWaitForTheNextLeaderIfTheOldOneWasDeadBefore() throws InterruptedException {
        brokers.killSecond();
        CompletableFuture<ProduceResponse> response = append();
        soon(() -> assertThat(brokers.dials).hasValueGreaterThan(1));

        brokers.fenceSecond();
        TwoBrokers.Append arrived = brokers.nextAppend();

        assertThat(arrived.broker()).isEqualTo(1);
        assertThat(budget.held()).as("a local leader counts the batch itself").isZero();
        arrived.succeed();
        assertThat(result(response).getBaseOffset()).isEqualTo(7);
    }

    @Test
    void shouldNotSendForAClientThatHasGivenUp() {
        brokers.killSecond();
        CompletableFuture<ProduceResponse> response = append();

        abandoned.set(true);
        brokers.fenceSecond();

        assertThat(reason(response)).isIn(ErrorReason.ERROR_REASON_NOT_LEADER, ErrorReason.ERROR_REASON_TIMED_OUT);
        assertThat(brokers.appends).isEmpty();
    }

    @Test
    void shouldSendEachDeadLetterToItsKeysPartitionInOrderWhateverItsSize() throws InterruptedException {
        brokers.topic("dead", 2, DEAD_LETTERS);
        byte[] key = "c-42".getBytes(StandardCharsets.UTF_8);
        List<Letter> records = IntStream.of(800, 801, 5_000)
                .mapToObj(size -> new Letter(size, PlainRecord.of(key, new byte[size], 5)))
                .toList();

        CompletableFuture<Void> written = deadLetters.append("dead", records);

        brokers.nextAppend().fail(ErrorReason.ERROR_REASON_NOT_LEADER);
        for (Letter letter : records) {
            TwoBrokers.Append append = brokers.nextAppend();
            assertThat(append.request().batch().producerId()).isEqualTo((1L << 62) + letter.id());
            assertThat(append.request().batch().recordCount()).isEqualTo(1);
            assertThat(append.request().partition().index()).isEqualTo(Murmur2.partition(key, 2));
            assertThat(append.request().acks()).isEqualTo(Acks.ALL);
            assertThat(written).isNotDone();
            append.succeed();
        }
        assertThat(written).succeedsWithin(TwoBrokers.TIMEOUT);
    }

    @Test
    void shouldRepeatADeadLetterSoThatItsPartitionRecognizesIt() throws InterruptedException {
        brokers.topic("dead", 2, DEAD_LETTERS);
        deadLetters.append("dead", List.of(new Letter(7, PlainRecord.of(null, new byte[1], 5))));
        AppendRequest first = brokers.nextAppend().request();
        var producers = new ProducerTable();
        first.batch().stamp(0, 1, 5);
        producers.appended(first.batch());

        PlainRecord later = PlainRecord.of(null, new byte[2], 9);
        deadLetters.append("dead", List.of(new Letter(6, later), new Letter(7, later)));

        assertThat(producers.check(brokers.nextAppend().request().batch())).isInstanceOf(ProducerCheck.Next.class);
        AppendRequest repeated = brokers.nextAppend().request();
        assertThat(repeated.partition()).isEqualTo(first.partition());
        assertThat(producers.check(repeated.batch())).isInstanceOf(ProducerCheck.Duplicate.class);
    }

    @Test
    void shouldWriteNoDeadLetterUnlessTheTopicTakesAllOfThem() {
        brokers.topic("dead", 1, DEAD_LETTERS);
        var small = new Letter(1, PlainRecord.of(null, new byte[1], 5));
        var huge = new Letter(2, PlainRecord.of(null, new byte[TopicConfig.MAX_MESSAGE_BYTES_LIMIT], 5));

        assertThat(List.of("jobs", "absent"))
                .map(topic -> reason(deadLetters.append(topic, List.of(small))))
                .containsOnly(ErrorReason.ERROR_REASON_INVALID_CONFIG);
        assertThatThrownBy(() -> result(deadLetters.append("dead", List.of(small, huge))))
                .cause()
                .isInstanceOfSatisfying(
                        ShareException.class, e -> assertThat(e.error()).isEqualTo(ShareError.LIMIT_REACHED));
        assertThat(brokers.appends).isEmpty();
    }

    private CompletableFuture<ProduceResponse> append() {
        var request = new AppendRequest(remote, batch, Acks.LEADER, OptionalLong.of(7), 30_000);
        return forwarder.append(request, TwoBrokers.TIMEOUT.toNanos(), abandoned::get);
    }
}
