package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.broker.group.TopicSubscription;
import io.thalweg.broker.group.transactional.Committer;
import io.thalweg.broker.group.transactional.OffsetsRequest;
import io.thalweg.broker.group.transactional.OffsetsResult;
import io.thalweg.broker.group.transactional.StableOffsets;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.link.CommittedApplier;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.Enlistment.Kind;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.broker.transaction.coordinator.Connections;
import io.thalweg.broker.transaction.coordinator.EndRequest;
import io.thalweg.broker.transaction.coordinator.EndRequest.Protocol;
import io.thalweg.broker.transaction.coordinator.InitRequest;
import io.thalweg.broker.transaction.coordinator.TransactionDescription;
import io.thalweg.broker.transaction.coordinator.TransactionLimits;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionState;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.metadata.apply.Applied;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Transactions in a broker's coordinator partition, on a log that does what the test says. */
final class TransactionRequestsTest {
    private static final BrokerId ONE = new BrokerId(1);
    private static final PartitionId COORDINATOR = new PartitionId(new TopicId(new UUID(1, 1)), 0);
    private static final PartitionId ORDERS = new PartitionId(new TopicId(new UUID(2, 2)), 0);
    private static final GroupId GROUP = new GroupId("billing");
    private static final MemberId MEMBER = new MemberId("m1");
    private static final MemberConnection STREAM = new MemberConnection(1);
    private static final TransactionalId NAMED = TransactionalId.named("billing-1");
    private static final TransactionalId OWNED = TransactionalId.ofMember("billing", "m1");

    private final ScriptedPartition log = new ScriptedPartition(COORDINATOR);
    private final Deque<Runnable> mailbox = new ArrayDeque<>();
    /** The markers that the partition of the topic has stored. */
    private final List<TransactionMarker> markers = new ArrayList<>();

    private ClusterImage image = ClusterImage.empty(new UUID(1, 1));
    private long nowMillis = 1_000;
    private final GroupCoordinators groups = new GroupCoordinators(() -> image, () -> nowMillis);
    private final TransactionAccess transactions = groups.transactions();
    private Supplier<CompletableFuture<Long>> producerIds = () -> CompletableFuture.completedFuture(100L);
    private final CommittedApplier hosted = host();

    @Test
    void shouldCommitRecordsAndOffsetsWithoutATick() {
        TransactionRef ref = init(NAMED).result();
        write(ref);
        addOffsets(ref, 7);

        assertThat(end(NAMED, ref, Map.of()).result().producerEpoch()).isOne();

        assertThat(markers).containsExactly(new TransactionMarker(100, ref.number(), true));
        assertThat(stableOffsets()).isEqualTo(offsets(7));
    }

    @Test
    void shouldStoreAMembersOffsetsAndOutcomeInOneBatch() {
        TransactionRef ref = beginAsMember();
        var response = new Heard<TransactionRef>();

        transactions.end(commit(OWNED, ref), 1, offsets(7), response);
        runMailbox();
        assertThat(log.waiting()).isOne();
        log.commitUnheard();
        reelect();

        assertThat(response.refusal)
                .isInstanceOfSatisfying(
                        GroupRefusal.ByPartition.class,
                        refusal -> assertThat(refusal.refusal().definite()).isFalse());
        assertThat(markers).containsExactly(new TransactionMarker(100, ref.number(), true));
        assertThat(end(OWNED, ref, offsets(3)).result().producerEpoch()).isOne();
        assertThat(stableOffsets()).isEqualTo(offsets(7));
    }

    @Test
    void shouldChangeNothingIfTheMemberMayNotCommitItsOffsets() {
        TransactionRef ref = beginAsMember();
        var response = new Heard<TransactionRef>();

        transactions.end(commit(OWNED, ref), 2, offsets(7), response);
        commitAll();

        assertThat(response.refusal).asString().contains("FENCED_MEMBER");
        assertThat(describe(OWNED).state()).isEqualTo(TransactionState.OPEN);
        assertThat(stableOffsets()).isEmpty();
    }

