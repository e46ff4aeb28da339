package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.FatalException;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.CreatedToken;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Tls;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeBroker;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.client.fake.FakeTokens;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tokens that change, end, or are not known everywhere. No test has the time to wait for a timeout of the client. */
@Timeout(25)
final class CredentialsTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Duration LONG = Duration.ofMinutes(1);

    private final FakeCluster cluster;

    CredentialsTest() throws Exception {
        cluster = FakeCluster.start(2);
        cluster.createTopic("orders", 1);
        cluster.moveLeader("orders", 0, 2);
        acceptOnly("first");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void acceptOnly(String token) {
        List<FakeBroker> brokers = List.of(cluster.broker(1), cluster.broker(2));
        brokers.forEach(broker -> broker.tokens().acceptOnly(token));
        brokers.forEach(FakeBroker::breakStreams);
    }

    private ThalwegClient connect(Credentials credentials) {
        return cluster.client().connectTimeout(LONG).credentials(credentials).connect();
    }

    private static Producer<String, String> producer(ThalwegClient client) {
        return client.producer(Serdes.string(), Serdes.string()).build();
    }

    @Test
    void shouldAskForAFreshTokenBeforeItGivesUp() {
        AtomicInteger asked = new AtomicInteger();

        ThalwegException refusal = failure(
                ErrorReason.UNAUTHENTICATED,
                () -> connect(Credentials.tokenSupplier(() -> "secret-" + asked.incrementAndGet())));

        assertThat(asked).hasValueGreaterThanOrEqualTo(2);
        assertThat(refusal).isInstanceOf(FatalException.class).hasMessageNotContaining("secret-");
    }

    @Test
    void shouldGoOnUnnoticedWithTheNewTokenOfItsFile(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("token"), "first\n");
        try (ThalwegClient client = connect(Credentials.tokenFile(file))) {
            Producer<String, String> producer = producer(client);
            producer.send("orders", "k", "before").join();

            Files.writeString(file, "second\n");
            cluster.broker(2).tokens().acceptOnly("second");
            cluster.broker(2).breakStreams();

            assertThat(producer.send("orders", "k", "after").join().offset()).isEqualTo(1);
            assertThat(cluster.broker(2).tokens().refusals()).isLessThanOrEqualTo(1);
        }
    }

    @Test
    void shouldWaitForABrokerThatHasNotHeardOfTheTokenYet() {
        FakeTokens behind = cluster.broker(2).tokens();
        behind.acceptOnly("older");
        try (ThalwegClient client = connect(Credentials.token("first"))) {
            CompletableFuture<RecordMetadata> sent = producer(client).send("orders", "k", "v");

            await().until(() -> behind.refusals() > 3 || sent.isDone());
            behind.acceptOnly("first");

            assertThat(sent.join().offset()).isZero();
        }
    }

    @Test
    void shouldFailEverythingWhileItsTokenIsRevokedAndGoOnWithAnother() {
        AtomicReference<String> token = new AtomicReference<>("first");
        try (ThalwegClient client = connect(Credentials.tokenSupplier(() -> Objects.requireNonNull(token.get())));
                Consumer<String, String> consumer =
                        client.consumer(Serdes.string(), Serdes.string()).build()) {
            Producer<String, String> producer = producer(client);
            producer.send("orders", "k", "before").join();
            consumer.assign(List.of(new TopicPartition("unheard-of", 0)));

            acceptOnly("second");

            failure(
                    ErrorReason.UNAUTHENTICATED,
                    () -> client.admin()
                            .listOffsets(Map.of(ORDERS, Position.latest()))
                            .join());
            CompletableFuture<RecordMetadata> withoutLeader = producer.send("unheard-of", "k", "v");
            failure(ErrorReason.UNAUTHENTICATED, () -> consumer.poll(LONG));
            failure(ErrorReason.UNAUTHENTICATED, withoutLeader::join);
            assertThat(failure(
                                    ErrorReason.UNAUTHENTICATED,
                                    () -> producer.send("orders", "k", "v").join())
                            .outcomeUnknown())
                    .isFalse();

            token.set("second");
            consumer.unsubscribe();
            await().until(() -> catchThrowable(() -> consumer.poll(Duration.ZERO)) == null);
            assertThat(producer.send("orders", "k", "after").join().offset()).isEqualTo(1);
        }
    }

    @Test
    void shouldNameAMissingTokenFile(@TempDir Path folder) {
        Path file = folder.resolve("token");

        assertThat(failure(ErrorReason.INVALID_CONFIG, () -> connect(Credentials.tokenFile(file))))
                .hasMessageContaining(file + " does not exist");
    }

    @Test
    void shouldNotSendOrShowATokenThatIsNoHeader() {
        assertThat(failure(ErrorReason.UNAUTHENTICATED, () -> connect(Credentials.token("sec\nret"))))
                .hasMessage("a token must be one line of printable ASCII");
        assertThat(cluster.broker(1).tokens().refusals()).isZero();
    }

    @Test
    void shouldNeverFallBackToPlaintext() {
        ThalwegClientBuilder client = cluster.client().connectTimeout(LONG).tls(Tls.trustingSystem());

        assertThat(failure(ErrorReason.TLS_FAILED, client::connect).details())
                .containsEntry("cause", "tls_not_offered");
        assertThat(cluster.broker(1).tokens().refusals()).isZero();
    }

    @Test
    void shouldPrintNoSecret() {
        assertThat(List.of(
                                Credentials.token("hush"),
                                Credentials.password("alice", "hush"),
                                NewUser.named("alice").password("hush"),
                                new CreatedToken("id", "hush", null))
                        .toString())
                .doesNotContain("hush");
    }

    private static ThalwegException failure(ErrorReason reason, Runnable call) {
        ThalwegException thrown = ThalwegException.from(catchThrowable(call::run));
        assertThat(thrown.reason()).as("%s", thrown).isEqualTo(reason);
        return thrown;
    }
}
