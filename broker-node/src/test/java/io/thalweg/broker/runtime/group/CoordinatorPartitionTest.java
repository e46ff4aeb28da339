package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.broker.group.TopicSubscription;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.runtime.coordinator.CoordinatorPartition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A coordinator partition on a log that does what the test says. */
final class CoordinatorPartitionTest {
    private static final PartitionId COORDINATOR = new PartitionId(new TopicId(new UUID(1, 1)), 0);
    private static final TopicShape ORDERS = new TopicShape(new TopicId(new UUID(2, 2)), "orders", 2);
    private static final PartitionId ORDERS_0 = new PartitionId(ORDERS.id(), 0);
    private static final GroupId GROUP = new GroupId("billing");
    private static final GroupRefusal NOT_COORDINATOR = new GroupRefusal.NotCoordinator(COORDINATOR);

    private final ScriptedPartition log = new ScriptedPartition(COORDINATOR);
    private final List<String> heard = new ArrayList<>();
    private final List<GroupRefusal> refusals = new ArrayList<>();
    private long nowMillis = 1_000;
    private CoordinatorPartition<Drivers> partition = open();

    @BeforeEach
    void lead() {
        partition.onTopics(List.of(ORDERS), Set.of());
        partition.onLeading(5);
    }

    @Test
    void shouldTellAMemberNothingBeforeItsJoinIsCommitted() {
        // when
        join("m1");

        // then
        assertThat(heard).isEmpty();

        // when
        log.commitAll();

        // then
        assertThat(heard).containsExactly("m1 joined", "m1 owns 2");
    }

    @Test
    void shouldAnswerAQuestionOnlyWhenWhatWasDecidedBeforeItIsCommitted() {
        // given
        commit(7, "commit");

        // when
        ask("offsets");

        // then
        assertThat(heard).isEmpty();

        // when
        log.commitAll();

        // then
        assertThat(heard).containsExactly("commit", "offsets 7");
    }

    @Test
    void shouldAnswerInTheOrderOfItsDecisionsOnly() {
        // given
        commit(7, "first");
        commit(8, "second");

        // when
        log.commit();

        // then
        assertThat(heard).containsExactly("first");
    }

    @Test
    void shouldFailEverythingPendingWhenAnAppendIsRefused() {
        // given
        join("m1");
        log.commitAll();
        commitAs("m1", 7, "first");
        ask("offsets");
        heard.clear();

        // when
        log.refuse(new Rejection.NotEnoughReplicas(2, 1));

        // then
        assertThat(heard).containsExactlyInAnyOrder("first refused", "offsets refused", "m1 ended");
        assertThat(refusals).allSatisfy(refusal -> assertThat(refusal).isNotNull());
    }

    @Test
    void shouldStoreNoDecisionBehindOneThatWasRefused() {
        // given
        commit(6, "stored");
        log.commitAll();
        commit(7, "refused");
        commit(8, "behind it");

        // when
        log.refuse(new Rejection.Overloaded());
        partition.onTick(nowMillis);
        log.commitAll();
        ask("offsets");

        // then
        assertThat(heard).endsWith("offsets 6");
    }

    @Test
    void shouldServeAgainOnlyWhenEverythingInDoubtIsDecided() {
        // given
        commit(7, "doubtful");
        log.doubtNewest();
        ask("early");
        heard.clear();

        // when: the marker is appended after what is in doubt, and both are committed
        partition.onTick(nowMillis);
        ask("deciding");
        log.commit();
        ask("between");
        log.commit();
        ask("after");

        // then
        assertThat(heard).containsExactly("deciding refused", "between refused", "after 7");
    }

    @Test
    void shouldNotTakeAnOlderMarkerForTheOneItWaitsFor() {
        // given: two markers, since the outcome of the first was not known in time
        commit(1, "first");
        log.doubtNewest();
        partition.onTick(nowMillis);
        log.doubtNewest();
        partition.onTick(nowMillis);
        log.commit();
        log.commit();

        // when: it serves, and fails again before the other marker is committed
        boolean servesOnTheFirst = serves();
        log.commit();
        boolean servesOnTheSecond = serves();

        // then
        assertThat(servesOnTheFirst).isFalse();
        assertThat(servesOnTheSecond).isTrue();
    }

    @Test
    void shouldNotBelieveInTheMarkerOfAnEarlierLeader() {
        // given
        commit(1, "first");
        log.doubtNewest();
        partition.onTick(nowMillis);
        partition.onLeadingEnded();
        partition.onLeading(9);
        commit(2, "second");
        log.doubtNewest();
        heard.clear();

        // when: the first change and the marker after it are committed late, the second change is not yet
        log.commitUnheard();
        log.commitUnheard();

        // then
        assertThat(serves()).isFalse();
    }

