package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.GroupText;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.transactional.Committer;
import io.thalweg.broker.group.transactional.OffsetsRequest;
import io.thalweg.broker.group.transactional.OffsetsResult;
import io.thalweg.broker.group.transactional.StableOffsets;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.coordinator.CoordinatorFailure;
import io.thalweg.broker.runtime.coordinator.CoordinatorPartition;
import io.thalweg.broker.runtime.coordinator.DiskUse;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.coordinator.AddPartitionsRequest;
import io.thalweg.broker.transaction.coordinator.EndRequest;
import io.thalweg.broker.transaction.coordinator.InitRequest;
import io.thalweg.broker.transaction.coordinator.ShardFigures;
import io.thalweg.broker.transaction.coordinator.TransactionDescription;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;

/** Takes the requests of transactions to the loops of their coordinator partitions. Thread-safe. */
final class TransactionRequests implements TransactionAccess {
    /** The offsets of a member's commit must fit in one batch with its outcome. */
    static final long MAX_OFFSET_BYTES = 8 << 20;

    /** An upper bound of an offset's row without its metadata, plus the removal of a pending offset. */
    private static final int OFFSET_ROW_BYTES = 700;

    private static final int MAX_BYTES_PER_CHAR = 3;

    private final CoordinatorRoute route;
    private final Map<PartitionId, CoordinatorPartition<Drivers>> hosted;
    private final TransactionContext context;

    /** @param hosted a live view of the partitions on this broker */
    TransactionRequests(
            CoordinatorRoute route,
            Map<PartitionId, CoordinatorPartition<Drivers>> hosted,
            TransactionContext context) {
        this.route = route;
        this.hosted = hosted;
        this.context = context;
    }

    @Override
    public long nextConnection() {
        return context.nextConnection();
    }

    @Override
    public int maxTimeoutMillis() {
        return context.ports().limits().maxTimeoutMillis();
    }

    @Override
    public void init(InitRequest request, GroupListener<TransactionRef> listener) {
        if (!hasValidOwner(request.id(), listener)) {
            return;
        }
        write(
                request.id()::coordinatorPartition,
                DiskUse.CHECKED_BY_SHARD,
                listener,
                (driver, call) -> driver.withProducerId(request.id(), call, () -> {
                    GroupRejection absent = driver.checkOwner(request.id());
                    if (absent == null) {
                        if (driver.shard().describe(request.id()) == null) {
                            listener.admitted(ClientEvent.TRANSACTIONAL_IDS);
                        }
                        driver.shard().init(request, call);
                    } else {
                        rejectAfterWrite(call, absent);
                    }
                }));
    }

    private static boolean hasValidOwner(TransactionalId id, GroupListener<?> listener) {
        TransactionalId.Member owner = id.member();
        try {
            if (owner != null) {
                GroupText.require("a group name", owner.group());
                GroupText.require("a member id", owner.memberId());
            }
            return true;
        } catch (IllegalArgumentException e) {
            listener.refused(invalid(String.valueOf(e.getMessage())));
            return false;
        }
    }

    @Override
    public void addPartitions(AddPartitionsRequest request, GroupListener<Boolean> listener) {
        write(
                request.id()::coordinatorPartition,
                listener,
                (driver, call) -> driver.shard().addPartitions(request, call));
    }

    @Override
    public void end(EndRequest request, GroupListener<TransactionRef> listener) {
        end(request, 0, Map.of(), listener);
    }

    @Override
    public void end(
            EndRequest request,
            long memberEpoch,
            Map<PartitionId, CommittedOffset> offsets,
            GroupListener<TransactionRef> listener) {
        long bytes = offsets.values().stream()
                .mapToLong(offset -> OFFSET_ROW_BYTES
                        + (long) MAX_BYTES_PER_CHAR * offset.metadata().length())
                .sum();
        if (!offsets.isEmpty() && (request.id().member() == null || !request.commit())) {
            listener.refused(invalid("only the commit of a member's transaction may carry offsets"));
        } else if (bytes > MAX_OFFSET_BYTES) {
            listener.refused(new GroupRefusal.ByTransaction(
                    TransactionError.LIMIT_REACHED,
                    "The " + offsets.size() + " offsets of the commit take up to " + bytes + " bytes; the limit is "
                            + MAX_OFFSET_BYTES + ". Give the group more members."));
        } else {
            BiConsumer<TransactionDriver, ListenerReply<TransactionRef>> end = (driver, call) -> driver.withProducerId(
                    request.id(),
                    call,
                    () -> driver.shard()
                            .end(request, () -> offsetRows(driver, request, memberEpoch, offsets, call), call));
            TransactionalId.Member owner = request.id().member();
            if (owner == null || offsets.isEmpty()) {
                write(request.id()::coordinatorPartition, listener, end);
            } else if (hasValidOwner(request.id(), listener)) {
                writeOffsets(new GroupId(owner.group()), true, offsets, listener, end);
            }
        }
    }

