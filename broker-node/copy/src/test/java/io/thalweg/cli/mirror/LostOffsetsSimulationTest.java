package io.thalweg.cli.mirror;

import static io.thalweg.cli.mirror.MirrorSimulation.require;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.copy.FinalGap;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.copy.schedule.CopyMode;
import io.thalweg.cli.mirror.staging.PromotedNumbers;
import io.thalweg.cli.mirror.staging.Promotion;
import io.thalweg.cli.mirror.staging.StoredCut;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.model.LostNumbers;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;

/** No promotion issues an offset of its source again, however often it is interrupted. */
final class LostOffsetsSimulationTest {
    private static final int SEEDS = Integer.getInteger("copy.seeds", 100);

    private int interruptedGaps;

    @Test
    void shouldContinueAboveEveryOffsetOfTheLostSource() {
        int promoted = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            promoted += promotesAfterALoss(seed) ? 1 : 0;
        }
        assertThat(promoted).isGreaterThan(SEEDS / 2);
        assertThat(interruptedGaps).isPositive();
    }

    private boolean promotesAfterALoss(long seed) {
        var world = new MirrorSimulation(seed);
        world.faults = true;
        world.start(CopyMode.CONTINUOUS);
        world.run(2_000 + world.random.nextInt(4_000));
        world.mirrors.clear();
        // The source goes on, and issues more offsets than the smallest gap covers.
        world.run(1_000);
        world.producing = false;
        LogName busy = SimulatedSource.LOGS.get(0);
        world.source.partition(busy).end += LostNumbers.MIN_OFFSETS;
        world.faults = false;
        if (world.register().known().cuts().isEmpty()) {
            return false;
        }
        world.faults = true;
        promote(world);
        requireNewOffsets(world, seed);
        return true;
    }

    private static void requireNewOffsets(MirrorSimulation world, long seed) {
        for (LogName log : SimulatedSource.LOGS) {
            require(
                    world.target.partition(log).end >= world.source.partition(log).end,
                    "D1: the target would issue an offset of the source again, with seed " + seed);
        }
    }

    @Test
    void shouldLeaveLogsInUseAlone() {
        var logs = new SimulatedLogs(() -> {});
        LogName early = SimulatedLogs.name("early", 0);
        LogName late = SimulatedLogs.name("late", 0);
        var gap = new FinalGap(logs, 0);
        assertThat(gap.append(late, 0, new LostNumbers(0))).isTrue();
        Map<LogName, Long> ends = new HashMap<>();
        for (LogName log : List.of(early, late)) {
            logs.partition(log).add(1, 1, false, -1, ByteBuffer.allocate(1));
            ends.put(log, logs.partition(log).end);
        }

        assertThat(gap.append(early, 0, new LostNumbers(1_000))).isFalse();
        assertThat(gap.append(late, 0, new LostNumbers(1_000))).isTrue();

        ends.forEach((log, end) -> assertThat(logs.partition(log).end).isEqualTo(end));
    }

    private void promote(MirrorSimulation world) {
        for (int attempt = 0; attempt < 1_000; attempt++) {
            try {
                new Promotion(world.target, world.target, world.register(), world, new TransferSizes(() -> 0))
                        .run(true, cuts -> skip(world, cuts));
                world.target.delayed.forEach(Runnable::run);
                return;
            } catch (CancellationException | RetriableException interrupted) {
                world.seen.add("promotion interrupted");
            }
        }
        throw new AssertionError("the promotion does not end");
    }

    private void skip(MirrorSimulation world, List<StoredCut> cuts) {
        interruptedGaps++;
        var gap = new FinalGap(world.target, 0);
        cuts.stream()
                .filter(PromotedNumbers::mayHaveLost)
                .flatMap(cut -> PromotedNumbers.tails(cut, world.now()).stream())
                .forEach(tail -> require(gap.append(tail.log(), tail.knownEnd(), tail.lost()), "a log has no gap"));
        interruptedGaps--;
    }
}
