package io.thalweg.client.internal.runtime.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.retry.BrokerError;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whoever waits for a call gets an answer, whatever fails on the way. */
@Timeout(30)
final class RetriedCallTest {
    private static final BrokerAddress BROKER = new BrokerAddress("127.0.0.1", 1);
    private static final Clocks SYSTEM = new Clocks(System::currentTimeMillis, System::nanoTime);

    private final Loop loop = new Loop("test");

    @AfterEach
    void stop() {
        loop.stop(() -> {});
    }

    private ThalwegException failureOf(
            RetriedCall.Route route, Function<BrokerAddress, CompletableFuture<String>> attempt) {
        CompletableFuture<String> call = RetriedCall.start(
                        loop,
                        SYSTEM,
                        Clocks.millisOf(Duration.ofSeconds(Long.MAX_VALUE)),
                        route,
                        RetriedCall.Effect.NONE,
                        attempt)
                .result();
        return ThalwegException.from(catchThrowable(() -> call.get(10, TimeUnit.SECONDS)));
    }

    @Test
    void shouldRefuseARequestThatCannotBeSent() {
        ThalwegException failure = failureOf(() -> BROKER, broker -> {
            throw new ArithmeticException("long overflow");
        });

        assertThat(failure.reason()).isEqualTo(ErrorReason.INVALID_REQUEST);
        assertThat(failure).hasMessageContaining("long overflow");
        assertThat(failure.outcomeUnknown()).isFalse();
    }

    @Test
    void shouldEndWithAnErrorOfTheMachine() {
        assertThat(failureOf(() -> BROKER, broker -> {
                    throw new NoClassDefFoundError("codec");
                }))
                .hasMessageContaining("codec");
    }

    @Test
    void shouldEndWhenTheRouteFails() {
        RetriedCall.Route broken = new RetriedCall.Route() {
            @Override
            public BrokerAddress target() {
                return BROKER;
            }

            @Override
            public boolean learn(BrokerError error) {
                throw new IllegalStateException("no way");
            }
        };

        assertThat(failureOf(broken, broker -> CompletableFuture.failedFuture(new IllegalStateException("first"))))
                .hasMessageContaining("no way");
    }

    @Test
    void shouldEndWhenTheLoopStopsBetweenAttempts() {
        assertThat(failureOf(() -> BROKER, broker -> {
                            loop.stop(() -> {});
                            return CompletableFuture.failedFuture(ThalwegException.of(ErrorReason.OVERLOADED, "later"));
                        })
                        .reason())
                .isEqualTo(ErrorReason.CLOSED);
    }

    @Test
    void shouldReportAnUnknownOutcomeIfTheLoopStopsWhileAChangeIsInFlight() {
        var response = new CompletableFuture<String>();
        CompletableFuture<String> call = RetriedCall.start(
                        loop, SYSTEM, 60_000, () -> BROKER, RetriedCall.Effect.CHANGE, broker -> {
                            loop.stop(() -> {});
                            return response;
                        })
                .result();
        await().until(() -> !loop.execute(() -> {}));

        response.completeExceptionally(ThalwegException.of(ErrorReason.CONNECTION_LOST, "the channel was closed"));

        ThalwegException failure = ThalwegException.from(catchThrowable(() -> call.get(10, TimeUnit.SECONDS)));
        assertThat(failure.reason()).isEqualTo(ErrorReason.CLOSED);
        assertThat(failure.outcomeUnknown()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"CHANGE, true, true", "CHANGE, false, false", "NONE, true, false"})
    void shouldReportAnUnknownOutcomeAtCloseOnlyForAChangeThatWasSent(
            RetriedCall.Effect effect, boolean sent, boolean unknown) {
        var attempts = new AtomicInteger();
        RetriedCall<String> call =
                RetriedCall.start(loop, SYSTEM, 60_000, () -> sent ? BROKER : null, effect, broker -> {
                    attempts.incrementAndGet();
                    return new CompletableFuture<>();
                });
        await().until(() -> !sent || attempts.get() > 0);

        call.close();

        ThalwegException failure = ThalwegException.from(catchThrowable(call.result()::join));
        assertThat(failure.reason()).isEqualTo(ErrorReason.CLOSED);
        assertThat(failure.outcomeUnknown()).isEqualTo(unknown);
    }

    /** An attempt has a deadline of its own, which may be later. */
    @Test
    void shouldEndInTimeThoughTheLastAttemptHasNoAnswer() {
        AtomicInteger attempts = new AtomicInteger();
        CompletableFuture<String> call = RetriedCall.<String>start(
                        loop,
                        new Clocks(
                                System::currentTimeMillis, () -> attempts.get() < 2 ? 0 : TimeUnit.SECONDS.toNanos(1)),
                        200,
                        () -> BROKER,
                        RetriedCall.Effect.CHANGE,
                        broker -> attempts.getAndIncrement() == 0
                                ? CompletableFuture.failedFuture(
                                        ThalwegException.of(ErrorReason.OVERLOADED, "too busy"))
                                : new CompletableFuture<>())
                .result();

        ThalwegException failure = ThalwegException.from(catchThrowable(() -> call.get(10, TimeUnit.SECONDS)));

        assertThat(failure.reason()).isEqualTo(ErrorReason.TIMED_OUT);
        assertThat(failure).hasMessageContaining("too busy");
        assertThat(failure.outcomeUnknown()).isTrue();
    }
}