    @Test
    void shouldAbortWhenTheSessionOfTheOwningMemberEnds() {
        TransactionRef ref = beginAsMember();

        for (int second = 0; second < 10; second++) {
            tick(1_000);
        }

        assertThat(markers).containsExactly(new TransactionMarker(100, ref.number(), false));
        assertThat(end(OWNED, ref, offsets(7)).refusal).asString().contains("ABORTED", "left the group");
        assertThat(init(OWNED).refusal).asString().contains("UNKNOWN_MEMBER");
    }

    @Test
    void shouldAbortForAMemberThatTheLastCoordinatorRemoved() {
        TransactionRef ref = beginAsMember();
        groups.leave(GROUP, MEMBER, STREAM, new Heard<>());
        runMailbox();
        log.commit();

        reelect();

        assertThat(markers).containsExactly(new TransactionMarker(100, ref.number(), false));
    }

    @Test
    void shouldEndTransactionsOnANearlyFullDiskWhileCommitsAreRefused() {
        TransactionRef ref = init(NAMED).result();
        write(ref);
        addOffsets(ref, 7);
        log.nearlyFull(true);
        var plain = new Heard<Boolean>();

        groups.commit(GROUP, null, 0, 0, offsets(3), plain);
        assertThat(init(TransactionalId.named("other")).refusal).asString().contains("nearly full");
        TransactionRef next = end(NAMED, ref, Map.of()).result();

        assertThat(plain.refusal).asString().contains("DiskFull");
        assertThat(stableOffsets()).isEqualTo(offsets(7));
        assertThat(markers).hasSize(1);
        assertThat(write(next)).asString().contains("nearly full");
    }

    @Test
    void shouldNameTheFullDiskUntilAnIdleCoordinatorHasSpaceAgain() {
        log.nearlyFull(true);

        Heard<TransactionRef> first = init(NAMED);
        tick(100);
        Heard<TransactionRef> retried = init(NAMED);
        Heard<Boolean> commit = call(heard -> groups.commit(GROUP, null, 0, 0, offsets(3), heard));
        log.nearlyFull(false);
        tick(100);

        var full = new GroupRefusal.ByPartition(COORDINATOR, new Refusal.DiskFull(0));
        assertThat(Stream.of(first, retried, commit).map(heard -> heard.refusal))
                .containsOnly(full);
        assertThat(init(NAMED).result().producerEpoch()).isZero();
    }

    @Test
    void shouldLeaveTheOutcomeOpenForARequestThatWasAppendedBeforeTheDiskFilled() {
        var appended = new Heard<TransactionRef>();
        transactions.init(new InitRequest(NAMED, 60_000, null, "", Connections.NONE), appended);
        runMailbox();
        log.refuseNextAppend();

        groups.shares().drain(0, (shard, now) -> shard.create(GROUP, Map.of(), now));
        runMailbox();

        assertThat(appended.refusal).asString().contains("LeadershipLost");
    }

    @Test
    void shouldTakeAMarkerOnANearlyFullDiskAfterARefusedAppend() {
        log.refuseNextAppend();
        init(NAMED);
        log.nearlyFull(true);
        var marker = new TransactionMarker(100, 1, true);

        CompletableFuture<Boolean> first = transactions.writeMarker(0, marker);
        commitAll();
        tick(100);
        groups.commit(GROUP, null, 0, 0, offsets(3), new Heard<>());
        CompletableFuture<Boolean> second = transactions.writeMarker(0, marker);
        commitAll();

        assertThat(first).isCompletedWithValue(false);
        assertThat(second).isCompletedWithValue(true);
    }

    @Test
    void shouldRespondToAnEnlistmentWhenItsAppendFails() {
        TransactionRef ref = init(NAMED).result();
        List<EnlistResponse> responses = new ArrayList<>();
        transactions.enlist(enlistment(ref), responses::add);
        runMailbox();

        log.refuse(new Rejection.NotEnoughReplicas(2, 1));

        assertThat(responses).hasSize(2).first().isInstanceOf(EnlistResponse.Accepted.class);
        assertThat(responses).last().asString().contains("COORDINATOR_UNAVAILABLE");
    }

