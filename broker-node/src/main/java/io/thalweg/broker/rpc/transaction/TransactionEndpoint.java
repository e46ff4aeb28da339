package io.thalweg.broker.rpc.transaction;

import io.grpc.stub.StreamObserver;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.transactional.Committer;
import io.thalweg.broker.group.transactional.OffsetsRequest;
import io.thalweg.broker.group.transactional.OffsetsResult;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.admin.OperatorLog;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.group.CoordinatorCalls;
import io.thalweg.broker.rpc.group.CoordinatorTopic;
import io.thalweg.broker.rpc.group.ExistingPartitions;
import io.thalweg.broker.rpc.group.GroupMessages;
import io.thalweg.broker.rpc.group.GroupRights;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.runtime.group.GroupRefusal;
import io.thalweg.broker.runtime.group.TransactionAccess;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.broker.transaction.coordinator.Connections;
import io.thalweg.broker.transaction.coordinator.EndRequest;
import io.thalweg.broker.transaction.coordinator.InitRequest;
import io.thalweg.broker.transaction.coordinator.TransactionDescription;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.AbortTransactionRequest;
import io.thalweg.proto.v1.AbortTransactionResponse;
import io.thalweg.proto.v1.AddOffsetsRequest;
import io.thalweg.proto.v1.AddOffsetsResponse;
import io.thalweg.proto.v1.CommitOffsetsRequest;
import io.thalweg.proto.v1.DescribeTransactionRequest;
import io.thalweg.proto.v1.DescribeTransactionResponse;
import io.thalweg.proto.v1.EndTransactionRequest;
import io.thalweg.proto.v1.EndTransactionResponse;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.FindCoordinatorResponse;
import io.thalweg.proto.v1.FindTransactionCoordinatorRequest;
import io.thalweg.proto.v1.InitTransactionsRequest;
import io.thalweg.proto.v1.InitTransactionsResponse;
import io.thalweg.proto.v1.ListTransactionsRequest;
import io.thalweg.proto.v1.ListTransactionsResponse;
import io.thalweg.proto.v1.TransactionServiceGrpc;
import java.util.concurrent.CompletableFuture;

/** The transaction service of one listener. Thread-safe. */
public final class TransactionEndpoint extends TransactionServiceGrpc.TransactionServiceImplBase {
    private static final int DEFAULT_TIMEOUT_MILLIS = 60_000;

    private final OperatorLog log = new OperatorLog();
    private final ImageView view;
    private final TransactionAccess transactions;
    private final BrokerId self;
    private final CoordinatorTopic topic;
    private final CoordinatorCalls calls;
    private final CoordinatorCalls groupCalls;
    private final ExistingPartitions existing;

    /** @param listener the name of the listener whose addresses the responses contain */
    public TransactionEndpoint(
            ImageView view, TransactionAccess transactions, BrokerId self, CoordinatorTopic topic, String listener) {
        this.view = view;
        this.transactions = transactions;
        this.self = self;
        this.topic = topic;
        LeaderHints hints = new LeaderHints(view, listener);
        this.calls = new CoordinatorCalls(topic, hints, "transactional id");
        this.groupCalls = new CoordinatorCalls(topic, hints, "group");
        this.existing = new ExistingPartitions(view, topic.images());
    }

    @Override
    public void findTransactionCoordinator(
            FindTransactionCoordinatorRequest request, StreamObserver<FindCoordinatorResponse> client) {
        respond(client, caller -> {
            TransactionalId id = new TransactionRights(caller).find(request.getTransactionalId());
            return calls.find(id::coordinatorPartition);
        });
    }

    @Override
    public void initTransactions(InitTransactionsRequest request, StreamObserver<InitTransactionsResponse> client) {
        respond(client, caller -> {
            var init = new InitRequest(
                    new TransactionRights(caller).own(request.getOwner()),
                    request.getTimeoutMillis() == 0
                            ? Math.min(DEFAULT_TIMEOUT_MILLIS, transactions.maxTimeoutMillis())
                            : request.getTimeoutMillis(),
                    request.hasPrevious() ? TransactionMessages.ref("previous", request.getPrevious()) : null,
                    caller.actor().user(),
                    Connections.NONE);
            return topic.whenThere()
                    .thenCompose(exists -> calls.<TransactionRef>call(outcome ->
                            transactions.init(init, outcome.attributed(caller::record, caller::recordRejected))))
                    .thenApply(next -> InitTransactionsResponse.newBuilder()
                            .setNext(TransactionMessages.ref(next))
                            .build());
        });
    }

