package io.thalweg.broker.app;

import static io.thalweg.broker.app.RawTransactions.reason;
import static io.thalweg.broker.app.RawTransactions.retried;
import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.thalweg.proto.v1.AbortTransactionRequest;
import io.thalweg.proto.v1.AddOffsetsRequest;
import io.thalweg.proto.v1.CommitOffsetsRequest;
import io.thalweg.proto.v1.CutLog;
import io.thalweg.proto.v1.CutTransaction;
import io.thalweg.proto.v1.DeleteTopicRequest;
import io.thalweg.proto.v1.DescribeTopicRequest;
import io.thalweg.proto.v1.DescribeTransactionRequest;
import io.thalweg.proto.v1.DescribeTransactionResponse;
import io.thalweg.proto.v1.EndTransactionRequest;
import io.thalweg.proto.v1.FetchOffsetsRequest;
import io.thalweg.proto.v1.FetchRequest;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.FindCoordinatorRequest;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.InitTransactionsRequest;
import io.thalweg.proto.v1.ListTransactionsRequest;
import io.thalweg.proto.v1.OffsetCommit;
import io.thalweg.proto.v1.TakeCutResponse;
import io.thalweg.proto.v1.TransactionRef;
import io.thalweg.proto.v1.TransactionState;
import io.thalweg.proto.v1.TransactionSummary;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transactions on three brokers, through the generated stubs. Each test has its own topic and transactional id. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class TransactionsIT {
    private static final int PARTITIONS = 3;
    private static final Duration ABANDONED_TIMEOUT = Duration.ofSeconds(12);

    private final TestCluster cluster;
    private final List<Integer> running = new ArrayList<>(List.of(1, 2, 3));

    TransactionsIT(@TempDir Path directory) {
        cluster = TestCluster.start(directory, 3);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void shouldShowCommittedRecordsInAllPartitionsAndHideTheOthers() {
        RawTransactions producer = producerWithTopic("basic");
        TransactionRef first = producer.init(0);
        sendToAll(producer, first, "committed");

        assertThat(values("basic", 0)).isEmpty();
        assertThat(client().admin()
                        .describeTopic(DescribeTopicRequest.newBuilder()
                                .setName("basic")
                                .build())
                        .getPositionsList())
                .hasSize(PARTITIONS)
                .allSatisfy(at ->
                        assertThat(at.getBlockingTransaction().getNumber()).isEqualTo(first.getNumber()));
        assertThat(describe(producer).getPartitions(0).getPartitionsList()).containsExactlyInAnyOrder(0, 1, 2);
        soon(() -> assertThat(metric("thalweg_transactions_open")).isPositive());
        assertThat(metric("thalweg_log_stable_offset_lag")).isGreaterThanOrEqualTo(PARTITIONS);

        TransactionRef second = producer.end(first, true);
        assertThat(producer.end(first, true)).as("a repeated end").isEqualTo(second);
        sendToAll(producer, second, "aborted");
        TransactionRef third = producer.end(second, false);
        sendToAll(producer, third, "last");
        producer.end(third, true);

        awaitInAll("basic", "committed", "last");
        soon(() -> assertThat(metric("thalweg_transactions_committed_total")).isGreaterThanOrEqualTo(2));
    }

    @Test
    void shouldFenceTheEarlierProducerOfAnId() {
        RawTransactions producer = producerWithTopic("fenced");
        TransactionRef zombie = producer.init(0);
        producer.send(zombie, "fenced", 0, 0, "zombie");

        TransactionRef current = producer.init(0);

        assertThat(reason(() -> producer.send(zombie, "fenced", 1, 0, "zombie")))
                .isEqualTo("PRODUCER_FENCED");
        assertThat(reason(() -> producer.end(zombie, true))).isEqualTo("PRODUCER_FENCED");
        sendToAll(producer, current, "current");
        producer.end(current, true);
        awaitInAll("fenced", "current");
    }

    @Test
    void shouldAbortATransactionAfterItsTimeout() {
        RawTransactions producer = producerWithTopic("late");
        TransactionRef late = producer.init(1_000);
        producer.send(late, "late", 0, 0, "late");
        leader("late", 0).produce("late", 0, "plain");

        soon(() -> assertThat(values("late", 0)).containsExactly("plain"));

        assertThat(reason(() -> producer.end(late, true))).isEqualTo("TRANSACTION_ABORTED");
        assertThat(reason(() -> producer.init(Integer.MAX_VALUE))).isEqualTo("TRANSACTION_LIMIT_REACHED");
    }

    @Test
    void shouldAbortOnlyTheNamedTransactionForAnOperator() {
        RawTransactions producer = producerWithTopic("stuck");
        TransactionRef stuck = producer.init(0);
        producer.send(stuck, "stuck", 0, 0, "stuck");
        leader("stuck", 0).produce("stuck", 0, "plain");
        var open = ListTransactionsRequest.newBuilder()
                .addStates(TransactionState.TRANSACTION_STATE_OPEN)
                .addProducerIds(stuck.getProducerId())
                .build();

        assertThat(producer.atCoordinator(stub -> stub.listTransactions(open)).getTransactionsList())
                .extracting(TransactionSummary::getTransactionalId)
                .containsExactly("stuck");
        assertThat(abort(producer, stuck.getNumber() + 1)).isFalse();
        assertThat(abort(producer, stuck.getNumber())).isTrue();

        soon(() -> assertThat(values("stuck", 0)).containsExactly("plain"));
        assertThat(producer.atCoordinator(stub -> stub.listTransactions(open)).getTransactionsList())
                .isEmpty();
        assertThat(reason(() -> producer.end(stuck, true))).isEqualTo("TRANSACTION_ABORTED");
    }

    @Test
    void shouldWithholdAGroupsOffsetsUntilTheTransactionEnds() {
        RawTransactions producer = producerWithTopic("offsets");
        ByteString topic = client().metadata("offsets").getTopics(0).getTopicId();
        TransactionRef first = producer.init(0);
        addOffset(first, topic, 5);

        assertThat(reason(this::fetchOffsets)).isEqualTo("OVERLOADED");

        TransactionRef second = producer.end(first, true);
        assertThat(retried(this::fetchOffsets)).containsExactly(5L);
        addOffset(second, topic, 9);
        producer.end(second, false);
        assertThat(retried(this::fetchOffsets)).containsExactly(5L);
    }

    @Test
    void shouldExcludeAnInterleavedTransactionFromACutOnEveryBroker() {
        RawTransactions slow = producerWithTopic("cut");
        RawTransactions fast = producer("cut-fast");
        ByteString topic = client().metadata("cut").getTopics(0).getTopicId();
        TransactionRef open = slow.init(0);
        TransactionRef committed = fast.init(0);
        sendToAll(slow, open, "slow");
        fast.send(committed, "cut", 0, 0, "fast");
        fast.end(committed, true);

        for (int broker : running) {
            TakeCutResponse cut = RawTransactions.cut(slow.brokers().apply(broker), topic);
            assertThat(cut.getExcludedList())
                    .extracting(CutTransaction::getProducerId)
                    .containsExactly(open.getProducerId());
            assertThat(cut.getLogsList()).extracting(CutLog::getStable).containsExactly(0L, 0L, 0L);
            assertThat(cut.getLogs(0).getEnd()).isGreaterThanOrEqualTo(2);
        }

        slow.end(open, true);
        assertThat(RawTransactions.cut(client().channel(), topic).getExcludedList())
                .isEmpty();
        var read = FetchRequest.newBuilder().setTopicId(topic).setAsStored(true);
        var fetches = FetchServiceGrpc.newBlockingStub(leader("cut", 0).channel());
        soon(() -> assertThat(fetches.fetch(read.setForCut(true).build()).getTransactionNumbersList())
                .containsExactly(open.getNumber(), committed.getNumber(), 0L, 0L));
        assertThat(fetches.fetch(read.build()).getBatches())
                .isEqualTo(fetches.fetch(read.setForCut(false).build()).getBatches());
    }

    @Test
    void shouldFinishATransactionWhoseTopicWasDeleted() {
        RawTransactions producer = producerWithTopic("deleted");
        TransactionRef transaction = producer.init(0);
        sendToAll(producer, transaction, "gone");
        client().admin()
                .deleteTopic(DeleteTopicRequest.newBuilder().setName("deleted").build());

        producer.end(transaction, true);

        soon(() -> assertThat(describe(producer).getTransaction().getState())
                .isEqualTo(TransactionState.TRANSACTION_STATE_COMMITTED));
    }

    @Test
    void shouldRejectMalformedRequests() {
        RawTransactions producer = producer("malformed");
        TransactionRef transaction = producer.init(0);
        var withOffsets = EndTransactionRequest.newBuilder()
                .setOwner(producer.owner())
                .setTransaction(transaction)
                .setCommit(true)
                .addOffsets(OffsetCommit.getDefaultInstance())
                .build();

        assertThat(List.of(
                        reason(() -> producer.end(TransactionRef.getDefaultInstance(), true)),
                        reason(() -> producer.atCoordinator(stub -> stub.endTransaction(withOffsets))),
                        reason(() -> producer.atCoordinator(
                                stub -> stub.initTransactions(InitTransactionsRequest.getDefaultInstance()))),
                        reason(() -> producer("__member/m/g").init(0)),
                        reason(() -> producer("").init(0))))
                .containsOnly("INVALID_REQUEST");
        assertThat(reason(() -> describe(producer("absent")))).isEqualTo("TRANSACTION_NOT_FOUND");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldEndTransactionsAfterTheirCoordinatorAndALeaderWereKilled() {
        RawTransactions before = producerWithTopic("killed");
        TransactionRef kept = before.init(0);
        TransactionRef dropped = producer("killed-too").init(0);
        sendToAll(before, kept, "kept");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            before.send(dropped, "killed", partition, 0, "dropped");
        }
        int victim = before.coordinator();
        assertThat(client().metadata("killed").getTopics(0).getPartitionsList())
                .anyMatch(partition -> partition.getLeader() == victim);
        abandonTransaction(victim, "abandoned");

        long killedNanos = System.nanoTime();
        cluster.kill(victim);
        running.remove(Integer.valueOf(victim));

        soon(() -> assertThat(values("abandoned", 0)).containsExactly("plain"));
        assertThat(Duration.ofNanos(System.nanoTime() - killedNanos))
                .as("the new coordinator does not restart the timeout")
                .isLessThan(ABANDONED_TIMEOUT);

        RawTransactions after = producer("killed");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            after.send(kept, "killed", partition, 1, "after");
        }
        after.end(kept, true);
        producer("killed-too").end(dropped, false);
        awaitInAll("killed", "kept", "after");
    }

    /** Leaves a transaction open in front of a plain record, and returns after half of its timeout. */
    private void abandonTransaction(int coordinator, String topic) {
        client().createTopic(topic, 1, 3);
        cluster.awaitServed(topic);
        RawTransactions producer = IntStream.range(0, 200)
                .mapToObj(index -> producer(topic + "-" + index))
                .filter(candidate -> candidate.coordinator() == coordinator)
                .findFirst()
                .orElseThrow();
        producer.send(producer.init((int) ABANDONED_TIMEOUT.toMillis()), topic, 0, 0, "abandoned");
        long halfwayNanos = System.nanoTime() + ABANDONED_TIMEOUT.toNanos() / 2;
        leader(topic, 0).produce(topic, 0, "plain");
        assertThat(values(topic, 0)).isEmpty();
        await().atMost(Duration.ofMinutes(1)).until(() -> System.nanoTime() - halfwayNanos >= 0);
    }

    private RawClient client() {
        return new RawClient(cluster.channel(running.get(0)));
    }

    private RawTransactions producer(String id) {
        return new RawTransactions(cluster::channel, running.get(0), id);
    }

    private RawTransactions producerWithTopic(String name) {
        client().createTopic(name, PARTITIONS, 3);
        cluster.awaitServed(name);
        return producer(name);
    }

    private static void sendToAll(RawTransactions producer, TransactionRef transaction, String value) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(transaction, producer.id(), partition, 0, value);
        }
    }

    private RawClient leader(String topic, int partition) {
        return new RawClient(cluster.channel(
                client().metadata(topic).getTopics(0).getPartitions(partition).getLeader()));
    }

    private List<String> values(String topic, int partition) {
        return leader(topic, partition).values(topic, partition, 0);
    }

    private void awaitInAll(String topic, String... expected) {
        soon(() -> {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(values(topic, partition)).containsExactly(expected);
            }
        });
    }

    private static DescribeTransactionResponse describe(RawTransactions producer) {
        return producer.atCoordinator(stub -> stub.describeTransaction(DescribeTransactionRequest.newBuilder()
                .setTransactionalId(producer.id())
                .build()));
    }

    private static boolean abort(RawTransactions producer, long number) {
        var request = AbortTransactionRequest.newBuilder()
                .setTransactionalId(producer.id())
                .setNumber(number);
        return producer.atCoordinator(stub -> stub.abortTransaction(request.build()))
                .getAborted();
    }

    private int groupCoordinator() {
        return groups(running.get(0))
                .findCoordinator(
                        FindCoordinatorRequest.newBuilder().setGroup("readers").build())
                .getBrokerId();
    }

    private GroupServiceGrpc.GroupServiceBlockingStub groups(int broker) {
        return GroupServiceGrpc.newBlockingStub(cluster.channel(broker)).withDeadlineAfter(20, TimeUnit.SECONDS);
    }

    private void addOffset(TransactionRef transaction, ByteString topic, long offset) {
        var request = AddOffsetsRequest.newBuilder()
                .setTransaction(transaction)
                .setOffsets(CommitOffsetsRequest.newBuilder()
                        .setGroup("readers")
                        .addOffsets(OffsetCommit.newBuilder().setTopicId(topic).setOffset(offset)))
                .build();
        retried(() -> RawTransactions.stub(cluster.channel(groupCoordinator())).addOffsets(request));
    }

    private List<Long> fetchOffsets() {
        return groups(groupCoordinator())
                .fetchOffsets(
                        FetchOffsetsRequest.newBuilder().setGroup("readers").build())
                .getOffsetsList()
                .stream()
                .map(OffsetCommit::getOffset)
                .toList();
    }

    /** The sum over all brokers. */
    private double metric(String name) {
        double sum = 0;
        for (int id : running) {
            URI page = URI.create("http://127.0.0.1:" + cluster.node(id).ports().http() + "/metrics");
            try (InputStream in = page.toURL().openStream()) {
                sum += new String(in.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.startsWith(name + " "))
                        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                        .sum();
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
        return sum;
    }
}