    @Test
    void shouldNeedAProducerIdOnlyForANewId() {
        TransactionRef ref = init(NAMED).result();

        producerIds = () -> CompletableFuture.failedFuture(new IllegalStateException("no quorum"));

        assertThat(init(TransactionalId.named("other")).refusal).asString().contains("COORDINATOR_UNAVAILABLE");
        assertThat(end(NAMED, ref, Map.of()).result().producerEpoch()).isOne();
        assertThat(init(NAMED).result().producerEpoch()).isEqualTo(2);
    }

    @Test
    void shouldKeepAnOpenTransactionThroughSnapshotsAndReportIt() {
        TransactionRef ref = init(NAMED).result();
        for (int count = 0; count < 500; count++) {
            write(ref);
            ref = end(NAMED, ref, Map.of()).result();
        }
        write(ref);
        addOffsets(ref, 7);

        for (int count = 0; count < 4; count++) {
            tick(100);
        }

        assertThat(log.keptBytes()).isLessThan(2_000);
        assertThat(ScriptedCoordinator.same(log.tableOfNewReplica(), log.table)).isTrue();
        assertThat(transactions.figures()).isEqualTo(new TransactionFigures(1, 1, 0, 1, 400, 500, 0, 0));
        reelect();
        assertThat(describe(NAMED).partitions()).containsExactlyInAnyOrder(ORDERS, COORDINATOR);
        tick(60_000);
        tick(100);
        assertThat(transactions.figures()).isEqualTo(new TransactionFigures(1, 0, 0, 0, 0, 500, 1, 1));
    }

    @Test
    void shouldReadStableOffsetsOnlyAfterTheLeaseIsRenewed() {
        log.lease(LeaseState.GRACE);
        Heard<StableOffsets> response = call(heard -> transactions.stableOffsets(GROUP, Set.of(), heard));
        assertThat(response.result).isNull();

        log.lease(LeaseState.HELD);
        tick(100);

        assertThat(response.result).isNotNull();
    }

    @Test
    void shouldListInPagesAndOnlyWithTheLease() {
        var ids = new AtomicLong();
        producerIds = () -> CompletableFuture.completedFuture(ids.incrementAndGet());
        Stream.of("d", "b", "a", "c").forEach(name -> init(TransactionalId.named(name)));

        var page = Objects.requireNonNull(
                transactions.list("a", description -> true, 2).get(0));
        runMailbox();
        log.leased(false);
        var stale = Objects.requireNonNull(
                transactions.list("", description -> true, 2).get(0));
        runMailbox();

        assertThat(page.join().orElseThrow())
                .extracting(found -> found.id().value())
                .containsExactly("b", "c");
        assertThat(stale).isCompletedWithValue(Optional.empty());
    }

    private void register() {
        apply(new Command.RegisterBroker(new BrokerRegistration(
                ONE,
                new UUID(3, 4),
                new UUID(3, 3),
                new TreeMap<>(Map.of("peer", new Endpoint("b1", 7401))),
                "",
                RestartKind.LOSSY,
                BrokerEpoch.NONE,
                0,
                List.of(),
                FeatureLevel.SUPPORTED)));
    }

    private CommittedApplier host() {
        register();
        apply(new Command.ActivateBroker(
                Objects.requireNonNull(image.broker(ONE)).identity()));
        Map<String, String> settings = Map.of("min.insync.replicas", "1");
        apply(new Command.CreateTopic(
                COORDINATOR.topic(), GroupCoordinators.TOPIC, true, settings, List.of(List.of(ONE))));
        apply(new Command.CreateTopic(ORDERS.topic(), "orders", false, settings, List.of(List.of(ONE))));
        groups.connect(new TransactionPorts(
                this::writeMarker,
                transactions::enlist,
                () -> producerIds.get(),
                () -> nowMillis,
                () -> nowMillis,
                () -> nowMillis,
                TransactionLimits.DEFAULT));
        var partition = groups.hosted.host(COORDINATOR, log.reader(), mailbox::add, log);
        log.appliedBy(partition);
        partition.onLeading(5);
        return partition;
    }

    private CompletableFuture<Boolean> writeMarker(PartitionId participant, TransactionMarker marker) {
        if (participant.equals(COORDINATOR)) {
            return transactions.writeMarker(0, marker);
        }
        markers.add(marker);
        return CompletableFuture.completedFuture(true);
    }