    private static Optional<List<Row>> offsetRows(
            TransactionDriver driver,
            EndRequest request,
            long memberEpoch,
            Map<PartitionId, CommittedOffset> offsets,
            ListenerReply<?> call) {
        TransactionalId.Member owner = request.id().member();
        if (owner == null) {
            return Optional.of(List.of());
        }
        GroupDecision decision = driver.groups()
                .onCommit(new GroupId(owner.group()), new MemberId(owner.memberId()), memberEpoch, offsets);
        GroupRejection rejection = decision.rejection();
        if (rejection != null) {
            rejectAfterWrite(call, rejection);
            return Optional.empty();
        }
        return Optional.of(decision.rows());
    }

    @Override
    public void commitOffsets(OffsetsRequest request, GroupListener<OffsetsResult> listener) {
        boolean byMember = switch (request.committer()) {
            case Committer.Native _ -> true;
            case Committer.Kafka kafka -> kafka.generationOrEpoch() >= 0;
            case Committer.Anyone _ -> false;
        };
        writeOffsets(
                request.group(),
                byMember,
                request.offsets(),
                listener,
                (driver, call) -> driver.offsets().commit(request, call));
    }

    @Override
    public void stableOffsets(GroupId group, Set<PartitionId> partitions, GroupListener<StableOffsets> listener) {
        read(
                group::coordinatorPartition,
                listener,
                (driver, call) -> driver.offsets().fetch(group, partitions, call::done));
    }

