package io.thalweg.cli.copy.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CopySchedulerTest {
    private static final long ROUND_TRIP_MILLIS = 50;

    /** Lane 0 needs ten reads for each cut. The others need none, but each of their polls takes a round trip. */
    @Test
    void shouldNotDelayACutForThePollsOfIdleLanes() {
        var scheduler = new CopyScheduler<Integer>(CopyMode.CONTINUOUS);
        scheduler.lanes(IntStream.range(0, 1_000).boxed().toList());
        Map<CopyPhase, Integer> counts = new EnumMap<>(CopyPhase.class);
        int reads = 0;
        for (long now = 0; now < 10_000; now += ROUND_TRIP_MILLIS) {
            List<CopyStep<Integer>> calls = new ArrayList<>();
            for (var step = scheduler.next(now); step != null; step = scheduler.next(now)) {
                counts.merge(step.phase(), 1, Integer::sum);
                if (step.phase() == CopyPhase.FOLLOW || Objects.equals(step.lane(), 0)) {
                    calls.add(step);
                } else {
                    scheduler.ended(step, StepResult.DONE, now);
                }
            }
            assertThat(calls).hasSizeLessThanOrEqualTo(CopyMode.CONTINUOUS.threads());
            for (CopyStep<Integer> call : calls) {
                StepResult result = StepResult.IDLE;
                if (call.phase() == CopyPhase.COPY) {
                    result = ++reads % 10 == 0 ? StepResult.DONE : StepResult.ADVANCED;
                }
                scheduler.ended(call, result, now + ROUND_TRIP_MILLIS);
            }
        }

        assertThat(counts).containsEntry(CopyPhase.PLACE, 10);
        assertThat(counts.get(CopyPhase.FOLLOW)).isGreaterThan(1_000);
    }
}
