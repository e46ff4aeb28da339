package io.thalweg.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.replication.action.Acks;
import io.thalweg.harness.Slow;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.controller.Supervision;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.Degradation.Cause;
import io.thalweg.metadata.model.Partition;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that the cluster keeps working with a sick broker, at the production timeouts. Detection, demotion and leases
 * are production code. {@code -Dthalweg.sick.seed=N} repeats one seed and prints its trace; {@code
 * -Dthalweg.sick.seeds=N} runs that many.
 */
@Slow
@Tag("simulator")
final class SickBrokerSimulationTest {
    private static final long PROBATION_MILLIS = 12_000;
    private static final long WARM_UP_MILLIS = 11_000;
    private static final long CHECK_MILLIS = 3_000;
    /** More than a producer can complete in {@link #CHECK_MILLIS} if each batch waits 300 ms for a disk. */
    private static final int MIN_BATCHES = 12;

    private static final Supervision DEFAULTS = Supervision.of(2_000, false, 200, PROBATION_MILLIS);

    @ParameterizedTest
    @EnumSource
    void shouldServeNewProducersUntilTheBrokerReturnsByItself(Sickness sickness) {
        scripted(simulation -> {
            SimBroker sick = simulation.randomBroker();
            sickness.inflict(simulation, sick, sickness.demotionMillis + 3 * CHECK_MILLIS);
            pass(simulation, sickness.demotionMillis);

            for (int round = 0; round < 3; round++) {
                requireProgress(simulation, MIN_BATCHES);
                assertThat(degraded(simulation)).isEqualTo(Map.of(sick.id(), sickness.cause));
                assertThat(simulation.metadata().image().partitions())
                        .allMatch(partition -> partition.holder(sick.id()) == null);
            }

            pass(simulation, SimHardware.PING_TIMEOUT_MILLIS + PROBATION_MILLIS + CHECK_MILLIS);
            assertThat(degraded(simulation)).isEmpty();
            requireProgress(simulation, MIN_BATCHES);
        });
    }

    @Test
    void shouldDemoteOneEndOfALossyLink() {
        scripted(simulation -> {
            simulation.network().losePackets(new BrokerId(1), new BrokerId(2), 20_000);
            pass(simulation, 15_000);

            requireProgress(simulation, MIN_BATCHES);
            assertThat(degraded(simulation)).isEqualTo(Map.of(new BrokerId(2), Cause.SLOW_NETWORK));
        });
    }

    @Test
    void shouldUseTheDegradedBrokerWhenASecondOneCrashes() {
        scripted(simulation -> {
            SimBroker second = demoteOneAndReturnAnother(simulation, 18_000);

            second.crashProcess();
            pass(simulation, 4_000);

            requireProgress(simulation, 1);
            second.start();
        });
    }

    @Test
    void shouldReadmitADrainedBrokerAfterItsProbation() {
        scripted(simulation -> {
            SimBroker sick = simulation.randomBroker();
            simulation.metadata().apply(new Command.DrainBroker(sick.id(), true));
            Sickness.HUNG_SYNCS.inflict(simulation, sick, 2_000);

            pass(simulation, PROBATION_MILLIS + 5_000);

            assertThat(simulation.metadata().image().partitions())
                    .allMatch(partition -> partition.holder(sick.id()) != null);
        });
    }

    @Test
    void shouldGiveAFencedBrokerNoLeaseUntilItsPartitionsKnow() {
        scripted(simulation -> {
            SimBroker sick = simulation.randomBroker();
            Sickness.HUNG_WRITES.inflict(simulation, sick, 5_000);
            sick.session().cut(true, true);
            pass(simulation, 3_000);

            sick.session().cut(false, false);
            pass(simulation, 4_000);

            assertThat(sick.session().leased()).isTrue();
        });
    }

    @Test
    void shouldPreferABrokerOnProbationToOneWhoseDiskHangs() {
        scripted(simulation -> {
            SimBroker second = demoteOneAndReturnAnother(simulation, 5_000);

            Sickness.HUNG_WRITES.inflict(simulation, second, 8_000);
            pass(simulation, 4_000);

            requireProgress(simulation, MIN_BATCHES);
            assertThat(degraded(simulation)).containsOnlyKeys(second.id());
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"HUNG_SYNCS", "STALLS", "SLOW_SYNCS", "SHORT_PAUSES"})
    void shouldDemoteNobodyForAFaultOfAllBrokers(Sickness sickness) {
        scripted(simulation -> {
            simulation.brokers().forEach(broker -> sickness.inflict(simulation, broker, 20_000));
            pass(simulation, 23_000);

            assertThat(simulation.metadata().image().brokers())
                    .extracting(Broker::degradation)
                    .containsOnly(Degradation.NEVER);
        });
    }

    @Test
    void shouldNeitherFenceNorDemoteIfAllBrokersAreStarved() {
        scripted(simulation -> {
            SimBroker busiest = simulation.randomBroker();
            for (SimBroker broker : simulation.brokers()) {
                broker.session().hardware().starve(70_000, broker.equals(busiest) ? 3_000 : 150);
            }

            passWithoutSanctions(simulation, 75_000);

            requireProgress(simulation, MIN_BATCHES);
        });
    }

    @Test
    void shouldDemoteOneStarvedBrokerOnlyIfTheShortageLasts() {
        scripted(simulation -> {
            SimBroker starved = simulation.randomBroker();
            starved.session().hardware().starve(80_000, 3_000);
            passWithoutSanctions(simulation, 55_000);

            pass(simulation, 20_000);

            requireProgress(simulation, MIN_BATCHES);
            assertThat(degraded(simulation)).containsOnlyKeys(starved.id());
            assertThat(simulation.metadata().image().brokers())
                    .anyMatch(broker -> broker.degradation().detail().contains("short of CPU time"));
            pass(simulation, PROBATION_MILLIS + 7_000);
            assertThat(degraded(simulation)).isEmpty();
        });
    }

    @Test
    void shouldFindAHungDiskAmongStarvedBrokers() {
        scripted(simulation -> {
            simulation.brokers().forEach(broker -> broker.session().hardware().starve(15_000, 100));
            passWithoutSanctions(simulation, 5_000);
            SimBroker sick = simulation.randomBroker();

            Sickness.HUNG_SYNCS.inflict(simulation, sick, 10_000);
            pass(simulation, 8_000);

            assertThat(degraded(simulation)).isEqualTo(Map.of(sick.id(), Cause.STALLED_DISK));
            pass(simulation, 3_000);
        });
    }

    private static void passWithoutSanctions(Simulation simulation, long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            pass(simulation, 10);
            assertThat(simulation.metadata().image().brokers())
                    .allMatch(broker -> broker.active() && !broker.degraded());
        }
    }

