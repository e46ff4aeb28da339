package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupAssignor;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.HeartbeatAnswer;
import io.thalweg.broker.group.HeartbeatRequest;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.broker.group.NamePattern;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.TopicSubscription;
import io.thalweg.broker.group.classic.ClassicAnswer;
import io.thalweg.broker.group.classic.ClassicError;
import io.thalweg.broker.group.classic.ClassicIdentity;
import io.thalweg.broker.group.classic.ClassicJoin;
import io.thalweg.broker.group.classic.MemberProfile;
import io.thalweg.broker.group.transactional.Committer;
import io.thalweg.broker.group.transactional.OffsetsRequest;
import io.thalweg.broker.group.transactional.OffsetsResult;
import io.thalweg.broker.runtime.coordinator.CoordinatorPartition;
import io.thalweg.broker.runtime.group.BudgetedCoordinator.Response;
import io.thalweg.broker.runtime.group.memory.StateKind;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.broker.transaction.coordinator.Connections;
import io.thalweg.broker.transaction.coordinator.InitRequest;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.metadata.model.PartitionId;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A careless client fills each memory budget of a coordinator. */
final class GroupAdmissionTest {
    private static final long HEAP_BYTES = 16 << 20;
    private static final int FLOOD = 4_000;
    private static final GroupId BILLING = new GroupId("billing");
    private static final MemberOrigin ORIGIN = new MemberOrigin("client", "host", 10_000, "");

    private BudgetedCoordinator broker = new BudgetedCoordinator(HEAP_BYTES);

    @Test
    void shouldRejectOnlyTheNamePatternThatFillsTheBudgetAlsoAfterARestart() {
        flood(n -> commit(generated(n), 5));
        long used = broker.usedBytes(StateKind.GROUPS);

        broker.restart();

        assertThat(broker.usedBytes(StateKind.GROUPS)).isEqualTo(used);
        assertThat(broker.percent(StateKind.GROUPS)).isBetween(74L, 75L);
        assertThat(commit(generated(FLOOD), 6).outcome).contains("OVERLOADED", "request-*", "group delete", "-Xmx");
        assertThat(commit(generated(0), 6).outcome).isEqualTo("ok");
        assertThat(commit(BILLING, 6).events).containsExactly("new groups");
        assertThat(commit(BILLING, 6).events).isEmpty();
        assertThat(broker.<Boolean>call(to -> broker.groups.reset(generated(FLOOD), offsets(6), null, to)).outcome)
                .isEqualTo("ok");
    }

    @Test
    void shouldRejectEveryRequestThatCreatesAGroup() {
        flood(n -> commit(generated(n), 5));
        commit(BILLING, 6);
        GroupId group = generated(FLOOD);
        var nobody = new ClassicIdentity("", "");
        var pending = new OffsetsRequest(
                group,
                new Committer.Kafka(nobody, -1),
                offsets(1),
                new TransactionRef(1, 0),
                new TransactionalWrite(Enlistment.Kind.ADD, 0, ""),
                0);

        List<Response<?>> responses = List.of(
                join(group, "", 0),
                joinClassic(group),
                joinByHeartbeat(group),
                broker.<ClassicError>call(to -> broker.groups.classic().commit(group, nobody, -1, offsets(1), to)),
                broker.<OffsetsResult>call(to -> broker.groups.transactions().commitOffsets(pending, to)));

        assertThat(responses).allSatisfy(response -> assertThat(response.events).containsExactly("rejected groups"));
        assertThat(broker.shardOf(group).usesName(group)).isFalse();
    }

    @Test
    void shouldStopNamesWithoutAPatternAtTheLimit() {
        flood(n -> commit(new GroupId("group-" + Character.toString(0x4E00 + n)), 6));

        assertThat(broker.percent(StateKind.GROUPS)).isBetween(99L, 100L);
    }

    @Test
    void shouldCountRequestsThatWaitForAFollowerAndReleaseThemWhenTheyFail() {
        flood(n -> broker.groups.commit(generated(n), null, 0, 0, offsets(6), new Response<>()));
        assertThat(broker.percent(StateKind.GROUPS)).isBetween(74L, 75L);

        broker.hosted.forEach(CoordinatorPartition::onLeadingEnded);

        assertThat(broker.usedBytes(StateKind.GROUPS)).isZero();
    }

