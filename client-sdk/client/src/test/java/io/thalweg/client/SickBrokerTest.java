package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.observe.ClientState;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeBroker;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.proto.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Broker 1 serves the client's metadata, and then becomes silent, degraded or cut off. */
@Timeout(60)
final class SickBrokerTest {
    private final DeadlineClock clock = new DeadlineClock();
    private final FakeCluster cluster;
    private final FakeBroker sick;
    private final ThalwegClient client;
    private final List<ClientState> states = new CopyOnWriteArrayList<>();

    SickBrokerTest() throws Exception {
        cluster = FakeCluster.start(2);
        sick = cluster.broker(1);
        client = cluster.client()
                .bootstrap("127.0.0.1:" + sick.port())
                .requestTimeout(Duration.ofMinutes(10))
                .onStateChange((state, cause) -> states.add(state))
                .connect(clock::nanos);
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void shouldRetryACallElsewhereWhenItsSilentBrokerIsFenced() {
        sick.silence().begin();
        var created = client.admin().createTopic(NewTopic.named("orders").partitions(1));
        await().forever().until(() -> sick.silence().hasReceived("CreateTopic") || created.isDone());

        sick.fence();

        assertThat(created).succeedsWithin(Duration.ofSeconds(30));
    }

    @Test
    void shouldLeaveACutOffBrokerThatItReachedUnderAnotherName() throws Exception {
        cluster.createTopic("orders", 1);
        try (var balanced =
                        cluster.client().bootstrap("localhost:" + sick.port()).connect();
                var producer =
                        balanced.producer(Serdes.string(), Serdes.string()).build()) {
            producer.send("orders", "k", "before").get();

            sick.refuseNext(1, ErrorReason.ERROR_REASON_LEASE_EXPIRED);
            producer.send("orders", "k", "after").get();

            await().atMost(Duration.ofSeconds(30))
                    .until(() -> cluster.broker(2).silence().hasReceived("WatchMetadata"));
        }
    }

    @Test
    void shouldLeaveABrokerThatKnowsNoMetadataLeader() throws Exception {
        cluster.createTopic("orders", 1);
        try (var producer = client.producer(Serdes.string(), Serdes.string()).build()) {
            producer.send("orders", "k", "v").get();

            cluster.loseMetadataLeader();

            await().atMost(Duration.ofSeconds(30))
                    .until(() -> cluster.broker(2).silence().hasReceived("WatchMetadata"));
        }
    }

    @Test
    void shouldStayConnectedWhileOnlyTheSuspectedBrokerResponds() throws Exception {
        cluster.createTopic("orders", 1);
        try (var producer = client.producer(Serdes.string(), Serdes.string()).build()) {
            producer.send("orders", "k", "before").get();
            cluster.broker(2).stop();
            await().forever().until(() -> states.contains(ClientState.CONNECTED));
            states.clear();
            int streams = sick.silence().received("WatchMetadata");

            sick.refuseNext(1, ErrorReason.ERROR_REASON_LEASE_EXPIRED);
            producer.send("orders", "k", "after").get();
            await().forever().until(() -> sick.silence().received("WatchMetadata") > streams);

            assertThat(states).isEmpty();
        }
        sick.stop();
        await().forever().until(() -> states.contains(ClientState.DISCONNECTED));
    }

    @Test
    void shouldLeaveABrokerThatIgnoresAKeepalive() {
        sick.silence().begin();

        await().atMost(Duration.ofSeconds(30))
                .until(() -> cluster.broker(2).silence().hasReceived("WatchMetadata"));
    }

    @Test
    void shouldNotBlameABrokerForAPauseOfTheProcess() {
        int requests = sick.watchRequests();

        clock.advance(Duration.ofHours(1));

        await().atMost(Duration.ofSeconds(30)).until(() -> sick.watchRequests() > requests);
        assertThat(cluster.broker(2).silence().hasReceived("WatchMetadata")).isFalse();
    }

    @Test
    void shouldLeaveADegradedBroker() throws Exception {
        sick.degrade();
        await().forever().until(() -> cluster.broker(2).silence().hasReceived("WatchMetadata"));

        client.admin().createTopic(NewTopic.named("orders").partitions(1)).get();

        assertThat(cluster.broker(2).silence().hasReceived("CreateTopic")).isTrue();
    }
}