    @Override
    public void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses) {
        GroupListener<EnlistResponse> listener = GroupListener.of(
                responses,
                refusal -> responses.accept(new EnlistResponse.Refused(
                        TransactionError.COORDINATOR_UNAVAILABLE,
                        "Partition " + enlistment.shard() + " of " + GroupCoordinators.TOPIC
                                + ", which coordinates the transaction, is not available.")));
        write(
                count -> enlistment.shard(),
                listener,
                (driver, call) -> driver.shard().enlist(enlistment, response -> {
                    if (!(response instanceof EnlistResponse.Accepted)) {
                        call.done(response);
                    } else if (call.request().isOpen()) {
                        responses.accept(response);
                    }
                }));
    }

    @Override
    public CompletableFuture<Boolean> writeMarker(int shard, TransactionMarker marker) {
        var stored = new CompletableFuture<Boolean>();
        GroupListener<Boolean> listener = GroupListener.of(stored::complete, refusal -> stored.complete(false));
        run(
                count -> shard,
                DiskUse.USES_RESERVE,
                listener,
                (drivers, call) -> drivers.transactions.offsets().onMarker(marker, () -> call.done(true)));
        return stored;
    }

    @Override
    public Map<Integer, CompletableFuture<Optional<List<TransactionDescription>>>> list(
            String after, Predicate<TransactionDescription> wanted, int limit) {
        Map<Integer, CompletableFuture<Optional<List<TransactionDescription>>>> shards = new HashMap<>();
        for (PartitionId partition : hosted.keySet()) {
            int index = partition.index();
            var found = new CompletableFuture<Optional<List<TransactionDescription>>>();
            shards.put(index, found);
            GroupListener<List<TransactionDescription>> listener = GroupListener.of(
                    ids -> found.complete(Optional.of(ids)), refusal -> found.complete(Optional.empty()));
            read(
                    count -> index,
                    listener,
                    (driver, call) -> call.respond(Decision.NONE, driver.shard().list(after, wanted, limit)));
        }
        return shards;
    }

    @Override
    public void describe(TransactionalId id, GroupListener<TransactionDescription> listener) {
        read(id::coordinatorPartition, listener, (driver, call) -> {
            TransactionDescription description = driver.shard().describe(id);
            if (description != null) {
                call.respond(Decision.NONE, description);
            } else {
                call.reject(
                        Decision.NONE,
                        new GroupRefusal.ByTransaction(
                                TransactionError.UNKNOWN_PRODUCER,
                                "Transactional id " + id + " was not initialized, or has expired."));
            }
        });
    }

    @Override
    public void abort(TransactionalId id, long number, GroupListener<Boolean> listener) {
        write(
                id::coordinatorPartition,
                listener,
                (driver, call) -> driver.shard().abort(id, number, call));
    }

    @Override
    public TransactionFigures figures() {
        long ids = 0;
        long open = 0;
        long ending = 0;
        long pendingOffsets = 0;
        long oldestStartMillis = Long.MAX_VALUE;
        for (CoordinatorPartition<Drivers> partition : hosted.values()) {
            Drivers drivers = partition.shards();
            if (drivers == null) {
                continue;
            }
            ShardFigures shard = drivers.transactions.figures;
            ids += shard.ids();
            open += shard.open();
            ending += shard.ending();
            pendingOffsets += drivers.transactions.pendingOffsets;
            oldestStartMillis = Math.min(oldestStartMillis, shard.oldestStartMillis());
        }
        long nowMillis = context.ports().wallMillis().getAsLong();
        return new TransactionFigures(
                ids,
                open,
                ending,
                pendingOffsets,
                nowMillis - Math.min(nowMillis, oldestStartMillis),
                context.committed.sum(),
                context.aborted.sum(),
                context.timedOut.sum());
    }

    /** A request of a transaction. On a nearly full disk, the shard refuses one that would begin it. */
    private <T> void write(
            IntUnaryOperator index,
            GroupListener<T> listener,
            BiConsumer<TransactionDriver, ListenerReply<T>> request) {
        write(index, DiskUse.USES_RESERVE, listener, request);
    }

    private <T> void write(
            IntUnaryOperator index,
            DiskUse use,
            GroupListener<T> listener,
            BiConsumer<TransactionDriver, ListenerReply<T>> request) {
        run(index, use, listener, (drivers, call) -> request.accept(drivers.transactions, call));
    }

    private <T> void writeOffsets(
            GroupId group,
            boolean byMember,
            Map<PartitionId, CommittedOffset> offsets,
            GroupListener<T> listener,
            BiConsumer<TransactionDriver, ListenerReply<T>> request) {
        run(
                group::coordinatorPartition,
                DiskUse.USES_RESERVE,
                listener,
                (drivers, call) -> drivers.groups
                        .admission(group, call)
                        .commit(byMember, offsets, () -> request.accept(drivers.transactions, call)));
    }

    /** A request that writes nothing, so that only the lease shows that this broker is the coordinator. */
    private <T> void read(
            IntUnaryOperator index,
            GroupListener<T> listener,
            BiConsumer<TransactionDriver, ListenerReply<T>> request) {
        run(
                index,
                DiskUse.READ_ONLY,
                listener,
                (drivers, call) -> call.request().withLease(() -> request.accept(drivers.transactions, call)));
    }

    private <T> void run(
            IntUnaryOperator index,
            DiskUse use,
            GroupListener<T> listener,
            BiConsumer<Drivers, ListenerReply<T>> handler) {
        route.request(
                index,
                use,
                failure -> listener.refused(refusalOf(failure)),
                (drivers, request) -> handler.accept(drivers, new ListenerReply<>(request, listener)));
    }

    /** Whichever append failed, a producer must not take a request in doubt for one that had no effect. */
    private static GroupRefusal refusalOf(CoordinatorFailure failure) {
        LeaderEpoch epoch = failure.inDoubtEpoch();
        return epoch == null
                ? GroupRefusal.of(failure)
                : new GroupRefusal.ByPartition(
                        failure.partition(), new Refusal.ByReplica(new Rejection.LeadershipLost(null, epoch)));
    }

    /** A producer acts on a rejection, so a write must prove that no other coordinator has taken the request. */
    private static void rejectAfterWrite(ListenerReply<?> call, GroupRejection rejection) {
        call.reject(new Decision(List.of(Row.proof()), () -> {}), new GroupRefusal.ByGroup(rejection));
    }

    private static GroupRefusal invalid(String message) {
        return new GroupRefusal.ByGroup(new GroupRejection(GroupRejection.Reason.INVALID_REQUEST, message));
    }
}
