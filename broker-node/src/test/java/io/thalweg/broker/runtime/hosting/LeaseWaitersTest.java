package io.thalweg.broker.runtime.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.replication.view.LeaseState;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class LeaseWaitersTest {
    private final Queue<Runnable> timer = new ArrayDeque<>();
    private LeaseState lease = LeaseState.GRACE;
    private final LeaseWaiters waiters = new LeaseWaiters(() -> lease, timer::add);

    @Test
    void shouldLimitTheWaitersOfEachGracePeriodAndUseOneTimer() {
        for (int period = 0; period < 2; period++) {
            lease = LeaseState.GRACE;
            var first = waiters.add();
            for (int i = 1; i < LeaseWaiters.MAX_WAITERS; i++) {
                assertThat(waiters.add()).isNotNull();
            }
            assertThat(waiters.add()).isNull();
            timer.remove().run();
            assertThat(first).isNotDone();

            lease = LeaseState.HELD;
            timer.remove().run();

            assertThat(first).isCompleted();
            assertThat(timer).isEmpty();
        }
    }
}
