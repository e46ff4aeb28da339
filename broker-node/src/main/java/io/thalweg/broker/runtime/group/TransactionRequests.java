package io.thalweg.broker.runtime.group;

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
import io.thalweg.broker.runtime.group.TransactionTerm.Call;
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
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.PartitionId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;

/** Takes the requests of transactions to the loops of their coordinator partitions. Thread-safe. */
final class TransactionRequests implements TransactionAccess {
    /** The offsets of a member's commit must fit in one batch with its outcome. */
    static final long MAX_OFFSET_BYTES = 8 << 20;

    /** An upper bound of an offset's row without its metadata, plus the removal of a pending offset. */
    private static final int OFFSET_ROW_BYTES = 700;

    private static final int MAX_BYTES_PER_CHAR = 3;

    /** Runs a task on the loop of a coordinator partition, or says why not. */
    interface Route {
        /** @param index maps the number of coordinator partitions to the wanted one */
        void run(IntUnaryOperator index, Consumer<GroupPartition> task, Consumer<GroupRefusal> refused);
    }

    private final Route route;
    private final Collection<GroupPartition> hosted;
    private final TransactionContext context;
    private final IntSupplier featureLevel;

    /** @param hosted a live view of the partitions on this broker */
    TransactionRequests(
            Route route, Collection<GroupPartition> hosted, TransactionContext context, IntSupplier featureLevel) {
        this.route = route;
        this.hosted = hosted;
        this.context = context;
        this.featureLevel = featureLevel;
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
                listener,
                (term, call) -> term.withProducerId(request.id(), call, () -> {
                    GroupRejection absent = term.checkOwner(request.id());
                    if (absent == null) {
                        if (term.shard().describe(request.id()) == null) {
                            listener.admitted(ClientEvent.TRANSACTIONAL_IDS);
                        }
                        term.shard().init(request, call);
                    } else {
                        call.reject(absent);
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
                (term, call) -> term.shard().addPartitions(request, call));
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
            BiConsumer<TransactionTerm, Call<TransactionRef>> end = (term, call) -> term.withProducerId(
                    request.id(),
                    call,
                    () -> term.shard().end(request, () -> offsetRows(term, request, memberEpoch, offsets, call), call));
            TransactionalId.Member owner = request.id().member();
            if (owner == null || offsets.isEmpty()) {
                write(request.id()::coordinatorPartition, listener, end);
            } else if (hasValidOwner(request.id(), listener)) {
                writeOffsets(new GroupId(owner.group()), true, offsets, listener, end);
            }
        }
    }

    private static Optional<List<Row>> offsetRows(
            TransactionTerm term,
            EndRequest request,
            long memberEpoch,
            Map<PartitionId, CommittedOffset> offsets,
            Call<?> call) {
        TransactionalId.Member owner = request.id().member();
        if (owner == null) {
            return Optional.of(List.of());
        }
        GroupDecision decision = term.groups()
                .onCommit(new GroupId(owner.group()), new MemberId(owner.memberId()), memberEpoch, offsets);
        GroupRejection rejection = decision.rejection();
        if (rejection != null) {
            call.reject(rejection);
            return Optional.empty();
        }
        return Optional.of(decision.rows());
    }

    @Override
    public void commitOffsets(OffsetsRequest request, GroupListener<OffsetsResult> listener) {
        boolean byMember = request.committer() instanceof Committer.Native
                || (request.committer() instanceof Committer.Kafka kafka && kafka.generationOrEpoch() >= 0);
        writeOffsets(
                request.group(),
                byMember,
                request.offsets(),
                listener,
                (term, call) -> term.offsets().commit(request, call));
    }

    @Override
    public void stableOffsets(GroupId group, Set<PartitionId> partitions, GroupListener<StableOffsets> listener) {
        read(
                group::coordinatorPartition,
                listener,
                (term, call) -> term.offsets().fetch(group, partitions, call::done));
    }

    @Override
    public void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses) {
        GroupListener<EnlistResponse> listener = listener(
                responses,
                refusal -> responses.accept(new EnlistResponse.Refused(
                        TransactionError.COORDINATOR_UNAVAILABLE,
                        "Partition " + enlistment.shard() + " of " + GroupCoordinators.TOPIC
                                + ", which coordinates the transaction, is not available.")));
        write(
                count -> enlistment.shard(),
                listener,
                (term, call) -> term.shard().enlist(enlistment, response -> {
                    if (!(response instanceof EnlistResponse.Accepted)) {
                        call.done(response);
                    } else if (call.isOpen()) {
                        responses.accept(response);
                    }
                }));
    }

