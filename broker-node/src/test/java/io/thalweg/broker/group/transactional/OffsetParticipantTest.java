package io.thalweg.broker.group.transactional;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.ClassicState;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.HeartbeatRequest;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.PendingOffsets.Owner;
import io.thalweg.broker.group.ReadRights;
import io.thalweg.broker.group.TopicSubscription;
import io.thalweg.broker.group.classic.ClassicError;
import io.thalweg.broker.group.classic.ClassicIdentity;
import io.thalweg.broker.group.classic.ClassicJoin;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.group.classic.MemberProfile;
import io.thalweg.broker.group.classic.Ticket;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.Enlistment.Kind;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.broker.transaction.coordinator.Connections;
import io.thalweg.broker.transaction.coordinator.Response;
import io.thalweg.broker.transaction.coordinator.ScriptedHost;
import io.thalweg.broker.transaction.coordinator.ScriptedHost.SentEnlistment;
import io.thalweg.broker.transaction.coordinator.TransactionLimits;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OffsetParticipantTest {
    private static final PartitionId SELF = new PartitionId(new TopicId(new UUID(1, 1)), 0);
    private static final TopicShape ORDERS = new TopicShape(new TopicId(new UUID(2, 2)), "orders", 2);
    private static final PartitionId ORDERS_0 = new PartitionId(ORDERS.id(), 0);
    private static final GroupId GROUP = new GroupId("billing");
    private static final Committer ANYONE = new Committer.Anyone();
    private static final long PRODUCER = 100;
    private static final long NUMBER = TransactionNumbers.first(5);
    private static final long NONE = -1;

    private final ScriptedHost host = new ScriptedHost();
    private ClassicShard groups = restore();
    private OffsetParticipant participant = participant(1);

    @Test
    void shouldWriteWhenAcceptedAndAcknowledgeWhenReplicatedAndAdded() {
        Response<OffsetsResult> response = send(ANYONE, 7, Kind.ADD, Connections.NONE);
        SentEnlistment sent = host.enlistments.remove();

        sent.responses().accept(new EnlistResponse.Accepted(NUMBER));
        assertThat(host.writes).isOne();
        host.commitAll();
        assertThat(response.isPending()).isTrue();
        sent.responses().accept(new EnlistResponse.Added(NUMBER));

        assertThat(response.result()).isEqualTo(new OffsetsResult.Pending());
        assertThat(sent.enlistment()).isEqualTo(new Enlistment(Kind.ADD, 5, SELF, PRODUCER, 0, 0, "alice"));
        assertThat(host.writes).isOne();
        assertThat(offset()).isEqualTo(NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFollowTheMarkerAcrossFailovers(boolean committed) {
        commit(NUMBER, 6);
        commit(NUMBER, 7);
        failOver(1);

        mark(NUMBER, committed);
        failOver(1);

        assertThat(offset()).isEqualTo(committed ? 7 : NONE);
        assertThat(groups.shard().pendingOffsets().size()).isZero();
    }

    @Test
    void shouldKeepTheLaterOffsetWhenMarkersArriveOutOfOrder() {
        commit(NUMBER, 7);
        commit(NUMBER + 1, 8);
        failOver(1);

        mark(NUMBER + 1, true);
        mark(NUMBER, true);

        assertThat(offset()).isEqualTo(8);
    }

    @Test
    void shouldEndOnlyTheTransactionOfTheMarker() {
        commit(NUMBER, 7);
        commit(NUMBER + 1, 8);

        mark(NUMBER, true);
        mark(NUMBER, true);
        assertThat(offset()).isEqualTo(7);
        mark(NUMBER + 1, false);

        assertThat(offset()).isEqualTo(7);
    }

    @Test
    void shouldLetALaterPlainCommitWin() {
        commit(NUMBER, 7);
        keep(groups.shard().onCommit(GROUP, null, 0, offsets(3)));
        failOver(1);

        mark(NUMBER, true);

        assertThat(offset()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "offsets", "topic"})
    void shouldNotReviveWhatWasDeleted(String what) {
        keep(groups.shard().onCommit(GROUP, null, 0, offsets(3)));
        commit(NUMBER, 7);

        keep(
                switch (what) {
                    case "group" -> groups.shard().onDelete(GROUP);
                    case "offsets" -> groups.shard().onDeleteOffsets(GROUP, Set.of(ORDERS_0));
                    default -> groups.shard().onTopicsDeleted(Set.of(ORDERS.id()));
                });
        failOver(1);
        mark(NUMBER, true);

        assertThat(groups.shard().describe(GROUP)).isNull();
    }

    @Test
    void shouldRefuseOffsetsBehindTheirMarker() {
        mark(NUMBER, true);
        failOver(1);

        assertThat(commit(NUMBER, 7).error()).isEqualTo(TransactionError.COORDINATOR_UNAVAILABLE);
        assertThat(groups.shard().pendingOffsets().size()).isZero();
    }

    @Test
    void shouldAskUntilTheCoordinatorTellsTheOutcome() {
        Response<OffsetsResult> response = send(ANYONE, 7, Kind.ADD, Connections.NONE);
        Consumer<EnlistResponse> responses = host.enlistments.remove().responses();
        var unavailable = new EnlistResponse.Refused(TransactionError.COORDINATOR_UNAVAILABLE, "");
        responses.accept(new EnlistResponse.Accepted(NUMBER));
        responses.accept(unavailable);
        assertThat(response.error()).isEqualTo(TransactionError.COORDINATOR_UNAVAILABLE);

        pass(1);
        assertThat(host.enlistments.element().enlistment())
                .isEqualTo(new Enlistment(Kind.OPEN, 5, SELF, PRODUCER, 0, NUMBER, ""));
        host.enlistments.remove().responses().accept(unavailable);
        pass(OffsetParticipant.RETRY_MILLIS);
        host.enlistments.remove().responses().accept(new EnlistResponse.Added(NUMBER));
        pass(OffsetParticipant.ASK_MILLIS - 1);
        assertThat(host.enlistments).isEmpty();
        pass(1);
        host.enlistments.remove().responses().accept(new EnlistResponse.Ended(true));

        assertThat(offset()).isEqualTo(7);
    }

    @Test
    void shouldMakeAStableReadWaitForTheMarker() {
        commit(NUMBER, 7);
        List<StableOffsets> reads = new ArrayList<>();

        participant.fetch(GROUP, Set.of(), reads::add);
        participant.onMarker(new TransactionMarker(PRODUCER, NUMBER, true), () -> {});
        assertThat(reads).as("before the marker is replicated").isEmpty();
        host.commitAll();

        assertThat(reads.get(0).offsets()).isEqualTo(offsets(7));
        assertThat(reads.get(0).unstable()).isEmpty();
    }

    @Test
    void shouldNameTheUnstablePartitionsAfterAShortWait() {
        commit(NUMBER, 7);
        List<StableOffsets> reads = new ArrayList<>();

        participant.fetch(GROUP, Set.of(ORDERS_0), reads::add);
        participant.fetch(GROUP, Set.of(new PartitionId(ORDERS.id(), 1)), reads::add);
        assertThat(reads).hasSize(1);
        assertThat(participant.needsNextTick()).isTrue();
        pass(StableFetches.MAX_WAIT_MILLIS);

        assertThat(reads.get(0).unstable()).isEmpty();
        assertThat(reads.get(1).unstable()).containsExactly(ORDERS_0);
    }

    /** KIP-447: the next owner of the partition must not get a zombie's offsets after it has read the stable ones. */
    @Test
    void shouldCheckTheMemberWhenItWritesTheOffsets() {
        var member = new MemberId("m1");
        var stream = new MemberConnection(1);
        var subscription = TopicSubscription.toTopics(List.of("orders"));
        keep(groups.shard().onJoin(new JoinRequest(GROUP, "", "", origin(), subscription, member), stream, 0));
        Response<OffsetsResult> response = send(new Committer.Native(member, 1), 7, Kind.ADD, Connections.NONE);

        keep(groups.shard().onLeave(GROUP, member, stream));
        add(NUMBER);

        assertThat(response.result()).isInstanceOf(OffsetsResult.Rejected.class);
        assertThat(groups.shard().pendingOffsets().size()).isZero();
    }

    @Test
    void shouldCheckAMemberOfTheConsumerProtocol() {
        var changes = new HeartbeatRequest.Changes(1_000, null, new TreeSet<>(Set.of("orders")), null, null);
        var join =
                new HeartbeatRequest(GROUP, new MemberId("m1"), HeartbeatRequest.JOIN, "", origin(), changes, Set.of());
        keep(groups.shard().onMemberHeartbeat(join, 0).decision());
        int epoch = (int) Objects.requireNonNull(groups.shard().describe(GROUP))
                .members()
                .get(0)
                .epoch();

        assertThat(check("m1", epoch)).isEqualTo(ClassicError.NONE);
        assertThat(check("m1", epoch + 1)).isEqualTo(ClassicError.ILLEGAL_GENERATION);
        assertThat(check("m2", epoch)).isEqualTo(ClassicError.UNKNOWN_MEMBER_ID);
        assertThat(check("", epoch)).isEqualTo(ClassicError.UNKNOWN_MEMBER_ID);
        assertThat(check("", -1)).isEqualTo(ClassicError.NONE);
    }

    @Test
    void shouldCheckAClassicMemberWhileItsRebalanceCompletes() {
        var protocols = List.of(new MemberProfile.Protocol("range", OpaqueBytes.EMPTY));
        var profile = new MemberProfile("", "client", "host", 10_000, 10_000, protocols);
        var join = new ClassicJoin(GROUP, "", "other", profile, false, false, new UUID(3, 3));
        groups.onJoin(join, new Ticket(1), host.nowMillis);
        for (int tick = 0; tick < 40; tick++) {
            host.nowMillis += 100;
            groups.onTick(host.nowMillis);
        }
        ClassicDescription group = Objects.requireNonNull(
                Objects.requireNonNull(groups.shard().describe(GROUP)).classic());
        assertThat(group.state()).isEqualTo(ClassicState.COMPLETING_REBALANCE);

        String member = group.members().get(0).id().value();
        assertThat(check(member, 1)).isEqualTo(ClassicError.NONE);
        assertThat(check(member, 0)).isEqualTo(ClassicError.ILLEGAL_GENERATION);
        assertThat(check("other", 1)).isEqualTo(ClassicError.UNKNOWN_MEMBER_ID);
        assertThat(check("", -1)).isEqualTo(ClassicError.NONE);
    }

    @Test
    void shouldNotPutLateVersionOneOffsetsIntoTheNextTransaction() {
        Response<OffsetsResult> late = send(ANYONE, 7, Kind.VERIFY, 10);
        SentEnlistment delayed = host.enlistments.remove();
        send(ANYONE, 7, Kind.VERIFY, 11);
        add(NUMBER);
        mark(NUMBER, true);

        delayed.responses().accept(new EnlistResponse.Added(NUMBER + 1));

        assertThat(late.error()).isEqualTo(TransactionError.STALE_CONNECTION);
        failOver(20);
        assertThat(send(ANYONE, 7, Kind.VERIFY, 11).error()).isEqualTo(TransactionError.STALE_CONNECTION);
    }

    @Test
    void shouldTakeAProducersFirstOffsetsOnAnyConnection() {
        failOver(20);

        Response<OffsetsResult> response = send(ANYONE, 7, Kind.VERIFY, 10);
        add(NUMBER);

        assertThat(response.result()).isEqualTo(new OffsetsResult.Pending());
    }

    @Test
    void shouldBoundPendingOffsetsAndEndedNumbers() {
        int limit = TransactionLimits.DEFAULT.maxParticipants();
        for (int count = 0; count < limit; count++) {
            groups.shard().pendingOffsets().add(new Owner(1, NUMBER), new GroupId("g" + count), offsets(1));
        }
        Response<OffsetsResult> excess = send(ANYONE, 7, Kind.ADD, Connections.NONE);
        for (long producer = 1; producer <= 5_000; producer++) {
            participant.onMarker(new TransactionMarker(producer, NUMBER, false), () -> {});
        }
        host.commitAll();

        assertThat(excess.error()).isEqualTo(TransactionError.LIMIT_REACHED);
        assertThat(host.table).hasSize(2_000);
        assertThat(commit(NUMBER + 1, 7).result()).isEqualTo(new OffsetsResult.Pending());
    }

    @Test
    void shouldRefuseOffsetsIfAShareGroupTookTheNameWhileTheyWereEnlisted() {
        Response<OffsetsResult> response = send(ANYONE, 7, Kind.ADD, Connections.NONE);

        groups.shard().excludeNames(GROUP::equals);
        add(NUMBER);

        assertThat(response.result()).isEqualTo(new OffsetsResult.Rejected(GroupRejection.shareGroup(GROUP)));
        assertThat(groups.shard().usesName(GROUP)).isFalse();
    }

    @Test
    void shouldReserveTheNameOfAGroupUntilItsTransactionAborts() {
        commit(NUMBER, 7);
        failOver(1);
        assertThat(groups.shard().usesName(GROUP)).isTrue();

        mark(NUMBER, false);

        assertThat(groups.shard().usesName(GROUP)).isFalse();
    }

    private ClassicError check(String member, int generation) {
        var committer = new Committer.Kafka(new ClassicIdentity(member, ""), generation);
        Response<OffsetsResult> response = send(committer, 7, Kind.ADD, Connections.NONE);
        add(NUMBER);
        return response.result() instanceof OffsetsResult.StaleMember stale ? stale.error() : ClassicError.NONE;
    }

    private Response<OffsetsResult> commit(long number, long offset) {
        Response<OffsetsResult> response = send(ANYONE, offset, Kind.ADD, Connections.NONE);
        add(number);
        return response;
    }

    private Response<OffsetsResult> send(Committer committer, long offset, Kind kind, long connection) {
        var response = new Response<OffsetsResult>();
        var write = new TransactionalWrite(kind, 5, "alice");
        participant.commit(
                new OffsetsRequest(
                        GROUP, committer, offsets(offset), new TransactionRef(PRODUCER, 0), write, connection),
                response);
        return response;
    }

    private void add(long number) {
        while (!host.enlistments.isEmpty()) {
            host.enlistments.remove().responses().accept(new EnlistResponse.Added(number));
        }
        host.commitAll();
    }

    private void mark(long number, boolean committed) {
        participant.onMarker(new TransactionMarker(PRODUCER, number, committed), () -> {});
        host.commitAll();
    }

    private void pass(long millis) {
        host.nowMillis += millis;
        participant.onTick();
        host.commitAll();
    }

    private void keep(GroupDecision decision) {
        assertThat(decision.rejection()).isNull();
        decision.rows().forEach(row -> host.store(row.key(), row.value()));
    }

    private long offset() {
        CommittedOffset offset = groups.shard().offsets(GROUP, Set.of()).get(ORDERS_0);
        return offset == null ? NONE : offset.offset();
    }

    private void failOver(long firstConnection) {
        host.endTerm();
        groups = restore();
        participant = participant(firstConnection);
    }

    private ClassicShard restore() {
        var restored = new ClassicShard(ReadRights.ALL, host.nowMillis);
        host.table.forEach((key, value) -> restored.restore(key, value, host.nowMillis));
        restored.shard().onCatalog(List.of(ORDERS));
        return restored;
    }

    private OffsetParticipant participant(long firstConnection) {
        return new OffsetParticipant(SELF, groups, TransactionLimits.DEFAULT, host, firstConnection);
    }

    private static Map<PartitionId, CommittedOffset> offsets(long offset) {
        return Map.of(ORDERS_0, new CommittedOffset(offset, 3, "note", true));
    }

    private static MemberOrigin origin() {
        return new MemberOrigin("client", "host", 45_000, "alice");
    }
}