    @Test
    void shouldServeAndReleaseStateThatExceedsTheLimitOfASmallerHeap() {
        broker = new BudgetedCoordinator(Long.MAX_VALUE);
        commit(BILLING, 1);
        flood(n -> assertThat(commit(generated(n), 5).outcome).isEqualTo("ok"));

        broker.restartWithHeap(HEAP_BYTES);

        flood(n -> assertThat(broker.shardOf(generated(n)).offsets(generated(n), Set.of()))
                .isEqualTo(offsets(5)));
        assertThat(commit(generated(0), 5).outcome).isEqualTo("ok");
        assertThat(commit(generated(0), 6).outcome).contains("cannot store more offsets");
        assertThat(commit(BILLING, 6).outcome).isEqualTo("ok");
        assertThat(join(BILLING, "", 0).outcome).isEqualTo("ok");
        flood(n -> broker.<Boolean>call(to -> broker.groups.delete(generated(n), null, to)));
        assertThat(broker.percent(StateKind.GROUPS)).isZero();
    }

    @Test
    void shouldLimitNewMembersButLetExistingOnesReturn() {
        flood(n -> join(generated(n), "static", n));

        assertThat(broker.percent(StateKind.MEMBERS)).isBetween(74L, 75L);
        assertThat(join(generated(0), "", FLOOD).events).containsExactly("rejected members");
        assertThat(joinByHeartbeat(generated(0)).events).containsExactly("rejected members");
        assertThat(joinClassic(generated(FLOOD)).events).containsExactly("rejected members");
        assertThat(join(generated(0), "static", FLOOD).outcome).isEqualTo("ok");
        assertThat(join(BILLING, "", 0).events).containsExactly("new groups", "new members");
    }

    @Test
    void shouldNotMultiplyAbandonedGroupsWhenTheirTopicIsExpanded() {
        commit(BILLING, 6);
        flood(n -> commit(generated(n), 6));

        broker.expandOrders(60);

        assertThat(broker.percent(StateKind.GROUPS)).isLessThan(80);
        assertThat(broker.shardOf(BILLING).offsets(BILLING, Set.of())).hasSize(60);
    }

    @Test
    void shouldExpandTheGroupsOfALightPatternDuringAFlood() {
        List<GroupId> tenants = IntStream.range(0, 10_000)
                .mapToObj(n -> new GroupId("tenant-" + n))
                .filter(group -> group.coordinatorPartition(64) == 0)
                .limit(5)
                .toList();
        tenants.forEach(group -> commit(group, 6));
        flood(n -> commit(generated(n), 6));

        broker.expandOrders(7);

        tenants.forEach(group ->
                assertThat(broker.shardOf(group).offsets(group, Set.of())).hasSize(7));
    }

    @Test
    void shouldLimitQueuesAndExpandThemOnlyWhenTheyAreUsed() {
        flood(n -> createQueue(generated(n)));

        broker.expandOrders(60);

        assertThat(broker.percent(StateKind.QUEUES)).isBetween(75L, 80L);
        assertThat(createQueue(generated(FLOOD))).isFalse();
        assertThat(createQueue(BILLING)).isTrue();
        assertThat(takeOver(0).readPosition()).hasValue(7);
        broker.restart();
        broker.expandOrders(60);
        assertThat(takeOver(59).readPosition()).hasValue(0);
    }

    @Test
    void shouldStayBoundedWhenAScrapeLoadsEveryPartitionOfAbandonedQueues() {
        flood(n -> createQueue(generated(n)));
        broker.expandOrders(20);

        for (int n = 0; n < 20 * 500; n++) {
            var key = new ShareKey(generated(n / 20), orders(n % 20));
            assertThat(broker.share(key.group(), (shard, now) -> shard.takeOver(key, 1)))
                    .isDone();
        }

        assertThat(broker.percent(StateKind.QUEUES)).isEqualTo(125);
        assertThat(takeOver(0).readPosition()).hasValue(7);
    }

    @Test
    void shouldExpireIdleTransactionalIdsAtTheLimit() {
        for (int n = 0; n < 2 * FLOOD; n++) {
            Response<?> response = init(n);
            assertThat(response.outcome).isEqualTo("ok");
            assertThat(response.events).containsExactly("new transactional_ids");
        }

        assertThat(broker.percent(StateKind.TRANSACTIONAL_IDS)).isBetween(99L, 105L);
    }

