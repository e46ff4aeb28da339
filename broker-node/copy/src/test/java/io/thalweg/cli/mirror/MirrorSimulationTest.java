package io.thalweg.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.copy.schedule.CopyMode;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** {@code -Dcopy.seeds=N} runs more seeds, beginning with {@code -Dcopy.seed}. */
final class MirrorSimulationTest {
    private static final int SEEDS = Integer.getInteger("copy.seeds", 300);
    private static final long FIRST_SEED = Long.getLong("copy.seed", 0);

    private final Set<String> seen = new TreeSet<>();

    @Test
    void shouldPromoteToWholeTransactionsWithTheirOffsets() {
        afterFaults(SEEDS, world -> {
            world.sourceLost = world.random.nextInt(4) > 0;
            if (world.random.nextBoolean()) {
                world.mirrors.clear();
            }
            world.promote();
        });

        assertThat(seen)
                .contains(
                        "COMMIT STAGED",
                        "COMMIT OUTDATED",
                        "COMMIT FAILED",
                        "COPY OUTDATED",
                        "PUBLISH FAILED",
                        "PLACE_PREVIOUS DONE",
                        "NO_COMPLETE_CUT",
                        "TARGET_PROMOTED",
                        "promotion interrupted");
    }

    @Test
    void shouldAdvanceUnderLoadWhenTheFaultsEnd() {
        afterFaults(SEEDS / 3, world -> {
            world.faults = false;
            world.start(CopyMode.CONTINUOUS);
            long commits = world.source.commits();
            for (int second = 0; second < 60 && world.placed() < commits; second++) {
                world.run(1_000);
            }
            assertThat(world.placed()).isGreaterThanOrEqualTo(commits);
        });
    }

    @Test
    void shouldLeaveNothingBehindAfterALastRun() {
        afterFaults(SEEDS / 3, world -> {
            stopLoad(world);
            if (world.random.nextBoolean()) {
                world.mirrors.clear();
            }
            var last = new SimulatedMirror(world, CopyMode.ONCE);
            world.mirrors.add(last);
            for (int round = 0; round < 300 && !last.isFinished(); round++) {
                world.run(100);
            }
            assertThat(last.isFinished()).isTrue();
            assertThat(world.placed()).isEqualTo(world.source.commits());
            world.requireExactlyOnce();
        });
    }

    @Test
    void shouldKeepAFreshCutWithoutGrowingAnIdleTarget() {
        afterFaults(1, world -> {
            stopLoad(world);
            world.start(CopyMode.CONTINUOUS);
            world.run(300_000);

            assertThat(world.target.hiddenBatches()).isLessThan(80);
            assertThat(world.register().known().cuts().get(0).timeMillis()).isGreaterThan(world.now() - 2_000);
        });
    }

    private static void stopLoad(MirrorSimulation world) {
        world.faults = false;
        world.producing = false;
        world.source.endTransactions();
    }

    private void afterFaults(int seeds, Consumer<MirrorSimulation> ending) {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + seeds; seed++) {
            var world = new MirrorSimulation(seed);
            try {
                world.run(world.random.nextInt(2_000));
                world.faults = true;
                for (int mirrors = 1 + world.random.nextInt(2); mirrors > 0; mirrors--) {
                    world.start(new CopyMode(world.random.nextInt(5) > 0, 1 + world.random.nextInt(4)));
                }
                world.run(world.random.nextInt(15_000));
                ending.accept(world);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("-Dcopy.seed=" + seed + ": " + e.getMessage(), e);
            }
            seen.addAll(world.seen);
        }
    }
}
