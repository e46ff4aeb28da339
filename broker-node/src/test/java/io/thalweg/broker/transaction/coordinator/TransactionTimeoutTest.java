package io.thalweg.broker.transaction.coordinator;

import static io.thalweg.broker.transaction.TransactionError.ABORTED;
import static io.thalweg.broker.transaction.coordinator.EndRequest.Protocol.NATIVE;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.A;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.B;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.TIMEOUT_MILLIS;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.marker;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.transaction.coordinator.ScriptedHost.SentMarker;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The timeout of an open transaction across changes of coordinator and of the wall clock. */
final class TransactionTimeoutTest {
    private static final long STEP_MILLIS = 10_000;
    private static final long FAR_MILLIS = 2 * TransactionLimits.IDLE_MILLIS;

    private final ScriptedShard coordinator = new ScriptedShard();
    private final TransactionRef first = coordinator.init();

    @BeforeEach
    void open() {
        coordinator.write(first, A);
        coordinator.pass(STEP_MILLIS);
    }

    @Test
    void shouldCountFromTheStartAcrossFailoversWithoutAWrite() {
        long startTimeMillis = coordinator.describe().startTimeMillis();
        int writes = coordinator.host.writes;

        failOverAfterEachStep(4);

        assertThat(coordinator.host.writes).isEqualTo(writes);
        assertThat(coordinator.describe().startTimeMillis()).isEqualTo(startTimeMillis);
        assertAbortsIn(TIMEOUT_MILLIS - 5 * STEP_MILLIS);
    }

    @Test
    void shouldNotCountFromALaterParticipant() {
        coordinator.addPartitions(first, B);
        coordinator.failOver();

        assertAbortsIn(TIMEOUT_MILLIS - STEP_MILLIS);
    }

    @Test
    void shouldCountTheTimeWithoutACoordinator() {
        coordinator.host.nowMillis += TIMEOUT_MILLIS;
        coordinator.failOver();
        coordinator.pass(0);

        assertThat(coordinator.host.markers).extracting(SentMarker::marker).containsExactly(marker(first, false));
        assertThat(coordinator.end(NATIVE, first, true).error()).isEqualTo(ABORTED);
    }

    @Test
    void shouldKeepACommitWhoseMarkersOutlastTheTimeout() {
        coordinator.end(NATIVE, first, true);
        coordinator.host.nowMillis += TIMEOUT_MILLIS;
        coordinator.failOver();
        coordinator.pass(0);

        assertThat(coordinator.host.markers).extracting(SentMarker::marker).containsExactly(marker(first, true));
    }

    @ParameterizedTest
    @ValueSource(longs = {-FAR_MILLIS, FAR_MILLIS})
    void shouldNotDependOnTheOriginOfTheSteadyClock(long shiftMillis) {
        coordinator.host.nowMillis += shiftMillis;
        coordinator.host.wallOffsetMillis -= shiftMillis;
        coordinator.failOver();

        assertAbortsIn(TIMEOUT_MILLIS - STEP_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(longs = {-FAR_MILLIS, FAR_MILLIS})
    void shouldIgnoreAStepOfTheWallClockWithinATerm(long shiftMillis) {
        coordinator.failOver();
        coordinator.host.wallOffsetMillis += shiftMillis;

        assertAbortsIn(TIMEOUT_MILLIS - STEP_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(longs = {-3_000, 3_000})
    void shouldNotAccumulateClockSkew(long skewMillis) {
        coordinator.host.wallOffsetMillis += skewMillis;

        failOverAfterEachStep(3);

        assertAbortsIn(TIMEOUT_MILLIS - 4 * STEP_MILLIS - skewMillis);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void shouldGrantOneTimeoutInTotalIfTheStartIsInTheFuture(int laterFailovers) {
        coordinator.host.wallOffsetMillis -= FAR_MILLIS;
        coordinator.failOver();

        failOverAfterEachStep(laterFailovers);

        assertAbortsIn(TIMEOUT_MILLIS - laterFailovers * STEP_MILLIS);
    }

    private void failOverAfterEachStep(int steps) {
        for (int step = 0; step < steps; step++) {
            coordinator.pass(STEP_MILLIS);
            coordinator.failOver();
        }
    }

    private void assertAbortsIn(long millis) {
        coordinator.pass(millis - 1);
        assertThat(coordinator.describe().state()).isEqualTo(TransactionState.OPEN);
        coordinator.pass(1);
        assertThat(coordinator.describe().state()).isEqualTo(TransactionState.ABORTING);
    }
}
