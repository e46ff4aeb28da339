package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.proto.v1.OpenPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A consumer with a rack. Broker 1 leads, and redirects it to broker 2. */
@Timeout(60)
final class RackTest {
    private static final TopicPartition P0 = new TopicPartition("orders", 0);

    private FakeCluster cluster;
    private ThalwegClient client;
    private Producer<String, String> producer;
    private Consumer<String, String> consumer;
    private long sent;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.start(3);
        cluster.createTopic("orders", 1);
        cluster.broker(2).rack("b");
        client = cluster.client().rack("b").connect();
        producer = client.producer(Serdes.string(), Serdes.string()).build();
        consumer = client.<String, String>consumer(Serdes.string(), Serdes.string())
                .reset(OffsetReset.FAIL)
                .build();
        consumer.assign(List.of(P0));
        consumer.seek(P0, 0);
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void shouldFollowTheRedirectOfTheLeader() {
        assertNextRecordArrives();

        assertThat(opens(1)).extracting(OpenPartition::getRack).containsExactly("b");
        assertThat(opens(2)).extracting(OpenPartition::getFromFollower).containsExactly(true);
    }

    @Test
    void shouldLeaveEveryDecisionToTheLeaderAndReturnToTheFollowerLater() {
        assertNextRecordArrives();

        cluster.broker(2).serveAsFollower(false);
        assertNextRecordArrives();
        assertThat(opens(1))
                .extracting(OpenPartition::getRack, OpenPartition::getOffset)
                .startsWith(tuple("b", 0L), tuple("", 1L));

        cluster.broker(2).serveAsFollower(true);
        await().atMost(Duration.ofSeconds(30)).until(() -> opens(2).stream().anyMatch(open -> open.getOffset() == 2));
        assertNextRecordArrives();
    }

    @Test
    void shouldReadFromTheLeaderIfOnlyThisClientCannotReachTheFollower() {
        cluster.broker(2).stop();

        assertNextRecordArrives();
    }

    @Test
    void shouldNotPrefetchAnotherWindowEachTimeItTriesTheFollowerAgain() {
        // given: a backlog of several windows, and a consumer that polls only once
        consumer.close();
        cluster.broker(2).serveAsFollower(false);
        for (int record = 0; record < 20; record++) {
            producer.send(ProducerRecord.of("orders", "k", "v".repeat(40_000))).join();
        }
        try (Consumer<String, String> slow = client.<String, String>consumer(Serdes.string(), Serdes.string())
                .bufferMemory(64 << 10)
                .maxPollRecords(1)
                .build()) {
            slow.assign(List.of(P0));
            assertThat(slow.poll(Duration.ofSeconds(30))).hasSize(1);

            // when
            await().atMost(Duration.ofSeconds(30)).until(() -> opens(1).size() >= 5);

            // then: it has received the polled record, and at most the two that fill the window
            assertThat(opens(1).get(4).getOffset()).isLessThanOrEqualTo(3);
        }
    }

    @Test
    void shouldLeaveASilentFollowerWhenItIsFenced() {
        assertNextRecordArrives();

        cluster.broker(2).fence();

        assertNextRecordArrives();
    }

    @Test
    void shouldLetANewLeaderChooseAgain() {
        assertNextRecordArrives();

        cluster.moveLeader("orders", 0, 2);
        await().atMost(Duration.ofSeconds(30)).until(() -> opens(2).size() == 2);

        assertNextRecordArrives();
        assertThat(opens(2)).extracting(OpenPartition::getFromFollower).containsExactly(true, false);
    }

    @Test
    void shouldRejectARackThatNoBrokerAccepts() {
        assertThatThrownBy(() -> ThalwegClient.builder().rack("x".repeat(257)))
                .hasMessage("rack must have at most 256 characters");
    }

    private List<OpenPartition> opens(int broker) {
        return List.copyOf(cluster.broker(broker).opens());
    }

    private void assertNextRecordArrives() {
        producer.send(ProducerRecord.of("orders", "k", "v")).join();
        List<Long> offsets = new ArrayList<>();
        consumer.poll(Duration.ofSeconds(30)).forEach(record -> offsets.add(record.offset()));
        assertThat(offsets).containsExactly(sent++);
    }
}
