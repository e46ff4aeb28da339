package io.thalweg.stream.deadline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class BoundedCallTest {
    @Test
    void shouldReturnAtTheDeadlineEvenIfTheExchangeAndItsAbortBlock() throws InterruptedException {
        var end = new CompletableFuture<String>();
        var aborted = new Semaphore(0);
        try {
            assertThatThrownBy(() -> new BoundedCall(Duration.ofMillis(20)).run(end::join, () -> {
                        aborted.release();
                        end.join();
                    }))
                    .isInstanceOf(BoundedCall.DeadlineException.class);

            assertThat(aborted.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            end.complete("");
        }
    }

    @Test
    void shouldThrowTheFailureOfTheExchange() {
        var failure = new IOException("refused");
        var call = new BoundedCall(Duration.ofMinutes(1));

        assertThatThrownBy(() -> call.run(
                        () -> {
                            call.renew(Duration.ofMinutes(1));
                            throw failure;
                        },
                        () -> {}))
                .isSameAs(failure);
    }
}
