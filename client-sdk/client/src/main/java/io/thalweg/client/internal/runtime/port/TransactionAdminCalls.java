package io.thalweg.client.internal.runtime.port;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.admin.transaction.BlockingTransaction;
import io.thalweg.client.api.admin.transaction.TransactionDescription;
import io.thalweg.client.api.admin.transaction.TransactionQuery;
import io.thalweg.client.api.admin.transaction.TransactionSummary;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The calls that inspect and abort transactions. Each makes one attempt. */
public interface TransactionAdminCalls {
    /**
     * One page of the ids that a broker coordinates.
     *
     * @param more whether more ids follow the last one
     * @param shards the coordinator partitions that the page covers
     * @param shardCount the number of coordinator partitions in the cluster
     */
    record Page(List<TransactionSummary> transactions, boolean more, List<Integer> shards, int shardCount) {}

    /** @param after only ids that sort after this one */
    CompletableFuture<Page> list(BrokerAddress broker, TransactionQuery query, String after);

    CompletableFuture<TransactionDescription> describe(BrokerAddress coordinator, String transactionalId);

    CompletableFuture<Boolean> abort(BrokerAddress coordinator, String transactionalId, long number);

    CompletableFuture<Map<Integer, BlockingTransaction>> blocking(BrokerAddress broker, String topic);
}
