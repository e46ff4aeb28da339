package io.thalweg.client.internal.runtime.listen;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class QueueDemandTest {
    private static final long MILLIS = 1_000_000;

    private static QueueDemand after(int fastTasks, int batchSize) {
        QueueDemand demand = new QueueDemand(batchSize, 10_000);
        demand.observe(0, 0);
        demand.observe(50 * MILLIS, fastTasks);
        return demand;
    }

    @Test
    void shouldAskForOneTaskForEachFreeWorker() {
        assertThat(after(0, 1).next(16, 0, 0)).isEqualTo(16);
        assertThat(after(0, 1).next(16, 0, 10)).isEqualTo(6);
        assertThat(after(0, 1).next(0, 16, 0)).isZero();
        assertThat(after(0, 100).next(3, 0, 0)).isEqualTo(300);
    }

    @Test
    void shouldStayAheadOfFastHandlersOnlyWhileTheyAreFast() {
        QueueDemand demand = after(100, 1);
        assertThat(demand.next(-40, 56, 0)).isEqualTo(60);

        demand.observe(150 * MILLIS, 100);

        assertThat(demand.next(-40, 56, 0)).isZero();
    }

    @Test
    void shouldStayTwiceAsFarAheadAtAHighRate() {
        assertThat(after(1_000, 1).next(-400, 416, 0)).isEqualTo(1_600);
    }

    @Test
    void shouldCollectAcceptsLongerOnlyAtAHighRateWithEnoughRecordsAndLongLocks() {
        long lock = 30_000 * MILLIS;
        QueueDemand busy = after(1_000, 1);

        assertThat(busy.acceptLingerNanos(0, true, lock)).isEqualTo(400 * MILLIS);
        assertThat(busy.acceptLingerNanos(0, true, 1_200 * MILLIS)).isEqualTo(100 * MILLIS);
        assertThat(busy.acceptLingerNanos(1, true, lock)).isEqualTo(50 * MILLIS);
        assertThat(busy.acceptLingerNanos(0, false, lock)).isEqualTo(50 * MILLIS);
        assertThat(after(100, 1).acceptLingerNanos(-50, true, lock)).isEqualTo(50 * MILLIS);
    }

    @Test
    void shouldPauseOnlyAtAHighRateAndForMuchLessThanTheWaitingTasksTake() {
        assertThat(after(100, 1).pauseNanos(-100)).isZero();
        assertThat(after(1_000, 1).pauseNanos(16)).isEqualTo(MILLIS);
        assertThat(after(1_000, 1).pauseNanos(-400)).isEqualTo(5 * MILLIS);
        assertThat(after(1_000, 1).pauseNanos(-9_000)).isEqualTo(10 * MILLIS);
    }

    @Test
    void shouldGetFurtherAheadWhileWorkersAreIdle() {
        assertThat(after(100, 1).next(16, 0, 0)).isEqualTo(316);
    }

    @Test
    void shouldAvoidSmallCallsUnlessAWorkerHasNothingToWaitFor() {
        QueueDemand demand = after(1_000, 1);

        assertThat(demand.next(-1_990, 2_006, 0)).isZero();
        assertThat(demand.next(16, 9_999, 0)).isOne();
    }

    @Test
    void shouldKeepWithinTheLimits() {
        assertThat(after(1_000_000, 1).next(16, 0, 0)).isEqualTo(2_500);
        assertThat(after(1_000_000, 1).next(16, 4_000, 6_000)).isZero();
        assertThat(new QueueDemand(Integer.MAX_VALUE, Integer.MAX_VALUE).next(10_000, 0, 0))
                .isEqualTo(10_000);
    }
}