    @Override
    public CompletableFuture<Boolean> writeMarker(int shard, TransactionMarker marker) {
        var stored = new CompletableFuture<Boolean>();
        GroupListener<Boolean> listener = listener(stored::complete, refusal -> stored.complete(false));
        if (isEnabled(listener)) {
            route.run(
                    count -> shard,
                    partition -> {
                        partition.transactions().expectMarker();
                        partition
                                .transactions()
                                .run(listener, (term, call) -> term.offsets().onMarker(marker, () -> call.done(true)));
                    },
                    listener::refused);
        }
        return stored;
    }

    @Override
    public Map<Integer, CompletableFuture<Optional<List<TransactionDescription>>>> list(
            String after, Predicate<TransactionDescription> wanted, int limit) {
        Map<Integer, CompletableFuture<Optional<List<TransactionDescription>>>> shards = new HashMap<>();
        for (GroupPartition partition : hosted) {
            int index = partition.id().index();
            var found = new CompletableFuture<Optional<List<TransactionDescription>>>();
            shards.put(index, found);
            GroupListener<List<TransactionDescription>> listener =
                    listener(ids -> found.complete(Optional.of(ids)), refusal -> found.complete(Optional.empty()));
            read(
                    count -> index,
                    listener,
                    (term, call) -> call.doneWhenCommitted(term.shard().list(after, wanted, limit)));
        }
        return shards;
    }

    @Override
    public void describe(TransactionalId id, GroupListener<TransactionDescription> listener) {
        read(id::coordinatorPartition, listener, (term, call) -> {
            TransactionDescription description = term.shard().describe(id);
            if (description != null) {
                call.doneWhenCommitted(description);
            } else {
                call.refused(
                        TransactionError.UNKNOWN_PRODUCER,
                        "Transactional id " + id + " was not initialized, or has expired.");
            }
        });
    }

    @Override
    public void abort(TransactionalId id, long number, GroupListener<Boolean> listener) {
        write(id::coordinatorPartition, listener, (term, call) -> term.shard().abort(id, number, call));
    }

    @Override
    public TransactionFigures figures() {
        long ids = 0;
        long open = 0;
        long ending = 0;
        long pendingOffsets = 0;
        long oldestStartMillis = Long.MAX_VALUE;
        for (GroupPartition partition : hosted) {
            ShardFigures shard = partition.transactions().figures();
            ids += shard.ids();
            open += shard.open();
            ending += shard.ending();
            pendingOffsets += partition.transactions().pendingOffsets();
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

    /** A request that may write rows, which brokers of an earlier feature level cannot read. */
    private <T> void write(
            IntUnaryOperator index, GroupListener<T> listener, BiConsumer<TransactionTerm, Call<T>> request) {
        if (isEnabled(listener)) {
            route.run(index, partition -> partition.transactions().run(listener, request), listener::refused);
        }
    }

    private <T> void writeOffsets(
            GroupId group,
            boolean byMember,
            Map<PartitionId, CommittedOffset> offsets,
            GroupListener<T> listener,
            BiConsumer<TransactionTerm, Call<T>> request) {
        if (isEnabled(listener)) {
            route.run(
                    group::coordinatorPartition,
                    partition -> new GroupAdmission(partition, group, listener)
                            .commit(
                                    byMember,
                                    offsets,
                                    () -> partition.transactions().run(listener, request)),
                    listener::refused);
        }
    }

    /** A request that writes nothing, so that only the lease shows that this broker is the coordinator. */
    private <T> void read(
            IntUnaryOperator index, GroupListener<T> listener, BiConsumer<TransactionTerm, Call<T>> request) {
        route.run(index, partition -> partition.transactions().runLeased(listener, request), listener::refused);
    }

    private boolean isEnabled(GroupListener<?> listener) {
        if (featureLevel.getAsInt() >= FeatureLevel.TRANSACTIONS) {
            return true;
        }
        listener.refused(invalid("Transactions need feature level " + FeatureLevel.TRANSACTIONS
                + ": upgrade all brokers, then run `thalweg cluster features --finalise " + FeatureLevel.TRANSACTIONS
                + "`."));
        return false;
    }

    private static GroupRefusal invalid(String message) {
        return new GroupRefusal.ByGroup(new GroupRejection(GroupRejection.Reason.INVALID_REQUEST, message));
    }

    private static <T> GroupListener<T> listener(Consumer<T> done, Consumer<GroupRefusal> refused) {
        return new GroupListener<>() {
            @Override
            public void done(T result) {
                done.accept(result);
            }

            @Override
            public void refused(GroupRefusal refusal) {
                refused.accept(refusal);
            }
        };
    }
}
