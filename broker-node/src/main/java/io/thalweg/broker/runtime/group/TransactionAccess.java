package io.thalweg.broker.runtime.group;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.transactional.OffsetsRequest;
import io.thalweg.broker.group.transactional.OffsetsResult;
import io.thalweg.broker.group.transactional.StableOffsets;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.coordinator.AddPartitionsRequest;
import io.thalweg.broker.transaction.coordinator.EndRequest;
import io.thalweg.broker.transaction.coordinator.InitRequest;
import io.thalweg.broker.transaction.coordinator.TransactionDescription;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.metadata.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The transactions that this broker coordinates, used like {@link GroupAccess}. The caller checks ACLs, and creates the
 * coordinator topic. A listener receives one of these refusals:
 *
 * <ul>
 *   <li>{@link GroupRefusal.ByTransaction}: the rules of transactions refuse the request;
 *   <li>{@link GroupRefusal.ByGroup}: the owning member is unknown or may not commit the offsets;
 *   <li>{@link GroupRefusal.NotCoordinator}: the request was not started;
 *   <li>{@link GroupRefusal.ByPartition}: the request may be repeated. If its outcome is unknown, the refusal is not
 *       definite.
 * </ul>
 */
public interface TransactionAccess {
    /**
     * Returns the number for a connection that the Kafka port has just accepted. Requests on that connection carry it.
     * After the error STALE_CONNECTION, the port closes the connection without a response.
     */
    long nextConnection();

    /** The longest timeout that {@link #init} accepts. */
    int maxTimeoutMillis();

    /**
     * Fences earlier producers of the id and aborts its open transaction. The listener receives the first transaction
     * when all earlier ones have their markers, or CONCURRENT after 5 seconds. A new id gets epoch 0. A member's id
     * requires that the member is in its group.
     */
    void init(InitRequest request, GroupListener<TransactionRef> listener);

    /**
     * Adds all partitions or none. The listener receives {@code true} when the addition is replicated and the markers
     * of the producer's earlier transactions have reached these partitions, or CONCURRENT after 5 seconds.
     */
    void addPartitions(AddPartitionsRequest request, GroupListener<Boolean> listener);

    /**
     * Commits or aborts. The listener receives the producer's next transaction when the outcome is replicated; markers
     * follow. After an abort by the coordinator, a commit and a version 1 abort fail with ABORTED, and any other abort
     * succeeds.
     */
    void end(EndRequest request, GroupListener<TransactionRef> listener);

    /**
     * As the other, for the commit of a member's id, with offsets of its group that are stored in the same write. If
     * the member may not commit them, nothing changes. A repetition succeeds without storing the offsets again.
     */
    void end(
            EndRequest request,
            long memberEpoch,
            Map<PartitionId, CommittedOffset> offsets,
            GroupListener<TransactionRef> listener);

    /** Adds offsets to a transaction, at the coordinator of their group. */
    void commitOffsets(OffsetsRequest request, GroupListener<OffsetsResult> listener);

    /** As {@link GroupAccess#offsets}, but waits up to 500 ms while one of the partitions has a pending offset. */
    void stableOffsets(GroupId group, Set<PartitionId> partitions, GroupListener<StableOffsets> listener);

    /**
     * Serves {@code TransactionCoordinators.enlist} for a coordinator partition on this broker, with the same contract.
     * Every problem of the partition becomes COORDINATOR_UNAVAILABLE.
     */
    void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses);

    /**
     * Serves {@code TransactionParticipants.writeMarker} for the partition of the coordinator topic with this index.
     *
     * @return never fails; true if the marker is replicated, false if the caller must try again
     */
    CompletableFuture<Boolean> writeMarker(int shard, TransactionMarker marker);

    /**
     * Lists ids by the index of their coordinator partition; empty for a partition that does not serve here.
     *
     * @param after only ids that sort after this text, by {@link String#compareTo}; empty for all
     * @param wanted called on partition loops
     * @param limit the maximum for each partition; its ids are sorted
     */
    Map<Integer, CompletableFuture<Optional<List<TransactionDescription>>>> list(
            String after, Predicate<TransactionDescription> wanted, int limit);

    /** Fails with UNKNOWN_PRODUCER if the id is unknown. */
    void describe(TransactionalId id, GroupListener<TransactionDescription> listener);

    /**
     * Aborts the open transaction of an id, as its timeout would. The listener receives false if no such transaction is
     * open, and UNKNOWN_PRODUCER if the id is unknown.
     *
     * @param number the transaction to abort, or 0 for any
     */
    void abort(TransactionalId id, long number, GroupListener<Boolean> listener);

    /** Returns at once, without using a partition loop. */
    TransactionFigures figures();
}
