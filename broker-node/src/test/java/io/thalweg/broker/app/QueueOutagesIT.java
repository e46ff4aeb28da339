package io.thalweg.broker.app;

import static io.thalweg.broker.app.RawWorker.refusal;
import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.proto.v1.AckOutcome;
import io.thalweg.proto.v1.DeleteQueueRequest;
import io.thalweg.proto.v1.DescribeQueueRequest;
import io.thalweg.proto.v1.QueueAdminServiceGrpc;
import io.thalweg.proto.v1.ResetQueueRequest;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Queues on topics with one replica, whose broker stops. A topic and its group have the same name. */
final class QueueOutagesIT {
    @TempDir
    private static Path folder;

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(folder, 3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldWritePendingDeadLettersAfterARestartWithoutAWorker() {
        int leader = createTopic("mails");
        String dead = IntStream.range(0, 50)
                .mapToObj(n -> "dead" + n)
                .filter(name -> createTopic(name) != leader)
                .findFirst()
                .orElseThrow();
        int holder = leaderOf(dead);
        int third = other(leader) == holder ? other(holder) : other(leader);
        RawWorker worker = new RawWorker(new RawClient(cluster.channel(third)), "mails");
        soon(() -> worker.createGroup(Map.of(ShareSettingCatalogue.DEAD_LETTER_TOPIC, dead)));
        worker.send("mails", "a");
        var job = worker.take("mails");
        cluster.stop(holder);
        soon(() -> assertThat(worker.acknowledge(job, AckOutcome.REJECT)).isEmpty());

        cluster.stop(leader);
        cluster.startAgain(holder);
        cluster.startAgain(leader);

        RawWorker operator = new RawWorker(worker.client(), "operator");
        soon(() -> assertThat(operator.poll(dead)).hasSize(1));
    }

    @Test
    void shouldNotResetOrDeleteWithoutForceWhileLocksCannotBeChecked() {
        int leader = createTopic("jobs");
        RawWorker worker = besides(leader, "jobs");
        soon(() -> worker.createGroup(Map.of(ShareSettingCatalogue.ORDER, "key")));
        worker.send("jobs", "a");
        worker.take("jobs");
        var admin =
                QueueAdminServiceGrpc.newBlockingStub(worker.client().channel()).withDeadlineAfter(3, TimeUnit.MINUTES);
        var delete = DeleteQueueRequest.newBuilder().setGroup("jobs");
        var reset = ResetQueueRequest.newBuilder().setGroup("jobs");
        reset.addOffsetsBuilder().setTopic("jobs").setOffset(1);
        assertThat(refusal(() -> admin.deleteQueue(delete.build()))).isEqualTo("GROUP_NOT_EMPTY");
        assertThat(refusal(() -> admin.resetQueue(reset.build()))).isEqualTo("GROUP_NOT_EMPTY");

        cluster.stop(leader);
        try {
            soon(() -> admin.describeQueue(
                    DescribeQueueRequest.newBuilder().setGroup("jobs").build()));

            assertThat(refusal(() -> admin.resetQueue(reset.build()))).isEqualTo("NOT_LEADER");
            assertThat(refusal(() -> admin.deleteQueue(delete.build()))).isEqualTo("NOT_LEADER");
            soon(() -> admin.resetQueue(reset.clone().setGroup("unread").build()));
            soon(() -> admin.deleteQueue(delete.setForce(true).build()));
        } finally {
            cluster.startAgain(leader);
        }
    }

    /** Returns the broker that has the topic's only replica. */
    private static int createTopic(String name) {
        RawClient client = new RawClient(cluster.channel(1));
        client.createTopic(name, 1, 1, Map.of(TopicConfig.DEAD_LETTERS, "true"));
        cluster.awaitServed(name);
        return leaderOf(name);
    }

    private static int leaderOf(String name) {
        return new RawClient(cluster.channel(1))
                .metadata(name)
                .getTopics(0)
                .getPartitions(0)
                .getLeader();
    }

    private static RawWorker besides(int broker, String group) {
        return new RawWorker(new RawClient(cluster.channel(other(broker))), group);
    }

    private static int other(int broker) {
        return broker % 3 + 1;
    }
}
