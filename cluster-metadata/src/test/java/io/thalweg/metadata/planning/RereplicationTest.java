package io.thalweg.metadata.planning;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.harness.Slow;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.PartitionVersion;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Degradation.Cause;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TopicId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RereplicationTest {

    private static final long AFTER = 60_000;
    private static final long PARTITION_BYTES = 100;
    private static final BrokerId LOST = new BrokerId(3);

    private final Set<String> obstacles = new HashSet<>();
    private final Map<BrokerId, Long> spareBytes = new HashMap<>();
    private final Set<BrokerId> unresponsive = new HashSet<>();
    private RackedCluster cluster = withRacks("", "", "", "", "");
    private Rereplication leader = new Rereplication(AFTER, obstacles::add);
    private Rereplication follower = new Rereplication(AFTER, obstacles::add);
    private long now;

    private static RackedCluster withRacks(String... racks) {
        return new RackedCluster(List.of(racks));
    }

    /** Creates partitions on brokers 1 to 3, and lets broker 3 crash. */
    private void crash(int partitions) {
        cluster.create(new Random(1), partitions, 3, 3);
        crash();
    }

    private void crash() {
        cluster.metadata.fence(3);
        advance(0);
    }

    /** Creates partitions whose source is the first replica. */
    private void create(int partitions, int... replicas) {
        long index = cluster.image().index();
        List<BrokerId> ids = IntStream.of(replicas).mapToObj(BrokerId::new).toList();
        cluster.metadata.accept(new Command.CreateTopic(
                new TopicId(new UUID(1, index)),
                "t" + index,
                false,
                Map.of("min.insync.replicas", "1"),
                Collections.nCopies(partitions, ids)));
    }

    /** Runs one round after the given time, and returns the moves that it started. */
    private List<PlannedMove> advance(long millis) {
        now += millis;
        ClusterImage image = cluster.image();
        leader.observe(image, now);
        leader.abandoned(image).forEach(this::cancel);
        List<PlannedMove> next = leader.next(image, now);
        Map<PartitionUid, Long> sizes = new HashMap<>();
        image.partitions().stream()
                .filter(partition -> partition.leader() != null && !unresponsive.contains(partition.leader()))
                .forEach(partition -> sizes.put(partition.uid(), PARTITION_BYTES));
        cluster.ids().forEach(id -> spareBytes.putIfAbsent(id, Long.MAX_VALUE));
        List<PlannedMove> moves = leader.fit(image, next, sizes, spareBytes);
        cluster.begin(moves);
        leader.observe(cluster.image(), now);
        follower.observe(cluster.image(), now);
        return moves;
    }

    private void failOver() {
        leader = follower;
        follower = new Rereplication(AFTER, obstacles::add);
    }

    private void cancel(Partition partition) {
        cluster.metadata.accept(
                new Command.CancelReassign(List.of(new PartitionVersion(partition.uid(), partition.version()))));
    }

    private List<Partition> moving() {
        return cluster.image().partitions().stream()
                .filter(partition -> partition.reassignment() != null)
                .toList();
    }

    private void assertBlocked(String reason) {
        assertThat(advance(AFTER)).isEmpty();
        assertThat(obstacles).singleElement().asString().contains("broker 3", reason);
    }

    @Test
    void shouldRebuildAGroupOfEachSourceAtATimeAfterTheDelay() {
        create(300, 1, 2, 3);
        create(20, 2, 1, 3);
        crash();

        assertThat(advance(AFTER - 1)).isEmpty();
        assertThat(advance(1)).hasSize(250 + 20);
        assertThat(advance(AFTER)).isEmpty();
        moving().stream().skip(10).forEach(cluster::catchUp);
        assertThat(advance(1)).isEmpty();
        cluster.catchUp(moving().get(0));
        assertThat(advance(1)).hasSize(50);
        moving().forEach(cluster::catchUp);

        assertThat(cluster.ids())
                .map(id -> cluster.image().partitionsOf(id).size())
                .containsExactly(320, 320, 0, 160, 160);
        assertThat(obstacles).isEmpty();
    }

    @Test
    void shouldNotShareTheThrottleOfTheLastReplicasWithAGroup() {
        create(40, 1, 2, 3);
        create(3, 1, 3);
        crash();

        assertThat(advance(AFTER))
                .hasSize(10)
                .filteredOn(move -> move.replicas().size() == 2)
                .hasSize(3);
        assertThat(advance(AFTER)).isEmpty();
        moving().stream().filter(partition -> partition.goal().size() == 2).forEach(cluster::catchUp);
        assertThat(advance(1)).hasSize(33);
    }

    @Test
    void shouldStartTheGroupsOfFourSourcesPerCommand() {
        cluster = withRacks("", "", "", "", "", "", "");
        IntStream.of(1, 2, 4, 5, 6).forEach(source -> create(20, source, 3));
        crash();

        assertThat(advance(AFTER)).hasSize(80);
        assertThat(advance(1)).hasSize(20);
    }

    @Test
    void shouldRetryTheMovesOfOneSourceWhileAnotherIsBusy() {
        create(260, 1, 2, 3);
        create(1, 2, 1, 3);
        crash();
        advance(AFTER);

        cancel(moving().get(250));
        advance(1);

        assertThat(advance(AFTER)).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldReplaceADegradedBrokerOnlyIfItsDiskIsStalled(Cause cause) {
        cluster.metadata.createTopic("t", 2, 1, 2, 3);
        cluster.degrade(3, cause);
        advance(0);

        assertThat(advance(AFTER)).hasSize(cause == Cause.STALLED_DISK ? 1 : 0);
    }

    @Test
    void shouldKeepTheDelayAndTheLimitAcrossAFailover() {
        create(600, 1, 2, 3);
        crash();
        advance(AFTER);
        moving().stream().skip(9).forEach(cluster::catchUp);

        failOver();

        assertThat(advance(1)).hasSize(250 - 9);
    }

    @Test
    void shouldStopAndRestartTheDelayIfTheBrokerReturns() {
        create(256, 1, 2, 3);
        crash();
        advance(AFTER);

        cluster.metadata.activate(3);
        moving().forEach(cluster::catchUp);

        assertThat(advance(AFTER)).isEmpty();
        cluster.metadata.fence(3);
        assertThat(advance(AFTER)).isEmpty();
        assertThat(advance(AFTER)).hasSize(6);
    }

    @Test
    void shouldChooseAnotherTargetIfTheFirstStaysDown() {
        crash(1);
        advance(AFTER);
        BrokerId target = Rereplication.copyTargets(moving().get(0)).get(0);

        cluster.metadata.fence(target.value());
        advance(1);
        assertThat(moving()).hasSize(1);
        advance(AFTER);

        assertThat(advance(1)).flatMap(PlannedMove::replicas).hasSize(3).doesNotContain(target, LOST);
    }

    @Test
    void shouldRespectACancellationForAnotherDelayEvenAfterAFailover() {
        crash(1);
        advance(AFTER);

        cancel(moving().get(0));
        advance(1);
        failOver();

        assertThat(advance(AFTER - 1)).isEmpty();
        assertThat(advance(Rereplication.REPLAN_MILLIS)).hasSize(1);
    }

    @Test
    void shouldLeaveTheMoveOfAnOperatorAlone() {
        Partition partition = cluster.metadata.createTopic("t", 1, 1, 2);
        cluster.begin(List.of(new PlannedMove(partition, List.of(new BrokerId(1), LOST))));
        cluster.metadata.fence(3);
        advance(0);

        assertBlocked("reassignments are waiting");
        assertThat(moving()).hasSize(1);
    }

    @Test
    void shouldLeaveADecommissionToTheOperator() {
        crash(1);
        cluster.metadata.accept(new Command.DrainBroker(LOST, true, true));

        assertThat(advance(AFTER)).isEmpty();
    }

    @Test
    void shouldSkipOnlyThePartitionsThatCannotBeRebuilt() {
        Partition single = cluster.metadata.createTopic("single", 1, 3);
        cluster.metadata.createTopic("everywhere", 1, 1, 2, 3, 4, 5);
        crash(2);

        assertThat(advance(AFTER)).hasSize(2);
        assertThat(cluster.metadata.now(single).replicas()).containsExactly(LOST);
        assertThat(obstacles.toString()).contains("no other in-sync replica", "no healthy spare broker");
    }

    @Test
    void shouldWaitWhileASecondBrokerIsDown() {
        crash(1);
        cluster.metadata.fence(2);

        assertBlocked("[2, 3] are down");
    }

    @Test
    void shouldUseNeitherASharedRackNorADegradedBroker() {
        cluster = withRacks("a", "b", "c", "a", "c");
        cluster.degrade(5, Cause.SLOW_DISK);
        crash(1);

        assertBlocked("number of racks");
        cluster.degrade(5, Cause.NONE);
        assertThat(advance(AFTER)).flatMap(PlannedMove::replicas).contains(new BrokerId(5));
    }

    @Test
    void shouldCountRunningCopiesAgainstTheDiskSpace() {
        spareBytes.put(new BrokerId(4), PARTITION_BYTES - 1);
        spareBytes.put(new BrokerId(5), 5 * PARTITION_BYTES);
        crash(6);

        assertThat(advance(AFTER)).hasSize(5).allMatch(move -> move.replicas().contains(new BrokerId(5)));
        assertBlocked("disk space");
    }

    @Test
    void shouldNotPromiseTheSpaceOfAGroupTwiceIfItsSourceDoesNotRespond() {
        cluster = withRacks("", "", "", "");
        spareBytes.put(new BrokerId(4), 100 * PARTITION_BYTES);
        create(100, 1, 2, 3);
        create(100, 2, 1, 3);
        crash();
        assertThat(advance(AFTER)).hasSize(100);
        unresponsive.add(moving().get(0).leader());
        obstacles.clear();

        assertBlocked("did not report");
    }

    @Test
    void shouldNotWaitForTheSizesOfCopiesWithoutASource() {
        create(20, 3);
        cluster.begin(cluster.image().partitions().stream()
                .map(partition -> new PlannedMove(partition, List.of(new BrokerId(4))))
                .toList());
        create(1, 1, 2, 3);
        crash();

        assertThat(advance(AFTER)).hasSize(1);
    }

    @Test
    void shouldPlanALargeClusterOnlyOnce() {
        crash(10_000);
        leader.observe(cluster.image(), AFTER);
        Set<PartitionUid> offered = new HashSet<>();

        for (int round = 0; round < 1_000 && offered.size() < 10_000; round++) {
            assertThat(leader.next(cluster.image(), AFTER + round * Rereplication.REPLAN_MILLIS))
                    .allMatch(move -> offered.add(move.partition().uid()));
        }

        assertThat(offered).hasSize(10_000);
    }

    @Test
    @Slow
    void shouldRestoreEveryReplicaAfterRandomFaults() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            cluster = withRacks("a", "b", "c", "a", "b", "c");
            failOver();
            failOver();
            crash(15);
            for (int step = 0; step < 80; step++) {
                injectFault(random);
                advance(random.nextLong(AFTER));
                assertThat(cluster.goals())
                        .as("seed %d", seed)
                        .allMatch(goal -> goal.size() == 3 && cluster.usesAllRacks(goal));
            }

            cluster.ids().forEach(id -> cluster.metadata.activate(id.value()));
            cluster.image().partitions().forEach(cluster::catchUp);
            cluster.metadata.fence(3);
            for (int round = 0; round < 20; round++) {
                advance(AFTER);
                moving().forEach(cluster::catchUp);
            }

            assertThat(cluster.image().partitions()).as("seed %d", seed).noneMatch(cluster.image()::underReplicated);
        }
    }

    private void injectFault(Random random) {
        switch (random.nextInt(10)) {
            case 0 -> cluster.metadata.fence(1 + random.nextInt(6));
            case 1, 2, 3, 4 -> cluster.metadata.activate(1 + random.nextInt(6));
            case 5 -> failOver();
            case 6 -> moving().stream().limit(2).forEach(this::cancel);
            case 7 -> {
                if (cluster.metadata.broker(1).active()) {
                    cluster.image()
                            .topics()
                            .forEach(topic -> cluster.metadata.accept(new Command.DeleteTopic(topic.id())));
                    cluster.create(random, 15, 3, 3);
                }
            }
            default ->
                cluster.image().partitions().stream()
                        .filter(partition -> partition.leader() != null && random.nextBoolean())
                        .forEach(cluster::catchUp);
        }
    }
}
