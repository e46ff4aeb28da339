package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.FatalException;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.observe.ClientState;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.proto.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class StartTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.start(1);
        cluster.createTopic("orders", 1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ThalwegClientBuilder builder() {
        return cluster.client();
    }

    @Test
    void shouldStartWithoutTheClusterAndTellEachState() throws Exception {
        BlockingQueue<ClientState> states = new LinkedBlockingQueue<>();
        cluster.broker(1).stop();
        try (var client = builder()
                .connectInBackground()
                .onStateChange((state, cause) -> states.add(state))
                .connect()) {
            var sent = client.producer(Serdes.string(), Serdes.string()).build().send("orders", "k", "early");
            var consumer = client.consumer(Serdes.string(), Serdes.string())
                    .group("billing")
                    .build();
            consumer.subscribe(List.of("orders"));
            var connected = client.connected();
            assertThat(List.of(states.take(), states.take()))
                    .containsExactly(ClientState.CONNECTING, ClientState.DISCONNECTED);
            assertThat(client.connectionFailure().orElseThrow()).hasMessageContaining(cluster.bootstrap());
            assertThat(connected).isNotDone();

            cluster.broker(1).restart();

            CompletableFuture.allOf(connected, sent).get();
            assertThat(states.take()).isEqualTo(ClientState.CONNECTED);
            assertThat(consumer.poll(LONG)).hasSize(1);
            cluster.broker(1).stop();
            assertThat(states.take()).isEqualTo(ClientState.DISCONNECTED);
        }
        assertThat(states.take()).isEqualTo(ClientState.CLOSED);
    }

    @Test
    void shouldConnectAConsumerWhileItLooksUpItsPosition() {
        var partition = new TopicPartition("orders", 0);
        var broker = cluster.broker(1);
        broker.refuseLookups(Integer.MAX_VALUE, ErrorReason.ERROR_REASON_OVERLOADED);
        try (var client = builder().connect()) {
            client.producer(Serdes.string(), Serdes.string())
                    .build()
                    .send("orders", "k", "v")
                    .join();
            var consumer = client.consumer(Serdes.string(), Serdes.string()).build();
            consumer.assign(List.of(partition));
            consumer.seek(partition, Position.earliest());

            assertThat(consumer.poll(Duration.ZERO)).isEmpty();
            await().atMost(Duration.ofSeconds(20)).until(() -> broker.fetchStreams() > 0);
            assertThat(broker.opens()).isEmpty();

            broker.refuseLookups(0, ErrorReason.ERROR_REASON_OVERLOADED);
            assertThat(consumer.poll(LONG)).hasSize(1);
        }
    }

    @Test
    void shouldEndTheWaitForAConnectionAtClose() {
        cluster.broker(1).stop();
        var client = builder().connectInBackground().connect();
        var connected = client.connected();

        client.close();

        assertThat(client.state()).isEqualTo(ClientState.CLOSED);
        assertThatThrownBy(connected::get).hasCauseInstanceOf(FatalException.class);
    }

    /** So it looks to a process that is starved: each answer comes only after its patience has ended. */
    @Test
    void shouldTakeAFirstAnswerThatComesAfterTheNextAttemptHasBegun() {
        cluster.broker(1).answerWatchesLate();

        try (var client = builder().connect()) {
            assertThat(client.clusterId()).isEqualTo("fake");
        }
    }

    @Test
    void shouldNotBlameTheBrokerWhenItStoodStillItself() throws Exception {
        var clock = new DeadlineClock();
        BlockingQueue<ClientState> states = new LinkedBlockingQueue<>();
        try (var client = builder().connect(clock::nanos)) {
            client.addStateListener((state, cause) -> states.add(state));
            assertThat(states.take()).isEqualTo(ClientState.CONNECTED);

            clock.advance(LONG);

            assertThat(states.poll(400, TimeUnit.MILLISECONDS)).isNull();
        }
    }
}
