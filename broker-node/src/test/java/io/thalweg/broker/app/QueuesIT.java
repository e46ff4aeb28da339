package io.thalweg.broker.app;

import static io.thalweg.broker.app.RawWorker.refusal;
import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.proto.v1.AckOutcome;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.ProduceRequest;
import io.thalweg.proto.v1.ProduceResponse;
import io.thalweg.proto.v1.ReceiveRequest;
import io.thalweg.proto.v1.ReceiveResponse;
import io.thalweg.proto.v1.ReceivedRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Thin clients on three real brokers. Each test has its own topic and group. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class QueuesIT {
    @TempDir
    private static Path folder;

    private static TestCluster cluster;

    private String name;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(folder, 3);
    }

    @BeforeEach
    void prepare(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
        new RawClient(cluster.channel(1)).createTopic(name, 6, 3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Order(0)
    void shouldProduceReceiveAndAcknowledgeOnDifferentBrokers() {
        long before = System.currentTimeMillis();
        ProduceResponse sent = at(2).send(name, "a", "c-42", "customer-7", "a");

        List<ReceivedRecord> received =
                Stream.generate(() -> at(3).take(name)).limit(4).toList();

        assertThat(sent.getPositionsList())
                .map(position -> position.getPartition() + "@" + position.getOffset())
                .containsExactly("4@0", "0@0", "1@0", "4@1");
        assertThat(received)
                .map(record -> record.getPartition() + "@" + record.getOffset() + " " + value(record))
                .containsExactlyInAnyOrder("4@0 a", "0@0 c-42", "1@0 customer-7", "4@1 a");
        assertThat(received).allSatisfy(record -> {
            assertThat(record.getTimestampMillis()).isBetween(before, System.currentTimeMillis());
            assertThat(at(1).acknowledge(record, AckOutcome.ACCEPT)).isEmpty();
            assertThat(at(2).acknowledge(record, AckOutcome.ACCEPT)).isEmpty();
            assertThat(at(3).acknowledge(record, AckOutcome.RENEW)).isEqualTo("LOCK_LOST");
        });
        assertThat(at(1).poll(name)).isEmpty();
    }

    @Test
    void shouldWakeAWorkerForAPartitionThatWasAddedWhileItWaited() throws Exception {
        assertThat(at(1).poll(name)).isEmpty();
        Future<ReceiveResponse> waiting = at(1).startWaiting(name);

        at(2).client()
                .admin()
                .alterTopic(AlterTopicRequest.newBuilder()
                        .setName(name)
                        .setPartitions(7)
                        .build());
        assertThat(at(3).client().forward(name, 6, "late").getPartition()).isEqualTo(6);

        assertThat(waiting.get().getRecordsList()).map(QueuesIT::value).containsExactly("late");
    }

    @Test
    void shouldScheduleRetryAndWriteADeadLetter() {
        String dead = name + ".dead";
        at(1).client().createTopic(dead, 3, 3, Map.of(TopicConfig.DEAD_LETTERS, "true"));
        soon(() -> at(2).createGroup(Map.of("schedule", "timestamp", "errors.deadletterqueue.topic.name", dead)));
        ProduceRequest.Builder request = RawWorker.records(name, "tomorrow", "today");
        request.getRecordsBuilder().getRecordsBuilder(0).setCreateTimeDeltaMillis(86_400_000);
        at(3).client().produces().produce(request.build());

        assertThat(at(1).acknowledge(at(1).take(name), AckOutcome.RELEASE)).isEmpty();
        ReceivedRecord again = at(2).take(name);
        assertThat(again.getAttempt()).isEqualTo(2);
        assertThat(at(3).acknowledge(again, AckOutcome.REJECT)).isEmpty();

        assertThat(value(new RawWorker(at(1).client(), dead).take(dead))).isEqualTo("today");
        assertThat(at(1).poll(name)).isEmpty();
    }

    @Test
    void shouldRejectAJobThatIsDueAfterItsRetentionButNoOtherRecord() {
        String plain = name + ".plain";
        at(1).client().createTopic(plain, 1, 3);
        soon(() -> at(2).createGroup(Map.of("schedule", "timestamp")));
        at(1).send(name, "now");
        at(1).take(name);

        // While a coordinator is loading, the job is accepted.
        soon(() -> assertThatThrownBy(() -> schedule(name, 8)).hasMessageContaining("Raise retention.ms"));
        schedule(name, 6);
        schedule(plain, 8);
    }

    private void schedule(String topic, int days) {
        ProduceRequest.Builder request = RawWorker.records(topic, "reminder");
        request.getRecordsBuilder().getRecordsBuilder(0).setCreateTimeDeltaMillis(TimeUnit.DAYS.toMillis(days));
        at(3).client().produces().produce(request.build());
    }

    @Test
    void shouldRefuseBadRequests() {
        RawWorker worker = at(2);
        worker.send(name, "a");
        ReceivedRecord record = worker.take(name);
        Function<ReceiveRequest.Builder, String> refused =
                request -> refusal(() -> worker.stub().receive(request.build()));

        assertThat(List.of(
                        worker.request(name).clearGroup(),
                        worker.request(name).clearTopics(),
                        worker.request(""),
                        worker.request(name).setMaxRecords(10_001),
                        worker.request(name).setMaxBytes(-1),
                        worker.request(name).setWaitMillis(60_001),
                        worker.request(name).setLockMillis(Integer.MAX_VALUE)))
                .map(refused)
                .containsOnly("INVALID_REQUEST");
        assertThat(refused.apply(worker.request(name).addTopics("absent"))).isEqualTo("TOPIC_NOT_FOUND");
        assertThat(refused.apply(worker.request(name).setGroup("absent").setRequireGroup(true)))
                .isEqualTo("GROUP_NOT_FOUND");
        assertThat(refused.apply(worker.request(GroupCoordinators.TOPIC))).isEqualTo("INTERNAL_TOPIC");
        assertThat(refusal(() -> worker.send(GroupCoordinators.TOPIC, "a"))).isEqualTo("INTERNAL_TOPIC");
        assertThat(worker.acknowledge(record, AckOutcome.REJECT)).isEqualTo("INVALID_REQUEST");
        assertThat(new RawWorker(worker.client(), "other").acknowledge(record, AckOutcome.ACCEPT))
                .isEqualTo("INVALID_REQUEST");
        assertThat(worker.acknowledge(record, AckOutcome.RENEW)).isEmpty();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldHideADeadLeaderAndEndWaitingCallsAtAStop() throws Exception {
        cluster.awaitServed(name);
        int partition = at(1).client().metadata(name).getTopics(0).getPartitionsList().stream()
                .filter(info -> info.getLeader() == 3)
                .findFirst()
                .orElseThrow()
                .getPartition();
        at(1).client().forward(name, partition, "before");
        ReceivedRecord held = at(1).take(name);

        cluster.kill(3);

        at(1).client().forward(name, partition, "after");
        soon(() -> assertThat(at(2).acknowledge(held, AckOutcome.ACCEPT)).isEmpty());
        assertThat(value(at(1).take(name))).isEqualTo("after");

        Future<ReceiveResponse> waiting = at(1).startWaiting(name);
        assertThat(at(1).poll(name)).isEmpty();
        cluster.node(1).stop(Duration.ZERO);
        assertThat(waiting.get(30, TimeUnit.SECONDS).getRecordsList()).isEmpty();
    }

    private RawWorker at(int broker) {
        return new RawWorker(new RawClient(cluster.channel(broker)), name);
    }

    private static String value(ReceivedRecord record) {
        return record.getValue().toStringUtf8();
    }
}
