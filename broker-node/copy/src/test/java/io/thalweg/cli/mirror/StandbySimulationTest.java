package io.thalweg.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.copy.schedule.CopyMode;
import io.thalweg.cli.mirror.staging.StoredCut;
import io.thalweg.client.api.copy.LogName;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The mishaps of a source, amid the faults of {@link MirrorSimulation}. Takes the properties of its test. */
final class StandbySimulationTest {
    private static final int SEEDS = Integer.getInteger("copy.seeds", 40);
    private static final long FIRST_SEED = Long.getLong("copy.seed", 0);
    private static final LogName SCRATCH = SimulatedSource.SCRATCH;

    static LongStream seeds() {
        return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldNeverHaveAGroupAheadOfTheStoredCut(long seed) {
        afterFirstCut(seed, world -> {
            world.overlapping = false;
            world.source.reading = true;
            for (int round = 0; round < 150; round++) {
                world.run(100);
                long stored = readerInCut(world);
                assertThat(world.reader.offset)
                        .as("D2: no group is ahead of the cut")
                        .isLessThanOrEqualTo(stored);
                if (world.random.nextInt(30) == 0) {
                    restart(world);
                }
            }
            world.faults = false;
            world.source.reading = false;
            world.run(10_000);
            assertThat(world.reader.offset).isEqualTo(world.source.readerOffset);
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldPromoteToExactlyThePositionsOfTheCut(long seed) {
        afterFirstCut(seed, world -> {
            world.source.reading = true;
            world.run(world.random.nextInt(8_000));
            world.mirrors.clear();
            long stored = readerInCut(world);
            if (stored >= 0) {
                // Someone has read on in the standby.
                world.reader.offset = stored + 1;
                world.promote();
                assertThat(world.reader.offset)
                        .as("D2: a promotion sets the cut's position")
                        .isEqualTo(stored);
            }
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepTheLastCutOfASourceThatComesBackEmpty(long seed) {
        afterFirstCut(seed, world -> {
            world.run(world.random.nextInt(5_000));
            world.source.present.clear();
            long lostMillis = world.now();
            world.run(5_000);
            restart(world);
            world.run(5_000);

            assertThat(cuts(world)).as("D3: the last cut stays").singleElement().satisfies(cut -> {
                assertThat(cut.topics()).hasSize(4);
                assertThat(cut.timeMillis()).isLessThanOrEqualTo(lostMillis);
            });
            world.promote();
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepTheLastCutOfASourceThatGoesBack(long seed) {
        afterFirstCut(seed, world -> {
            world.run(5_000);
            requireProgress(world);
            world.run(5_000);
            world.mirrors.clear();
            world.target.delayed.clear();
            StoredCut last = cutOf(world, "debits");
            world.producing = false;
            world.source.endTransactions();
            world.rolledBack = true;
            long end = last.logs().stream()
                    .filter(log -> log.name().equals(SimulatedSource.DEBITS))
                    .mapToLong(log -> log.content().end())
                    .sum();
            world.source.rollBack(SimulatedSource.DEBITS, end - 1);
            world.start(CopyMode.CONTINUOUS);
            world.run(10_000);

            assertThat(cuts(world)).as("D3: the last cut stays").containsExactly(last);
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldGoOnWithoutATopicThatHasLostRecordsUnlessAGroupHasGoneBackToo(long seed) {
        afterFirstCut(seed, world -> {
            world.faults = false;
            world.source.reading = true;
            world.run(3_000);
            world.source.reading = false;
            world.run(3_000);
            world.mirrors.clear();
            world.target.delayed.clear();
            StoredCut last = cutOf(world, "debits");
            world.rolledBack = readerInCut(world) > 0 && world.random.nextBoolean();
            world.source.readerOffset = world.rolledBack ? 0 : Math.max(world.source.readerOffset, readerInCut(world));
            world.unchecked.add(SCRATCH);
            world.source.rollBack(SCRATCH, 0);
            world.start(CopyMode.CONTINUOUS);

            if (world.rolledBack) {
                world.run(10_000);
                assertThat(cuts(world)).containsExactly(last);
            } else {
                requireProgress(world);
                restart(world);
                requireProgress(world);
                assertThat(cutOf(world, "scratch").timeMillis()).isEqualTo(last.timeMillis());
                assertThat(world.mirrors.get(0).behind()).containsExactly("scratch");
            }
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldGoOnWithoutADeletedTrimmedOrOfflineTopic(long seed) {
        afterFirstCut(seed, world -> {
            int mishap = world.random.nextInt(3);
            switch (mishap) {
                case 0 -> world.source.present.remove(SCRATCH);
                case 1 -> world.source.offline.add(SCRATCH);
                default -> trimAheadOfTheMirror(world);
            }
            long mishapMillis = world.now();
            world.run(world.random.nextInt(15_000));
            requireProgress(world);

            StoredCut left = cutOf(world, "scratch");
            assertThat(left.topics()).containsExactly("scratch");
            assertThat(left.timeMillis()).isLessThanOrEqualTo(mishapMillis);
            assertThat(left.whole()).isTrue();
            assertThat(left.isRetired()).isEqualTo(mishap == 0);
            assertThat(world.mirrors.get(0).behind()).isEqualTo(mishap == 0 ? Set.of() : Set.of("scratch"));
            if (world.source.offline.remove(SCRATCH)) {
                requireProgress(world);
                assertThat(cuts(world)).hasSize(1);
                assertThat(world.mirrors.get(0).behind()).isEmpty();
            }
            world.faults = true;
            world.promote();
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepTransactionsWholeWhileOneOfTheirTopicsIsOffline(long seed) {
        afterFirstCut(seed, world -> {
            world.faults = false;
            world.run(5_000);
            world.source.offline.add(SimulatedSource.DEBITS);
            world.run(30_000);

            assertThat(cuts(world)).as("D4: transactions stay in one cut").hasSize(1);
            world.promote();
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldNotCallTransactionsWholeWithoutOneOfTheirTopics(long seed) {
        afterFirstCut(seed, world -> {
            world.faults = false;
            world.run(5_000);
            world.unchecked.add(SimulatedLogs.name("credits", 0));
            world.source.present.removeAll(world.unchecked);
            world.producing = false;
            world.source.endTransactions();
            world.run(5_000);

            assertThat(cutOf(world, "credits").whole())
                    .as("D5: the cut admits partial transactions")
                    .isFalse();
        });
    }

    private static void trimAheadOfTheMirror(MirrorSimulation world) {
        world.source.writeScratch();
        SimulatedLogs.Partition log = world.source.partition(SCRATCH);
        log.start = log.end;
        log.batches.clear();
    }

    private static void requireProgress(MirrorSimulation world) {
        world.faults = false;
        long since = world.now();
        long commits = world.source.commits();
        for (int second = 0;
                second < 60
                        && (world.placed() <= commits || cutOf(world, "debits").timeMillis() <= since);
                second++) {
            world.run(1_000);
        }
        assertThat(world.placed()).as("D4: the other topics go on").isGreaterThan(commits);
    }

    private static void restart(MirrorSimulation world) {
        world.mirrors.clear();
        world.start(CopyMode.CONTINUOUS);
    }

    private static long readerInCut(MirrorSimulation world) {
        return SimulatedSource.offsetOf(cutOf(world, "debits").positions(), SimulatedSource.READER);
    }

    private static StoredCut cutOf(MirrorSimulation world, String topic) {
        return cuts(world).stream()
                .filter(cut -> cut.topics().contains(topic))
                .findAny()
                .orElseThrow();
    }

    private static List<StoredCut> cuts(MirrorSimulation world) {
        boolean faults = world.faults;
        world.faults = false;
        List<StoredCut> cuts = world.register().known().cuts();
        world.faults = faults;
        return cuts;
    }

    private static void afterFirstCut(long seed, Consumer<MirrorSimulation> story) {
        var world = new MirrorSimulation(seed);
        world.source.present.add(SCRATCH);
        world.source.writeScratch();
        world.start(CopyMode.CONTINUOUS);
        while (world.placed() < 0 && world.now() < 60_000) {
            world.run(500);
        }
        world.faults = true;
        story.accept(world);
    }
}
