package io.thalweg.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.harness.Slow;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.Degradation.Cause;
import io.thalweg.metadata.model.Vitals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the duties of a metadata leader over long virtual times, with scripted heartbeats. */
final class SupervisionTest {
    private static final Supervision DEFAULTS = Supervision.of(2_000, false, 200, 30_000);
    private static final long SILENT = -1;

    private final LeaderFixture cluster = new LeaderFixture();
    private Map<Integer, Long> linkMillis = Map.of();
    private Set<Integer> starved = Set.of();
    private Consumer<Command> log = cluster::apply;
    private long now;

    private LeaderDuties lead(Supervision settings, int brokers) {
        IntStream.rangeClosed(1, brokers).forEach(cluster::activated);
        return new LeaderDuties(settings, new TermStart(1, 2, 0, 0, cluster.image.index()));
    }

    /** @param disk the delay that a broker reports, or {@link #SILENT} */
    private void pass(LeaderDuties duties, long millis, IntToLongFunction disk) {
        for (long end = now + millis; now < end; now += 100) {
            for (Broker broker : cluster.image.brokers()) {
                long delay = disk.applyAsLong(broker.id().value());
                if (delay != SILENT) {
                    duties.opened(broker.identity(), now);
                    duties.sessions().heartbeat(broker.identity(), cluster.image.index(), broker.storage(), now);
                    duties.sessions()
                            .measured(
                                    broker.identity(),
                                    new Vitals(
                                            delay,
                                            linkMillis,
                                            starved.contains(broker.id().value())));
                }
            }
            duties.due(cluster.image, now, now).forEach(log);
            assertThat(2 * degraded().size()).isLessThan(cluster.image.brokers().size());
        }
    }

    private Broker broker(int id) {
        return Objects.requireNonNull(cluster.image.broker(new BrokerId(id)));
    }

    private List<Integer> degraded() {
        return cluster.image.brokers().stream()
                .filter(Broker::degraded)
                .map(broker -> broker.id().value())
                .toList();
    }

    private LeaderDuties nextTerm(int leader) {
        return new LeaderDuties(DEFAULTS, new TermStart(leader, 0, now, now, cluster.image.index()));
    }

    private void assertNeverDemoted() {
        assertThat(cluster.image.brokers())
                .allMatch(Broker::active)
                .extracting(Broker::degradation)
                .containsOnly(Degradation.NEVER);
    }

    @Test
    @Slow
    void shouldDoubleTheProbationUpToALimitAndForgetOldRelapses() {
        LeaderDuties duties = lead(DEFAULTS, 3);

        for (long seconds : new long[] {30, 60, 120, 240, 480, 960, 1_800, 30}) {
            pass(duties, 500, id -> id == 3 ? 1_500 : 2);
            pass(duties, seconds * 1_000 - 500, id -> 2);
            assertThat(broker(3).degradation().cause()).isEqualTo(seconds > 60 ? Cause.SLOW_DISK : Cause.STALLED_DISK);

            pass(duties, 1_000 + (seconds == 1_800 ? Degradation.RELAPSE_MILLIS : 0), id -> 2);
            assertThat(broker(3).degraded()).isFalse();
        }
    }

    @Test
    @Slow
    void shouldDemoteNobodyInAnHourOfErraticDelaysEverywhere() {
        Random random = new Random(1);

        pass(
                lead(DEFAULTS, 3),
                3_600_000,
                id -> random.nextInt(5) < 2 ? SILENT : (long) (900 * Math.pow(random.nextDouble(), 20)));

        assertNeverDemoted();
    }

    @Test
    void shouldNotDemoteItselfWhenAllBrokersPause() {
        LeaderDuties duties = lead(DEFAULTS, 3);
        for (int round = 0; round < 60; round++) {
            pause(duties, 1 + round % 3);
        }

        assertNeverDemoted();
    }

    @Test
    void shouldDemoteItselfWhenItAlonePauses() {
        LeaderDuties duties = lead(DEFAULTS, 3);
        for (int round = 0; round < 20; round++) {
            pause(duties, 1);
        }

        assertThat(cluster.image.brokers()).filteredOn(Broker::degraded).containsExactly(broker(1));
    }