    @Test
    void shouldNotChangeADescriptionThatSharesItsOffsets() {
        commit(BILLING, 1);
        GroupDescription before = Objects.requireNonNull(broker.shardOf(BILLING).describe(BILLING));

        commit(BILLING, 2);

        assertThat(before.offsets()).isEqualTo(offsets(1));
    }

    @ParameterizedTest
    @CsvSource({
        "billing,billing",
        "app-12-eu,app-*",
        "app-abcdefab-1,app-*",
        "app.x7Yq2k,app.*",
        "job42,job*",
        "7f3a09,*",
        "k8s-orders,k8s-orders"
    })
    void shouldFindThePatternOfAName(String name, String pattern) {
        assertThat(NamePattern.of(name)).isEqualTo(pattern);
    }

    /** The tolerance covers the garbage of other threads. */
    @ParameterizedTest
    @EnumSource(StateKind.class)
    @ReleaseOnly("measures the heap")
    void shouldEstimateTheHeapOfARestoredLeader(StateKind kind) {
        broker = new BudgetedCoordinator(512 << 20);
        for (int n = 0; n < 100_000 && broker.usedBytes(kind) < 24 << 20; n++) {
            switch (kind) {
                case GROUPS -> commit(generated(n), 6);
                case MEMBERS -> join(generated(n), "", n);
                case QUEUES -> createQueue(generated(n));
                case TRANSACTIONAL_IDS -> init(n);
            }
        }
        broker.stop();
        long before = liveHeapBytes();

        broker.restart();

        long retained = liveHeapBytes() - before + broker.storedArrayBytes();
        assertThat(retained).isLessThan(broker.usedBytes(kind) * 5 / 4);
    }

    private static long liveHeapBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static void flood(IntConsumer request) {
        IntStream.range(0, FLOOD).forEach(request);
    }

    private static GroupId generated(int number) {
        return new GroupId("request-"
                + UUID.nameUUIDFromBytes(ByteBuffer.allocate(4).putInt(number).array()));
    }

    private static PartitionId orders(int index) {
        return new PartitionId(BudgetedCoordinator.ORDERS, index);
    }

    private static Map<PartitionId, CommittedOffset> offsets(int partitions) {
        return IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(GroupAdmissionTest::orders, index -> new CommittedOffset(7, -1, "")));
    }

    private Response<Boolean> commit(GroupId group, int partitions) {
        return broker.call(to -> broker.groups.commit(group, null, 0, 0, offsets(partitions), to));
    }

    private Response<Boolean> join(GroupId group, String staticId, int member) {
        var topics = new TopicSubscription(new TreeSet<>(Set.of("orders")), "", GroupAssignor.RANGE);
        var request = new JoinRequest(group, "", staticId, ORIGIN, topics, new MemberId("m" + member));
        return broker.call(to -> broker.groups.join(request, broker.groups.newConnection(), to));
    }

    private Response<ClassicAnswer> joinClassic(GroupId group) {
        var protocols = List.of(new MemberProfile.Protocol("range", OpaqueBytes.EMPTY));
        var profile = new MemberProfile("", "client", "host", 2_000, 60_000, protocols);
        var request = new ClassicJoin(group, "", "consumer", profile, false, true, new UUID(4, 4));
        return broker.call(to -> broker.groups.classic().join(request, to));
    }

    private Response<HeartbeatAnswer> joinByHeartbeat(GroupId group) {
        var changes = new HeartbeatRequest.Changes(1_000, "", new TreeSet<>(Set.of("orders")), null, null);
        var request =
                new HeartbeatRequest(group, new MemberId("beating"), HeartbeatRequest.JOIN, "", ORIGIN, changes, null);
        return broker.call(to -> broker.groups.heartbeats().heartbeat(request, to));
    }

    private boolean createQueue(GroupId group) {
        return !broker.share(group, (shard, now) -> shard.reset(group, Map.of(orders(0), 7L), now))
                .isCompletedExceptionally();
    }

    private ShareState takeOver(int partition) {
        var key = new ShareKey(generated(0), orders(partition));
        return broker.share(key.group(), (shard, now) -> shard.takeOver(key, 1)).join();
    }

    private Response<TransactionRef> init(int number) {
        var request =
                new InitRequest(TransactionalId.named(generated(number).value()), 1_000, null, "", Connections.NONE);
        return broker.call(to -> broker.groups.transactions().init(request, to));
    }
}
