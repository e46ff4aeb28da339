package io.thalweg.client.internal.runtime.port;

import io.thalweg.client.api.BrokerAddress;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The calls of a transactional producer. A call that returns an identity returns that of the next transaction. */
public interface TransactionCalls {
    CompletableFuture<BrokerAddress> findCoordinator(BrokerAddress broker, String transactionalId);

    /**
     * @param timeoutMillis 0 for the cluster's default
     * @param previous the last identity of a producer that continues, and must not fence its successor
     */
    CompletableFuture<ProducerIdentity> init(
            BrokerAddress coordinator, TransactionOwner owner, int timeoutMillis, @Nullable ProducerIdentity previous);

    /** Goes to the coordinator of the group. */
    CompletableFuture<Void> addOffsets(
            BrokerAddress coordinator, ProducerIdentity transaction, String group, MemberOffsets offsets);

    /** @param offsets empty unless a member owns the transaction */
    CompletableFuture<ProducerIdentity> commit(
            BrokerAddress coordinator, TransactionOwner owner, ProducerIdentity transaction, MemberOffsets offsets);

    CompletableFuture<ProducerIdentity> abort(
            BrokerAddress coordinator, TransactionOwner owner, ProducerIdentity transaction);
}
