package io.thalweg.broker.rpc.transaction;

import io.thalweg.broker.runtime.group.TransactionAccess;
import io.thalweg.broker.transaction.coordinator.TransactionDescription;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.proto.v1.ListTransactionsRequest;
import io.thalweg.proto.v1.ListTransactionsResponse;
import io.thalweg.proto.v1.TransactionState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Merges the ids of this broker's coordinator partitions into one page. */
final class TransactionListing {
    /** With ids of the maximum length, a page stays well below gRPC's default message limit. */
    static final int PAGE_SIZE = 1_000;

    private TransactionListing() {}

    static CompletableFuture<ListTransactionsResponse> list(
            TransactionAccess transactions,
            ListTransactionsRequest request,
            Predicate<TransactionalId> visible,
            int shardCount) {
        Set<TransactionState> states = Set.copyOf(request.getStatesList());
        Set<Long> producers = new HashSet<>(request.getProducerIdsList());
        var shards = transactions.list(
                request.getAfter(),
                found -> (states.isEmpty() || states.contains(TransactionMessages.state(found)))
                        && (producers.isEmpty()
                                || producers.contains(found.current().producerId()))
                        && visible.test(found.id()),
                PAGE_SIZE + 1);
        return CompletableFuture.allOf(shards.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> page(shards, shardCount));
    }

    static ListTransactionsResponse page(
            Map<Integer, CompletableFuture<Optional<List<TransactionDescription>>>> shards, int shardCount) {
        var page = ListTransactionsResponse.newBuilder().setShardCount(shardCount);
        List<TransactionDescription> found = new ArrayList<>();
        shards.forEach((index, shard) -> shard.join().ifPresent(listed -> {
            page.addShards(index);
            found.addAll(listed);
        }));
        found.sort(Comparator.comparing(TransactionDescription::id));
        found.stream().limit(PAGE_SIZE).map(TransactionMessages::summary).forEach(page::addTransactions);
        return page.setMore(found.size() > PAGE_SIZE).build();
    }
}