    @Test
    void shouldRefuseWhatIsPendingWhenTheLeadershipIsLost() {
        // given
        commit(7, "commit");
        ask("offsets");

        // when
        partition.onLeadingEnded();
        log.commitAll();

        // then
        assertThat(heard).containsExactly("commit refused", "offsets refused");
        assertThat(refusals).containsOnly(NOT_COORDINATOR);
        assertThat(serves()).isFalse();
    }

    @Test
    void shouldGoOnFromTheCommittedRowsAfterAFailover() {
        // given
        commit(7, "commit");
        log.commitAll();

        // when
        partition = open();
        partition.onLeading(9);
        ask("offsets");

        // then
        assertThat(heard).containsExactly("commit", "offsets 7");
    }

    @Test
    void shouldAnswerFromItsOwnKnowledgeOnlyWithALease() {
        // given
        commit(7, "commit");
        log.commitAll();
        heard.clear();

        // when
        log.leased(false);
        ask("offsets");
        commitAs("stranger", 9, "zombie");
        commit(8, "second");
        log.commitAll();

        // then: what is committed is answered, what only this broker says is not
        assertThat(heard).containsExactly("offsets refused", "zombie refused", "second");
        GroupRefusal noLease = new GroupRefusal.ByPartition(
                COORDINATOR, new io.thalweg.broker.runtime.access.Refusal.ByReplica(new Rejection.LeaseExpired()));
        assertThat(refusals).containsExactly(noLease, noLease);
    }

    @Test
    void shouldHoldResponsesUntilTheLeaseIsRenewed() {
        log.lease(LeaseState.GRACE);
        ask("first");
        partition.onTick(nowMillis);
        assertThat(heard).isEmpty();
        assertThat(partition.needsNextTick()).isTrue();

        log.lease(LeaseState.HELD);
        ask("second");
        partition.onTick(nowMillis);

        assertThat(heard).containsExactly("first none", "second none");
    }

    @Test
    void shouldConfirmHeldResponsesOnlyByLaterRows() {
        log.lease(LeaseState.GRACE);
        ask("before");
        commit(7, "commit");
        ask("after");

        log.commitAll();

        assertThat(heard).containsExactly("before none", "commit");

        partition.onLeadingEnded();

        assertThat(heard).containsExactly("before none", "commit", "after refused");
    }

    @Test
    void shouldRejectHeldResponsesAtTheirDeadlineOrTheEndOfTheGracePeriod() {
        log.lease(LeaseState.GRACE);
        ask("old");
        nowMillis += 5_000;
        ask("new");
        partition.onTick(nowMillis);
        assertThat(heard).containsExactly("old refused");

        commit(7, "commit");
        log.lease(LeaseState.NONE);
        partition.onTick(nowMillis);
        log.commitAll();

        assertThat(heard).containsExactly("old refused", "new refused", "commit");
    }

    @Test
    void shouldForgetPositionsOfATopicThatWasDeletedWhileNobodyLed() {
        // given
        commit(7, "commit");
        log.commitAll();
        partition.onLeadingEnded();

        // when
        partition.onTopics(List.of(), Set.of(ORDERS.id()));
        partition.onLeading(6);
        ask("offsets");
        log.commitAll();

        // then
        assertThat(heard).containsExactly("commit", "offsets none");
    }

    @Test
    void shouldFailOnlyTheRequestThatThrowsAndServeAgain() {
        // given
        commit(7, "commit");
        log.commitAll();

        // when
        DirectRequests.change(
                partition,
                shard -> {
                    throw new IllegalStateException("half done");
                },
                listener("broken"));

        // then
        assertThat(heard).containsExactly("commit", "broken refused");
        partition.onTick(nowMillis);
        log.commitAll();
        ask("offsets");
        assertThat(heard).endsWith("offsets 7");
    }

    @Test
    void shouldRefuseByTheRulesOfTheGroupWithoutAppending() {
        commitAs("stranger", 9, "zombie");

        assertThat(log.waiting()).isZero();
        assertThat(refusals)
                .singleElement()
                .isInstanceOfSatisfying(
                        GroupRefusal.ByGroup.class,
                        refusal -> assertThat(refusal.rejection().reason())
                                .isEqualTo(GroupRejection.Reason.UNKNOWN_MEMBER));
    }

    @Test
    void shouldNotRejectARequestBecauseOfAMemberThatIsNeverCommitted() {
        join("m1");
        commit(7, "from outside");
        assertThat(refusals).isEmpty();

        partition.onLeadingEnded();

        assertThat(refusals).containsExactly(NOT_COORDINATOR);
    }

