package io.thalweg.broker.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.ChangeVotersResponse;
import io.thalweg.proto.v1.DescribeVoterRequest;
import io.thalweg.proto.v1.DescribeVoterResponse;
import io.thalweg.proto.v1.DescribeVotersResponse;
import io.thalweg.proto.v1.ErrorReason;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class OwnAddressCheckTest implements VoterTransport {

    private static final UUID CLUSTER = new UUID(1, 1);

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final AtomicInteger questions = new AtomicInteger();
    private final OwnAddressCheck check = new OwnAddressCheck(CLUSTER, new BrokerId(3), this, executor, warnings::add);

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    @Test
    void shouldWarnWhenAnotherBrokerAnswers() {
        check.begin(new Endpoint("old", 2));

        await().until(() -> !warnings.isEmpty());
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("Broker 3 advertises old:2", "broker 2", "metadata.voters");
    }

    @Test
    void shouldWarnWhenNobodyAnswersForAWhile() {
        check.begin(new Endpoint("gone", 99));

        await().until(() -> !warnings.isEmpty());
        assertThat(questions.get()).as("it may not listen yet").isGreaterThan(1);
        assertThat(warnings).singleElement().asString().contains("gone:99", "listener.peer.advertised");
    }

    @Test
    void shouldSayNothingWhenItMeetsItself() {
        check.begin(new Endpoint("own", 3));
        check.begin(new Endpoint("other", 1));

        await().until(() -> !warnings.isEmpty());
        assertThat(warnings).singleElement().asString().contains("other:1");
    }

    /** The port tells which broker listens. */
    @Override
    public CompletableFuture<DescribeVoterResponse> describe(
            Endpoint broker, DescribeVoterRequest request, long timeoutMillis) {
        questions.incrementAndGet();
        return broker.port() == 99
                ? CompletableFuture.failedFuture(
                        new VoterRefusal(ErrorReason.ERROR_REASON_BROKER_NOT_READY, "refused", Map.of()))
                : CompletableFuture.completedFuture(DescribeVoterResponse.newBuilder()
                        .setClusterId(CLUSTER.toString())
                        .setBrokerId(broker.port())
                        .build());
    }

    @Override
    public CompletableFuture<DescribeVotersResponse> listVoters(Endpoint voter, long timeoutMillis) {
        throw new AssertionError("looking at the own address asks for no voters and changes none");
    }

    @Override
    public CompletableFuture<ChangeVotersResponse> changeVoters(
            Endpoint voter, ChangeVotersRequest request, long timeoutMillis) {
        throw new AssertionError("looking at the own address asks for no voters and changes none");
    }
}
