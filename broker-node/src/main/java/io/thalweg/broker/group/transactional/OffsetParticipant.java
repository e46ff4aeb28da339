package io.thalweg.broker.group.transactional;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.PendingOffsets;
import io.thalweg.broker.group.PendingOffsets.Owner;
import io.thalweg.broker.group.classic.ClassicError;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.broker.transaction.coordinator.CoordinatorHost;
import io.thalweg.broker.transaction.coordinator.Reply;
import io.thalweg.broker.transaction.coordinator.TransactionLimits;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.metadata.model.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A coordinator partition as a participant of transactions, for one term. It follows the rules of a partition leader:
 * it writes offsets when their coordinator has accepted them, acknowledges them when they are replicated and the
 * coordinator has added it, and asks the coordinator about every transaction that stays open. Used by one thread.
 */
public final class OffsetParticipant {
    /** How often the coordinator of an open transaction is asked after it has added this partition. */
    static final long ASK_MILLIS = 10_000;

    /** How soon it is asked again otherwise. */
    static final long RETRY_MILLIS = 500;

    private final PartitionId self;
    private final ClassicShard groups;
    private final PendingOffsets pending;
    private final TransactionLimits limits;
    private final CoordinatorHost host;
    private final ProducerConnections connections;
    private final StableFetches fetches;
    /** When to ask next. A transaction without an entry was restored, and is due at once. */
    private final Map<Owner, Long> askAtMillis = new HashMap<>();

    /**
     * @param groups restored from the committed rows
     * @param firstConnection the lowest number that a connection has if it is accepted from this moment on
     */
    public OffsetParticipant(
            PartitionId self,
            ClassicShard groups,
            TransactionLimits limits,
            CoordinatorHost host,
            long firstConnection) {
        this.self = self;
        this.groups = groups;
        this.pending = groups.shard().pendingOffsets();
        this.limits = limits;
        this.host = host;
        this.connections = new ProducerConnections(firstConnection, limits.maxIds());
        this.fetches = new StableFetches(groups.shard(), host);
    }

    public void commit(OffsetsRequest request, Reply<OffsetsResult> reply) {
        var commit = new Commit(request, reply);
        if (commit.isAdmitted()) {
            TransactionRef ref = request.transaction();
            host.enlist(
                    new Enlistment(
                            request.write().kind(),
                            request.write().shard(),
                            self,
                            ref.producerId(),
                            ref.producerEpoch(),
                            ref.number(),
                            request.write().user()),
                    commit::onResponse);
        }
    }

    /** Applies a marker. It is always written, since only a write proves that the current leader has taken it. */
    public void onMarker(TransactionMarker marker, Runnable replicated) {
        askAtMillis.remove(new Owner(marker.producerId(), marker.number()));
        host.submit(new Decision(groups.shard().onMarker(marker).rows(), replicated));
        fetches.respondToStable();
    }

    /** Reads offsets as soon as none of the partitions has a pending offset, or after a short wait. */
    public void fetch(GroupId group, Set<PartitionId> partitions, Consumer<StableOffsets> response) {
        fetches.fetch(group, partitions, response);
    }

    /** Call once per second, and ten times while {@link #needsNextTick}. */
    public void onTick() {
        fetches.respondToStable();
        askAtMillis.keySet().retainAll(pending.owners());
        long now = host.steadyMillis();
        for (Owner owner : List.copyOf(pending.owners())) {
            if (askAtMillis.getOrDefault(owner, now) <= now) {
                ask(owner);
            }
        }
    }

    public boolean needsNextTick() {
        return fetches.isWaiting();
    }

    private void ask(Owner owner) {
        askAfter(owner, ASK_MILLIS);
        int shard = TransactionNumbers.shard(owner.number());
        var question = new Enlistment(Enlistment.Kind.OPEN, shard, self, owner.producerId(), 0, owner.number(), "");
        host.enlist(question, response -> {
            // The marker may have overtaken the response, which then says "abort" even about a commit.
            switch (response) {
                case EnlistResponse.Ended ended
                when pending.owners().contains(owner) ->
                    onMarker(new TransactionMarker(owner.producerId(), owner.number(), ended.committed()), () -> {});
                case EnlistResponse.Refused _ -> askAfter(owner, RETRY_MILLIS);
                case EnlistResponse.Accepted _, EnlistResponse.Added _, EnlistResponse.Ended _ -> {}
            }
        });
    }