    @Test
    void shouldFailTheLivenessCheckWithoutDemotion() {
        Simulation.Result result =
                Simulation.runSupervised(1, Supervision.of(2_000, false, 200, 0), false, simulation -> {
                    Sickness.HUNG_SYNCS.inflict(simulation, simulation.broker(new BrokerId(1)), 40_000);
                    pass(simulation, 30_000);
                    requireProgress(simulation, 1);
                });

        assertThat(result.failure()).hasMessageStartingWith("L5");
    }

    @Test
    void shouldKeepEveryInvariantWithRandomDemotionsAmongAllOtherFaults() {
        forSeeds(
                60,
                (seed, tracing) -> Simulation.runDemoting(seed, tracing, simulation -> {
                    SimClock clock = simulation.clock();
                    for (int i = 0; i < 12; i++) {
                        clock.in(clock.between(400, simulation.plan().chaosMillis()), () -> disturb(simulation));
                    }
                }));
    }

    private static void disturb(Simulation simulation) {
        SimClock clock = simulation.clock();
        SimBroker broker = simulation.randomBroker();
        if (broker.up() && clock.chance(0.2)) {
            List<Sickness> all = List.of(Sickness.values());
            all.get(clock.pick(all.size())).inflict(simulation, broker, clock.between(50, 2_000));
        } else {
            Cause cause = clock.chance(0.6) ? Cause.SLOW_DISK : Cause.NONE;
            long index = simulation.metadata().image().index();
            simulation.metadata().apply(new Command.DegradeBroker(broker.id(), cause, "", index));
        }
    }

    private static SimBroker demoteOneAndReturnAnother(Simulation simulation, long sickMillis) {
        SimBroker sick = simulation.randomBroker();
        Sickness.SLOW_SYNCS.inflict(simulation, sick, sickMillis);
        pass(simulation, 6_000);
        assertThat(degraded(simulation)).containsOnlyKeys(sick.id());
        return simulation.broker(new BrokerId(sick.id().value() % 3 + 1));
    }

    /**
     * A new producer of each partition must complete this many batches, one at a time. It uses the newest image, so
     * that the count does not depend on how often it draws the outdated image of a hung broker.
     */
    private static void requireProgress(Simulation simulation, int batches) {
        List<SimProducer> producers = simulation.metadata().image().partitions().stream()
                .map(partition -> new SimProducer(simulation, partition.uid(), Acks.ALL, simulation.metadata()::image))
                .toList();
        pass(simulation, CHECK_MILLIS);
        for (SimProducer producer : producers) {
            producer.stop();
            Oracle.require(producer.completedBatches() >= batches, "L5", () -> "too little progress: " + producer);
        }
    }

    /** Lets time pass, and checks that no deposed leader has a lease. */
    private static void pass(Simulation simulation, long millis) {
        for (long passed = 0; passed < millis; passed += 5) {
            simulation.runUntil(simulation.clock().now() + 5);
            for (Partition partition : simulation.metadata().image().partitions()) {
                for (SimBroker broker : simulation.brokers()) {
                    SimReplica replica = broker.replica(partition.uid());
                    boolean stale = replica != null
                            && !partition.ledBy(broker.id())
                            && replica.core.role().leads()
                            && replica.core.positions().servesLatest();
                    Oracle.require(
                            !stale || !broker.session().leased(),
                            "S25",
                            () -> replica + " is deposed, but has a lease");
                }
            }
        }
    }

    private static Map<BrokerId, Cause> degraded(Simulation simulation) {
        return simulation.metadata().image().brokers().stream()
                .filter(Broker::degraded)
                .collect(Collectors.toMap(
                        Broker::id, broker -> broker.degradation().cause()));
    }

    private static void scripted(Consumer<Simulation> script) {
        forSeeds(
                1,
                (seed, tracing) -> Simulation.runSupervised(seed, DEFAULTS, tracing, simulation -> {
                    pass(simulation, WARM_UP_MILLIS);
                    assertThat(simulation.brokers())
                            .allMatch(broker -> broker.session().leased());
                    script.accept(simulation);
                }));
    }

    private static void forSeeds(int count, BiFunction<Long, Boolean, Simulation.Result> run) {
        Long only = Long.getLong("thalweg.sick.seed");
        int seeds = Integer.getInteger("thalweg.sick.seeds", Math.max(1, Simulation.scaled(count)));
        (only == null ? LongStream.rangeClosed(1, seeds) : LongStream.of(only)).forEach(seed -> {
            Simulation.Result result = run.apply(seed, only != null);
            System.out.print(result.trace());
            if (result.failure() != null) {
                throw new AssertionError("repeat with -Dthalweg.sick.seed=" + seed, result.failure());
            }
        });
    }
}