    /** The request names no transactional id. Instead, the coordinator accepts only the user who initialized it. */
    @Override
    public void addOffsets(AddOffsetsRequest request, StreamObserver<AddOffsetsResponse> client) {
        respond(client, caller -> {
            CommitOffsetsRequest commit = request.getOffsets();
            GroupRights rights = new GroupRights(caller);
            GroupId group = rights.group(Operation.READ, commit.getGroup());
            TransactionRef transaction = TransactionMessages.ref("transaction", request.getTransaction());
            boolean byMember = !commit.getMemberId().isEmpty();
            var pending = new OffsetsRequest(
                    group,
                    byMember
                            ? new Committer.Native(GroupMessages.member(commit.getMemberId()), commit.getMemberEpoch())
                            : new Committer.Anyone(),
                    GroupMessages.offsets(commit.getOffsetsList()),
                    transaction,
                    new TransactionalWrite(
                            Enlistment.Kind.ADD,
                            TransactionNumbers.shard(transaction.number()),
                            caller.actor().user()),
                    Connections.NONE);
            return rights.commit(byMember, pending.offsets().keySet(), existing)
                    .thenCompose(allowed -> groupCalls.<OffsetsResult>call(outcome -> transactions.commitOffsets(
                            pending, outcome.attributed(caller::record, caller::recordRejected))))
                    .thenCompose(this::added);
        });
    }

    private CompletableFuture<AddOffsetsResponse> added(OffsetsResult result) {
        Failure failure = switch (result) {
            case OffsetsResult.Pending _ -> null;
            case OffsetsResult.Rejected rejected -> groupCalls.failure(new GroupRefusal.ByGroup(rejected.rejection()));
            case OffsetsResult.StaleMember _ ->
                Failure.of(ErrorReason.ERROR_REASON_UNKNOWN_MEMBER, "The member is not part of the group.");
        };
        if (failure == null) {
            return CompletableFuture.completedFuture(AddOffsetsResponse.getDefaultInstance());
        }
        return CompletableFuture.failedFuture(new RejectedException(failure));
    }

    @Override
    public void endTransaction(EndTransactionRequest request, StreamObserver<EndTransactionResponse> client) {
        respond(client, caller -> {
            var end = new EndRequest(
                    new TransactionRights(caller).own(request.getOwner()),
                    TransactionMessages.ref("transaction", request.getTransaction()),
                    request.getCommit(),
                    EndRequest.Protocol.NATIVE,
                    caller.actor().user(),
                    Connections.NONE);
            CompletableFuture<TransactionRef> ended = request.getOffsetsCount() == 0
                    ? calls.call(outcome -> transactions.end(end, outcome))
                    : endWithOffsets(caller, end, request);
            return ended.thenApply(next -> EndTransactionResponse.newBuilder()
                    .setNext(TransactionMessages.ref(next))
                    .build());
        });
    }

    private CompletableFuture<TransactionRef> endWithOffsets(
            Caller caller, EndRequest end, EndTransactionRequest request) throws RejectedException {
        if (end.id().member() == null || !end.commit()) {
            throw new RejectedException(
                    Failure.invalid("Only the commit of a group member can have offsets; otherwise use AddOffsets."));
        }
        var offsets = GroupMessages.offsets(request.getOffsetsList());
        return new GroupRights(caller)
                .commit(true, offsets.keySet(), existing)
                .thenCompose(allowed -> groupCalls.<TransactionRef>call(
                        outcome -> transactions.end(end, request.getMemberEpoch(), offsets, outcome)));
    }

    @Override
    public void listTransactions(ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> client) {
        respond(client, caller -> {
            Topic coordinators = view.image().topic(GroupCoordinators.TOPIC);
            return TransactionListing.list(
                    transactions,
                    request,
                    new TransactionRights(caller).visible(),
                    coordinators == null ? 0 : coordinators.partitions().size());
        });
    }

    @Override
    public void describeTransaction(
            DescribeTransactionRequest request, StreamObserver<DescribeTransactionResponse> client) {
        respond(client, caller -> {
            TransactionalId id = new TransactionRights(caller).describe(request.getTransactionalId());
            return calls.<TransactionDescription>call(outcome -> transactions.describe(id, outcome))
                    .thenApply(found -> DescribeTransactionResponse.newBuilder()
                            .setTransaction(TransactionMessages.summary(found))
                            .setCoordinator(self.value())
                            .addAllPartitions(GroupMessages.topicPartitions(
                                    found.partitions().stream()
                                            .filter(partition -> caller.sees(partition.topic()))
                                            .toList(),
                                    view.image()))
                            .build());
        });
    }

    @Override
    public void abortTransaction(AbortTransactionRequest request, StreamObserver<AbortTransactionResponse> client) {
        respond(client, caller -> {
            TransactionalId id = new TransactionRights(caller).abort(request.getTransactionalId());
            if (request.getNumber() < 0) {
                throw new RejectedException(Failure.invalid("number must not be negative."));
            }
            CompletableFuture<Boolean> ended =
                    calls.call(outcome -> transactions.abort(id, request.getNumber(), outcome));
            return log.tell(ended, aborted -> aborted ? "Transaction of " + id + " aborted" : null)
                    .thenApply(aborted -> AbortTransactionResponse.newBuilder()
                            .setAborted(aborted)
                            .build());
        });
    }

    private interface Request<T> {
        CompletableFuture<T> run(Caller caller) throws RejectedException;
    }

    private <T> void respond(StreamObserver<T> client, Request<T> request) {
        CompletableFuture<T> outcome;
        try {
            outcome = request.run(Caller.current());
        } catch (RejectedException e) {
            outcome = CompletableFuture.failedFuture(e);
        }
        Replies.send(outcome, client);
    }
}