    private void askAfter(Owner owner, long millis) {
        askAtMillis.put(owner, host.steadyMillis() + millis);
    }

    /** One request on its way. */
    private final class Commit {
        private final OffsetsRequest request;
        private final Reply<OffsetsResult> reply;
        /** The transaction under which the offsets were written. */
        private @Nullable Owner owner;

        private boolean replicated;
        private boolean added;
        private boolean responded;

        Commit(OffsetsRequest request, Reply<OffsetsResult> reply) {
            this.request = request;
            this.reply = reply;
        }

        /** Responds if the offsets cannot be written. It is checked before enlisting, and again before writing. */
        boolean isAdmitted() {
            long producerId = request.transaction().producerId();
            if (request.write().kind() == Enlistment.Kind.VERIFY
                    && !connections.hear(producerId, request.connection(), pending.mayHaveEnded(producerId))) {
                refuse(TransactionError.STALE_CONNECTION, "The request came on an earlier connection of its producer.");
            } else if (pending.weightWith(request.offsets().values()) > limits.maxParticipants()) {
                refuse(
                        TransactionError.LIMIT_REACHED,
                        "Coordinator partition " + self.index() + " would exceed its limit of "
                                + limits.maxParticipants()
                                + " offsets in open transactions; see `thalweg transaction list`.");
            } else {
                OffsetsResult stale = checkMember();
                if (stale != null) {
                    responded = true;
                    host.submit(new Decision(List.of(Row.proof()), () -> reply.done(stale)));
                }
            }
            return !responded;
        }

        private @Nullable OffsetsResult checkMember() {
            if (groups.shard().isShareGroup(request.group())) {
                return new OffsetsResult.Rejected(GroupRejection.shareGroup(request.group()));
            }
            Set<PartitionId> partitions = request.offsets().keySet();
            return switch (request.committer()) {
                case Committer.Native member -> {
                    GroupRejection rejection = groups.shard()
                            .checkCommit(request.group(), member.member(), member.memberEpoch(), partitions);
                    yield rejection == null ? null : new OffsetsResult.Rejected(rejection);
                }
                case Committer.Kafka member -> {
                    ClassicError error = groups.checkTransactionalCommit(
                            request.group(), member.identity(), member.generationOrEpoch(), partitions);
                    yield error == ClassicError.NONE ? null : new OffsetsResult.StaleMember(error);
                }
                case Committer.Anyone _ -> null;
            };
        }

        void onResponse(EnlistResponse response) {
            switch (response) {
                case EnlistResponse.Accepted accepted -> {
                    added = false;
                    write(accepted.number());
                }
                case EnlistResponse.Added confirmed -> {
                    added = true;
                    write(confirmed.number());
                    respondIfComplete();
                }
                case EnlistResponse.Refused refused -> {
                    if (owner != null) {
                        askAfter(owner, 0);
                    }
                    refuse(refused.error(), refused.message());
                }
                case EnlistResponse.Ended _ -> {}
            }
        }

        private void write(long number) {
            if (responded || owner != null || !isAdmitted()) {
                return;
            }
            var transaction = new Owner(request.transaction().producerId(), number);
            if (pending.hasEnded(transaction)) {
                refuse(TransactionError.COORDINATOR_UNAVAILABLE, "The transaction ended while its offsets arrived.");
                return;
            }
            owner = transaction;
            askAfter(transaction, ASK_MILLIS);
            GroupDecision decision = pending.add(transaction, request.group(), request.offsets());
            host.submit(new Decision(decision.rows(), () -> {
                replicated = true;
                respondIfComplete();
            }));
        }

        private void respondIfComplete() {
            if (replicated && added && !responded) {
                responded = true;
                reply.done(new OffsetsResult.Pending());
            }
        }

        private void refuse(TransactionError error, String message) {
            if (!responded) {
                responded = true;
                reply.refused(error, message);
            }
        }
    }
}
