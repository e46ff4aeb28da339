package io.thalweg.broker.simulation.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.simulation.coordinator.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Share groups keep Q1 to Q5, L6 and L7. {@link Seeds} describes the options. */
@Tag("simulator")
final class ShareSimulationTest {
    private final Seeds seeds = ShareSimulation.seeds();

    @Test
    void shouldKeepEveryInvariantUnderFaults() {
        seeds.explore(200, Situation.values());
    }

    @Test
    void shouldMakeDeadLettersOfTheJobsThatRetentionIsAboutToRemove() {
        ShareSimulation.seedsWithRetention().explore(60, Rescue.values());
    }

    /** A job reaches the delivery limit, a reset delivers it again, and a worker rejects it. */
    @ParameterizedTest
    @ValueSource(longs = {11_030, 18_802})
    void shouldAllowADeadLetterWithAnotherReasonAfterAReset(long seed) {
        assertThat(seeds.failureOf(seed)).isNull();
    }

    @Test
    void shouldRepeatARunFromItsSeed() {
        seeds.expectRepeatable();
    }
}
