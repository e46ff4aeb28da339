package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupEffect;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupMember;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.broker.group.PendingOffsets;
import io.thalweg.broker.group.ReadRights;
import io.thalweg.broker.group.RemovedMember;
import io.thalweg.broker.group.TopicSubscription;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.group.transactional.Committer;
import io.thalweg.broker.group.transactional.OffsetParticipant;
import io.thalweg.broker.group.transactional.StableOffsets;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.coordinator.CoordinatorHost;
import io.thalweg.broker.transaction.coordinator.EndRequest;
import io.thalweg.broker.transaction.coordinator.InitRequest;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionShard;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One term of a coordinator partition. It connects the shards to the model of their log, as the runtime does. */
final class CoordinatorTerm implements CoordinatorHost {
    private static final String INPUT_NAME = "input";
    private static final List<TopicShape> CATALOG = List.of(new TopicShape(World.INPUT.topic(), INPUT_NAME, 1));
    private static final MemberOrigin ORIGIN = new MemberOrigin("client", "host", 300_000, World.USER);
    private static final TopicSubscription SUBSCRIPTION = TopicSubscription.toTopics(List.of(INPUT_NAME));

    final int broker;
    final TransactionShard transactions;
    final OffsetParticipant offsets;

    private final World world;
    private final ModelCoordinator coordinator;
    private final GroupShard groups;
    private final long firstConnection;
    private final Queue<Decision> uncommitted = new ArrayDeque<>();
    /** The transactions whose marker a coordinator has sent here in this term. */
    private final Set<PendingOffsets.Owner> marked = new HashSet<>();

    private boolean replicating;

    CoordinatorTerm(World world, ModelCoordinator coordinator, int broker, Map<byte[], byte[]> rows) {
        this.world = world;
        this.coordinator = coordinator;
        this.broker = broker;
        this.firstConnection = world.nextId();
        this.transactions = new TransactionShard(coordinator.index, world.limits, world.rules, this);
        var classic = new ClassicShard(ReadRights.ALL, world.clock.now());
        for (Map.Entry<byte[], byte[]> row : rows.entrySet()) {
            if (TransactionShard.owns(row.getKey())) {
                transactions.restore(row.getKey(), row.getValue());
            } else {
                classic.restore(row.getKey(), row.getValue(), world.clock.now());
            }
        }
        this.groups = classic.shard();
        var self = new PartitionId(World.COORDINATOR_TOPIC, coordinator.index);
        this.offsets = new OffsetParticipant(self, classic, world.limits, world.rules, this, firstConnection);
    }

    void start() {
        transactions.start(0, firstConnection);
        submit(groups.onCatalog(CATALOG), () -> {});
        for (TransactionalId id : transactions.memberIds()) {
            if (lacksMember(id)) {
                transactions.onMemberRemoved(id);
            }
        }
        offsets.onTick();
    }

    private boolean lacksMember(TransactionalId id) {
        TransactionalId.Member owner = id.member();
        return owner != null
                && groups.checkCommit(new GroupId(owner.group()), new MemberId(owner.memberId()), 0, Set.of()) != null;
    }

    /** All members of a group have the same static id, so each takes the input over from the one before. */
    void join(GroupId group, MemberId member, Consumer<Response<Committer.Native>> respond) {
        var connection = new MemberConnection(world.nextId());
        var request = new JoinRequest(group, "", "static", ORIGIN, SUBSCRIPTION, member);
        GroupDecision decision = groups.onJoin(request, connection, world.clock.now());
        for (GroupEffect effect : decision.effects()) {
            if (effect instanceof GroupEffect.Assigned assigned
                    && assigned.connection().equals(connection)) {
                submit(
                        decision,
                        () -> respond.accept(Response.of(new Committer.Native(member, assigned.memberEpoch()))));
                return;
            }
        }
        throw new IllegalStateException(member + " has no assignment: " + decision);
    }

    /** As when sessions time out. */
    void removeMembers(GroupId group) {
        GroupDescription description = groups.describe(group);
        if (description != null) {
            List<MemberId> members =
                    description.members().stream().map(GroupMember::id).toList();
            submit(groups.onRemove(group, members), () -> {});
        }
    }

    private void submit(GroupDecision decision, Runnable effects) {
        submit(new Decision(decision.rows(), false, effects));
        for (RemovedMember removed : decision.removedMembers()) {
            transactions.onMemberRemoved(TransactionalId.ofMember(
                    removed.group().value(), removed.member().value()));
        }
    }