    private void apply(Command command) {
        Applied applied = CommandApply.apply(image, command, image.index() + 1);
        assertThat(applied.reply().accepted()).as("%s", applied.reply()).isTrue();
        image = applied.image();
    }

    private TransactionRef beginAsMember() {
        var origin = new MemberOrigin("client", "host", 10_000, "");
        var join = new JoinRequest(GROUP, "", "", origin, TopicSubscription.toTopics(List.of("orders")), MEMBER);
        groups.join(join, STREAM, new MemberStream() {
            @Override
            public void joined(MemberId member, int heartbeatIntervalMillis) {}

            @Override
            public void assigned(long memberEpoch, List<PartitionId> partitions) {}

            @Override
            public void ended(GroupRefusal reason) {}
        });
        TransactionRef ref = init(OWNED).result();
        write(ref);
        return ref;
    }

    private Heard<TransactionRef> init(TransactionalId id) {
        return call(heard -> transactions.init(new InitRequest(id, 60_000, null, "", Connections.NONE), heard));
    }

    private EnlistResponse write(TransactionRef ref) {
        List<EnlistResponse> responses = new ArrayList<>();
        transactions.enlist(enlistment(ref), responses::add);
        commitAll();
        return responses.get(responses.size() - 1);
    }

    private void addOffsets(TransactionRef ref, long offset) {
        var write = new TransactionalWrite(Kind.ADD, 0, "");
        var request = new OffsetsRequest(GROUP, new Committer.Anyone(), offsets(offset), ref, write, Connections.NONE);
        Heard<OffsetsResult> response = call(heard -> transactions.commitOffsets(request, heard));
        assertThat(response.result()).isEqualTo(new OffsetsResult.Pending());
    }

    private Heard<TransactionRef> end(
            TransactionalId id, TransactionRef ref, Map<PartitionId, CommittedOffset> offsets) {
        return call(heard -> transactions.end(commit(id, ref), 1, offsets, heard));
    }

    private TransactionDescription describe(TransactionalId id) {
        Heard<TransactionDescription> response = call(heard -> transactions.describe(id, heard));
        return response.result();
    }

    private Map<PartitionId, CommittedOffset> stableOffsets() {
        Heard<StableOffsets> response = call(heard -> transactions.stableOffsets(GROUP, Set.of(), heard));
        return response.result().offsets();
    }

    private <T> Heard<T> call(Consumer<Heard<T>> request) {
        var heard = new Heard<T>();
        request.accept(heard);
        commitAll();
        return heard;
    }

    private void reelect() {
        hosted.onLeadingEnded();
        log.loseUncommitted();
        log.commitEpochStart();
        hosted.onLeading(6);
        commitAll();
    }

    private void tick(long millis) {
        nowMillis += millis;
        hosted.onTick(nowMillis);
        commitAll();
    }

    private void commitAll() {
        while (!mailbox.isEmpty() || log.waiting() > 0) {
            runMailbox();
            log.commitAll();
        }
    }

    private void runMailbox() {
        while (!mailbox.isEmpty()) {
            mailbox.remove().run();
        }
    }

    private static Enlistment enlistment(TransactionRef ref) {
        return new Enlistment(Kind.ADD, 0, ORDERS, ref.producerId(), ref.producerEpoch(), ref.number(), "");
    }

    private static EndRequest commit(TransactionalId id, TransactionRef ref) {
        return new EndRequest(id, ref, true, Protocol.NATIVE, "", Connections.NONE);
    }

    private static Map<PartitionId, CommittedOffset> offsets(long offset) {
        return Map.of(ORDERS, new CommittedOffset(offset, 3, ""));
    }

    private static final class Heard<T> implements GroupListener<T> {
        private @Nullable T result;
        private @Nullable GroupRefusal refusal;

        @Override
        public void done(T value) {
            result = value;
        }

        @Override
        public void refused(GroupRefusal cause) {
            refusal = cause;
        }

        T result() {
            return Objects.requireNonNull(result, () -> "no result, but " + refusal);
        }
    }
}
