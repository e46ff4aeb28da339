package io.thalweg.broker.net;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.KeyServiceGrpc;
import io.thalweg.proto.v1.MetadataServiceGrpc;
import io.thalweg.proto.v1.PeerKeyServiceGrpc;
import io.thalweg.proto.v1.PeerQueueServiceGrpc;
import io.thalweg.proto.v1.PeerShareServiceGrpc;
import io.thalweg.proto.v1.PeerTransactionServiceGrpc;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import io.thalweg.proto.v1.QueueServiceGrpc;
import io.thalweg.proto.v1.ReplicationServiceGrpc;
import io.thalweg.proto.v1.TransactionServiceGrpc;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Which thread handles a call. The streams of the data path only check what came and put it into a mailbox or a queue,
 * so they run where it was read: handing each message to another thread first costs more than handling it. (The
 * executor's thread that opens a stream may handle what comes while it does so.) All other calls run on the executor of
 * the port. Thread-safe.
 */
final class CallThreads implements ServerCallExecutorSupplier {

    /** Full names of the methods whose calls never block. They may come as direct streams, too. */
    static final Set<String> ON_EVENT_LOOP = Set.of(
            ProduceServiceGrpc.getProduceStreamMethod().getFullMethodName(),
            FetchServiceGrpc.getFetchStreamMethod().getFullMethodName(),
            PeerTransactionServiceGrpc.getExchangeTransactionsMethod().getFullMethodName(),
            PeerShareServiceGrpc.getExchangeSharesMethod().getFullMethodName(),
            PeerQueueServiceGrpc.getExchangeQueuesMethod().getFullMethodName(),
            PeerKeyServiceGrpc.getExchangeKeysMethod().getFullMethodName(),
            ReplicationServiceGrpc.getSyncMethod().getFullMethodName());

    /** The frequent unary calls of clients. They never block either, and may come on a call stream. */
    static final Set<String> ON_CALL_STREAM = Set.of(
            KeyServiceGrpc.getLatestMethod().getFullMethodName(),
            KeyServiceGrpc.getHistoryMethod().getFullMethodName(),
            KeyServiceGrpc.getAppendMethod().getFullMethodName(),
            QueueServiceGrpc.getReceiveMethod().getFullMethodName(),
            QueueServiceGrpc.getAcknowledgeMethod().getFullMethodName(),
            TransactionServiceGrpc.getAddOffsetsMethod().getFullMethodName(),
            TransactionServiceGrpc.getEndTransactionMethod().getFullMethodName(),
            GroupServiceGrpc.getCommitOffsetsMethod().getFullMethodName());

    /** A session only posts to the thread of the metadata leader. */
    private static final String SESSION = MetadataServiceGrpc.getSessionMethod().getFullMethodName();

    @Override
    public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        String method = call.getMethodDescriptor().getFullMethodName();
        return ON_EVENT_LOOP.contains(method) || method.equals(SESSION) ? Runnable::run : null;
    }
}