    void init(InitRequest request, Consumer<Response<TransactionRef>> respond) {
        if (lacksMember(request.id())) {
            respond.accept(Response.refused(TransactionError.FENCED));
        } else {
            transactions.init(request, Response.reply(respond));
        }
    }

    /** The end of a member's transaction, with offsets in the same write. */
    void end(
            EndRequest request,
            GroupId group,
            Committer.Native member,
            Map<PartitionId, CommittedOffset> positions,
            Consumer<Response<TransactionRef>> respond) {
        Supplier<Optional<List<Row>>> rows = () -> {
            GroupDecision decision = groups.onCommit(group, member.member(), member.memberEpoch(), positions);
            if (decision.rejection() == null) {
                return Optional.of(decision.rows());
            }
            submit(new Decision(
                    List.of(Row.proof()), true, () -> respond.accept(Response.refused(TransactionError.FENCED))));
            return Optional.empty();
        };
        transactions.end(request, rows, Response.reply(respond));
    }

    /** A response without a write needs the lease, which only the current term holds. */
    void fetch(GroupId group, boolean stableOnly, Consumer<Response<StableOffsets>> respond) {
        if (!coordinator.isCurrent(this)) {
            respond.accept(Response.unavailable());
        } else if (stableOnly) {
            offsets.fetch(group, Set.of(World.INPUT), found -> respond.accept(Response.of(found)));
            if (offsets.needsNextTick()) {
                world.reach(Situation.UNSTABLE_OFFSET);
            }
        } else {
            var found = new StableOffsets(groups.offsets(group, Set.of()), Set.of());
            submit(new Decision(List.of(), false, () -> respond.accept(Response.of(found))));
        }
    }

    void onMarker(TransactionMarker marker, Consumer<Response<Boolean>> respond) {
        marked.add(new PendingOffsets.Owner(marker.producerId(), marker.number()));
        offsets.onMarker(marker, () -> respond.accept(Response.of(true)));
    }

    private void checkPendingOffsets() {
        for (PendingOffsets.Owner owner : groups.pendingOffsets().owners()) {
            if (marked.contains(owner)) {
                throw new Violation("T3", "a pending offset follows the marker of " + owner);
            }
        }
    }

    long committedOffset(GroupId group) {
        CommittedOffset committed = groups.offsets(group, Set.of()).get(World.INPUT);
        return committed == null ? 0 : committed.offset();
    }

    void onTick() {
        transactions.onTick();
        offsets.onTick();
    }

    boolean isIdle() {
        return uncommitted.isEmpty()
                && !transactions.hasTransactions()
                && groups.pendingOffsets().size() == 0;
    }

    List<List<Row>> uncommittedRows() {
        return uncommitted.stream()
                .map(Decision::rows)
                .filter(rows -> !rows.isEmpty())
                .toList();
    }

    @Override
    public void submit(Decision decision) {
        if (uncommitted.isEmpty() && decision.rows().isEmpty()) {
            decision.effects().run();
        } else {
            uncommitted.add(decision);
            replicate();
        }
    }

    private void replicate() {
        if (replicating || uncommitted.isEmpty()) {
            return;
        }
        replicating = true;
        int count = uncommitted.size();
        world.clock.in(world.messages.delay() + world.messages.delay(), () -> {
            if (coordinator.isCurrent(this)) {
                for (int done = 0; done < count; done++) {
                    Decision decision = uncommitted.remove();
                    coordinator.commit(decision.rows());
                    decision.effects().run();
                }
                replicating = false;
                replicate();
            }
        });
    }

    @Override
    public void writeMarker(PartitionId participant, TransactionMarker marker, Consumer<Boolean> result) {
        world.writeMarker(participant, marker, whileRunning(result));
    }

    @Override
    public void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses) {
        world.enlist(enlistment, whileRunning(responses));
    }

    private <T> Consumer<T> whileRunning(Consumer<T> callback) {
        return value -> {
            if (coordinator.isRunning(this)) {
                callback.accept(value);
                checkPendingOffsets();
            }
        };
    }

    @Override
    public OptionalLong takeProducerId() {
        return world.messages.fails() ? OptionalLong.empty() : OptionalLong.of(world.nextId());
    }

    @Override
    public long steadyMillis() {
        return world.clock.now();
    }

    @Override
    public long wallMillis() {
        return world.clock.now();
    }

    @Override
    public void onTimedOut(TransactionalId id, int timeoutMillis) {
        world.clock.note("shard %d: %s timed out", coordinator.index, id);
        world.reach(Situation.TIMEOUT);
    }
}