    /** Pauses a broker, as a garbage collection does. Its peers report the pause as a link delay. */
    private void pause(LeaderDuties duties, int paused) {
        if (paused == 1) {
            now += 600;
        } else {
            pass(duties, 600, id -> id == paused ? SILENT : 2);
        }
        linkMillis = Map.of(paused, 600L);
        pass(duties, 600, id -> 2);
        linkMillis = Map.of();
        pass(duties, 600, id -> 2);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 2"})
    void shouldStopDemotingIfEveryLeaderRespondsLate(boolean reportsStarvation, int demotions) {
        starved = reportsStarvation ? Set.of(1, 2, 3) : Set.of();
        LeaderDuties duties = lead(DEFAULTS, 3);
        int leader = 1;

        while (now < 500_000) {
            linkMillis = Map.of(leader, 600L);
            pass(duties, 500, id -> 2);
            if (broker(leader).degraded()) {
                leader = leader % 3 + 1;
                duties = nextTerm(leader);
            }
        }

        assertThat(degraded()).isEmpty();
        assertThat(cluster.image.brokers().stream()
                        .mapToInt(broker -> broker.degradation().count())
                        .sum())
                .isEqualTo(demotions);
        pass(duties, 4_000, id -> id == 1 ? 1_500 : 2);
        assertThat(degraded()).as("a disk fault still counts").containsExactly(1);
    }

    @Test
    void shouldCountADemotionThatIsNotYetCommitted() {
        LeaderDuties duties = lead(DEFAULTS, 3);
        List<Command> uncommitted = new ArrayList<>();
        log = uncommitted::add;

        pass(duties, 500, id -> id == 3 ? 1_500 : 2);
        pass(duties, 20_000, id -> id == 2 ? 1_500 : 2);
        uncommitted.forEach(cluster::apply);

        assertThat(degraded()).containsExactly(3);
    }

    @Test
    void shouldReplaceABrokerOnProbationByOneThatFallsSilent() {
        LeaderDuties duties = lead(DEFAULTS, 3);
        pass(duties, 500, id -> id == 3 ? 1_500 : 2);
        pass(duties, 10_000, id -> 2);

        pass(duties, 2_500, id -> id == 2 ? SILENT : 2);

        assertThat(degraded()).containsExactly(2);
    }

    @ParameterizedTest
    @CsvSource({"false, false, 10000", "true, false, 10000", "false, true, 2000", "true, true, 2000"})
    void shouldExtendOnlyTheDefaultTimeoutForStarvation(boolean ofLeader, boolean fixed, long timeoutMillis) {
        LeaderDuties duties = lead(Supervision.of(2_000, fixed, 200, 30_000), 3);
        starved = Set.of(ofLeader ? 1 : 3);
        duties.setStarved(ofLeader);
        pass(duties, 1_000, id -> 2);

        pass(duties, timeoutMillis - 200, id -> id == 3 ? SILENT : 2);
        assertNeverDemoted();

        pass(duties, 200, id -> id == 3 ? SILENT : 2);
        assertThat(broker(3).active()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"2, 0", "3, 1000"})
    void shouldWaitLongerForABrokerThatRespondsToRaft(int late, long sessionAgeMillis) {
        LeaderDuties duties = lead(DEFAULTS, 3);
        pass(duties, sessionAgeMillis, id -> 2);

        for (int step = 0; step < 11; step++) {
            duties.sessions().voterResponded(new BrokerId(late), now);
            pass(duties, 500, id -> id == late ? SILENT : 2);
        }
        assertNeverDemoted();

        pass(duties, 600, id -> id == late ? SILENT : 2);
        assertThat(broker(late).active()).isFalse();
    }

    @Test
    void shouldFenceASilentBrokerAlthoughItsStarvedLeaderKeepsPausing() {
        LeaderDuties duties = lead(DEFAULTS, 3);
        duties.setStarved(true);

        for (int pause = 0; pause < 4; pause++) {
            now += 600;
            pass(duties, 3_000, id -> id == 3 ? SILENT : 2);
        }

        assertThat(broker(3).active()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"false, 1500, 2", "true, 1500, 7", "false, 100, 11", "true, 100, 51"})
    void shouldFenceASilentBrokerHoweverOftenItsLeaderPauses(boolean starvedLeader, long runMillis, int pauses) {
        LeaderDuties duties = lead(DEFAULTS, 3);
        duties.setStarved(starvedLeader);
        pass(duties, 1_000, id -> 2);

        for (int pause = 0; pause < pauses; pause++) {
            assertThat(broker(3).active()).as("before pause %s", pause).isTrue();
            now += 500;
            // The leader resumes before it has read the waiting heartbeats.
            duties.due(cluster.image, now, now).forEach(log);
            pass(duties, runMillis, id -> id == 3 ? SILENT : 2);
        }

        assertThat(cluster.image.brokers()).filteredOn(Broker::active).containsExactly(broker(1), broker(2));
    }

    @Test
    void shouldNotCountItsPauseTowardTheLongTimeout() {
        LeaderDuties duties = lead(DEFAULTS, 3);
        duties.setStarved(true);
        pass(duties, 1_000, id -> 2);
        pass(duties, 3_000, id -> id == 3 ? SILENT : 2);

        now += 20_000;
        pass(duties, 3_000, id -> id == 3 ? SILENT : 2);

        assertNeverDemoted();
    }

    @Test
    void shouldDemoteASlowBrokerWhileAnotherStaysDown() {
        LeaderDuties duties = lead(DEFAULTS, 4);
        pass(duties, 70_000, id -> id == 4 ? SILENT : 2);
        assertThat(degraded()).containsExactly(4);

        pass(duties, 5_000, id -> id == 4 ? SILENT : id == 3 ? 300 : 2);

        assertThat(degraded()).containsExactly(3);
    }

    @ParameterizedTest
    @CsvSource({"2000, true", "50, false"})
    void shouldDemoteItselfIfItAloneIsStarvedAndDelaysItsPeers(long delayMillis, boolean demoted) {
        LeaderDuties duties = lead(DEFAULTS, 3);
        duties.setStarved(true);
        starved = Set.of(1);
        linkMillis = Map.of(1, delayMillis);

        while (now < 65_000) {
            now += 600;
            pass(duties, 100, id -> 2);
        }

        assertThat(degraded()).isEqualTo(demoted ? List.of(1) : List.of());
    }

    @Test
    void shouldNotEndAProbationDuringAPause() {
        LeaderDuties duties = lead(DEFAULTS, 3);
        pass(duties, 500, id -> id == 3 ? 1_500 : 2);
        pass(duties, 29_500, id -> 2);

        pass(duties, 1_000, id -> id == 3 ? SILENT : 2);

        assertThat(broker(3).degraded()).isTrue();
    }

    @Test
    void shouldRankAHungDiskBehindADiskThatBecomesSlowLater() {
        LeaderDuties duties = lead(DEFAULTS, 5);

        pass(duties, 5_000, id -> id == 5 ? 1_500 : id == 4 ? 300 : 2);

        assertThat(broker(4).degradation().rank())
                .isPositive()
                .isLessThan(broker(5).degradation().rank());
    }

    @Test
    void shouldNoticeThatMostVotersCannotReachIt() {
        LeaderDuties duties = lead(DEFAULTS, 3);
        List<BrokerId> voters = cluster.image.brokers().stream().map(Broker::id).toList();

        pass(duties, 10_000, id -> id == 3 ? SILENT : 2);
        assertThat(duties.isCutOff(cluster.image, voters, now)).isFalse();

        pass(duties, 2_500, id -> id > 1 ? SILENT : 2);
        assertThat(duties.isCutOff(cluster.image, voters, now)).isTrue();
    }

    @Test
    void shouldDemoteNobodyIfAMajorityIsSlow() {
        pass(lead(DEFAULTS, 3), 60_000, id -> id == 1 ? 2 : 1_500);

        assertNeverDemoted();
    }

    @Test
    void shouldMarkEachOfTwoStalledBrokersOnceInALargeCluster() {
        LeaderDuties duties = lead(DEFAULTS, 30);
        pass(duties, 500, id -> id > 28 ? 1_500 : 2);
        List<Broker> marked = List.of(broker(29), broker(30));

        pass(duties, 60_000, id -> id > 28 ? 1_500 : 2);

        assertThat(cluster.image.brokers()).filteredOn(Broker::degraded).containsExactlyElementsOf(marked);
    }

    @Test
    void shouldTolerateLongerPausesWithAnExplicitTimeout() {
        LeaderDuties duties = lead(Supervision.of(6_000, true, 200, 30_000), 3);

        for (int pause = 0; pause < 5; pause++) {
            pass(duties, 1_000, id -> 2);
            pass(duties, 5_800, id -> id == 3 ? SILENT : 2);
            assertNeverDemoted();
        }

        pass(duties, 200, id -> id == 3 ? SILENT : 2);
        assertThat(broker(3).active()).isFalse();
    }

    @Test
    void shouldFenceItsPredecessorSoonerThanABrokerThatMayStillBeSearching() {
        LeaderDuties duties = lead(DEFAULTS, 5);

        pass(duties, 2_100, id -> id == 2 || id == 3 ? SILENT : 2);

        assertThat(broker(2).active()).isFalse();
        assertThat(broker(2).degradation().cause()).isEqualTo(Cause.UNRESPONSIVE);
        assertThat(broker(3).active()).isTrue();
    }

    @Test
    void shouldDemoteItsFencedPredecessorOnceAMajorityHasFoundIt() {
        LeaderDuties duties = lead(DEFAULTS, 3);
        pass(duties, 2_500, id -> id == 1 ? 2 : SILENT);
        assertThat(broker(2).active()).isFalse();
        assertThat(broker(2).degraded()).isFalse();

        pass(duties, 1_100, id -> id == 2 ? SILENT : 2);
        assertThat(broker(2).degradation().cause()).isEqualTo(Cause.UNRESPONSIVE);

        pass(duties, 31_000, id -> 2);
        assertThat(cluster.image.brokers()).allMatch(Broker::active).noneMatch(Broker::degraded);
    }

    @ParameterizedTest
    @CsvSource({"2500, 0", "2500, 500", "7000, 2000"})
    void shouldNotDemoteItsPredecessorIfBothPeersReturnTogetherOrWereFenced(
            long outageMillis, long predecessorDelayMillis) {
        LeaderDuties duties = lead(DEFAULTS, 3);

        pass(duties, outageMillis, id -> id == 1 ? 2 : SILENT);
        pass(duties, predecessorDelayMillis, id -> id == 2 ? SILENT : 2);
        pass(duties, 1_000, id -> 2);

        assertNeverDemoted();
    }
}