    @Test
    void shouldEndTheStreamsOfItsMembersWhenItIsRemoved() {
        join("m1");
        log.commitAll();
        heard.clear();

        partition.onRemoved();

        assertThat(heard).containsExactly("m1 ended", "removed");
    }

    @Test
    void shouldStoreACommitOfManyPartitionsAsOneBatchWhileItFits() {
        commitWithMetadata(3_500);

        log.commit();

        assertThat(heard).containsExactly("large");
        assertThat(log.table).hasSize(3_500);
    }

    @Test
    void shouldAppendALargerDecisionPieceByPieceAndLaterOnesBehindIt() {
        commitWithMetadata(4_200);
        commit(7, "later");
        assertThat(log.waiting()).isEqualTo(1);

        log.commit();
        assertThat(heard).isEmpty();
        log.commitAll();
        ask("offsets");

        assertThat(heard).containsExactly("large", "later", "offsets 7");
        assertThat(log.table).hasSize(4_200);
    }

    @Test
    void shouldAppendNothingBehindAPieceThatFailed() {
        commitWithMetadata(4_200);
        commit(7, "later");

        log.refuse(new Rejection.Overloaded());
        partition.onTick(nowMillis);
        log.commitAll();

        assertThat(heard).containsExactly("large refused", "later refused");
        assertThat(log.table).isEmpty();
        assertThat(serves()).isTrue();
    }

    private void commitWithMetadata(int partitions) {
        var position = new CommittedOffset(1, -1, "x".repeat(4_096));
        var offsets = new TopicShape(ORDERS.id(), ORDERS.name(), partitions)
                .partitionIds()
                .collect(Collectors.toMap(id -> id, id -> position));
        DirectRequests.change(partition, shard -> shard.onReset(GROUP, offsets), listener("large"));
    }

    private CoordinatorPartition<Drivers> open() {
        CoordinatorPartition<Drivers> opened =
                DirectRequests.open(log, () -> nowMillis, () -> 0, () -> heard.add("removed"));
        log.appliedBy(opened);
        return opened;
    }

    private boolean serves() {
        int before = refusals.size();
        ask("probe");
        return refusals.size() == before;
    }

    private void join(String member) {
        MemberConnection connection = new MemberConnection(1);
        JoinRequest request = new JoinRequest(
                GROUP,
                "",
                "",
                new MemberOrigin("client", "127.0.0.1", 10_000, "alice"),
                TopicSubscription.toTopics(List.of("orders")),
                new MemberId(member));
        MemberStream stream = new MemberStream() {
            @Override
            public void joined(MemberId id, int heartbeatIntervalMillis) {
                heard.add(id + " joined");
            }

            @Override
            public void assigned(long memberEpoch, List<PartitionId> partitions) {
                heard.add(member + " owns " + partitions.size());
            }

            @Override
            public void ended(GroupRefusal reason) {
                heard.add(member + " ended");
            }
        };
        DirectRequests.run(
                partition, listener(member), (driver, reply) -> driver.join(reply, request, connection, stream));
    }

    /** A commit from outside the group. */
    private void commit(long offset, String name) {
        Map<PartitionId, CommittedOffset> offsets = Map.of(ORDERS_0, new CommittedOffset(offset, 3, ""));
        DirectRequests.change(partition, shard -> shard.onCommit(GROUP, null, 0, offsets), listener(name));
    }

    private void commitAs(String member, long offset, String name) {
        Map<PartitionId, CommittedOffset> offsets = Map.of(ORDERS_0, new CommittedOffset(offset, 3, ""));
        DirectRequests.change(
                partition, shard -> shard.onCommit(GROUP, new MemberId(member), 1, offsets), listener(name));
    }

    private void ask(String name) {
        DirectRequests.ask(partition, shard -> shard.offsets(GROUP, Set.of()), new GroupListener<>() {
            @Override
            public void done(SortedMap<PartitionId, CommittedOffset> answer) {
                CommittedOffset found = answer.get(ORDERS_0);
                heard.add(name + " " + (found == null ? "none" : found.offset()));
            }

            @Override
            public void refused(GroupRefusal refusal) {
                refusals.add(refusal);
                heard.add(name + " refused");
            }
        });
    }

    private GroupListener<Boolean> listener(String name) {
        return new GroupListener<>() {
            @Override
            public void done(Boolean answer) {
                heard.add(name);
            }

            @Override
            public void refused(GroupRefusal refusal) {
                refusals.add(refusal);
                heard.add(name + " refused");
            }
        };
    }
}
