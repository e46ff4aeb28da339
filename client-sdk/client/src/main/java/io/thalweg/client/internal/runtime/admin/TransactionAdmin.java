package io.thalweg.client.internal.runtime.admin;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.transaction.BlockingTransaction;
import io.thalweg.client.api.admin.transaction.TransactionDescription;
import io.thalweg.client.api.admin.transaction.TransactionQuery;
import io.thalweg.client.api.admin.transaction.TransactionSummary;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.CoordinatorRoute;
import io.thalweg.client.internal.runtime.port.TransactionAdminCalls;
import io.thalweg.client.internal.runtime.port.TransactionAdminCalls.Page;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The part of the admin service that deals with transactions. */
record TransactionAdmin(ClientCore core) {
    /** Asks every broker, because each knows only the ids that it coordinates. */
    CompletableFuture<List<TransactionSummary>> list(TransactionQuery query) {
        Objects.requireNonNull(query, "the query must not be null");
        return core.onAny(any -> core.network().admin().liveBrokers(any, 0).thenCompose(brokers -> {
            List<CompletableFuture<List<Page>>> asked = new ArrayList<>();
            for (BrokerAddress broker : brokers.values()) {
                core.network().connectNow(broker);
                asked.add(pages(
                        after -> core.watch().unlessFenced(broker, calls().list(broker, query, after)),
                        "",
                        new ArrayList<>()));
            }
            return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                    .thenApply(all ->
                            merged(asked.stream().map(CompletableFuture::join).toList()));
        }));
    }

    static CompletableFuture<List<Page>> pages(
            Function<String, CompletableFuture<Page>> ask, String after, List<Page> earlier) {
        return ask.apply(after).thenCompose(page -> {
            earlier.add(page);
            List<TransactionSummary> listed = page.transactions();
            return page.more() && !listed.isEmpty()
                    ? pages(ask, listed.get(listed.size() - 1).transactionalId(), earlier)
                    : CompletableFuture.completedFuture(earlier);
        });
    }

    /**
     * @param brokers the pages of each broker
     * @throws ThalwegException unless every coordinator partition is on all pages of some broker; the call is retried
     */
    static List<TransactionSummary> merged(List<List<Page>> brokers) {
        Map<String, TransactionSummary> byId = new TreeMap<>();
        Set<Integer> covered = new HashSet<>();
        int shardCount = 0;
        for (List<Page> pages : brokers) {
            Set<Integer> shards = new HashSet<>(pages.get(0).shards());
            for (Page page : pages) {
                shards.retainAll(page.shards());
                shardCount = Math.max(shardCount, page.shardCount());
                page.transactions().forEach(listed -> byId.put(listed.transactionalId(), listed));
            }
            covered.addAll(shards);
        }
        if (covered.size() < shardCount) {
            throw ThalwegException.of(
                    ErrorReason.NOT_COORDINATOR,
                    "only " + covered.size() + " of " + shardCount
                            + " partitions of __coordinator have a leader that lists their transactions");
        }
        return List.copyOf(byId.values());
    }

    CompletableFuture<TransactionDescription> describe(String id) {
        Objects.requireNonNull(id, "the transactional id must not be null");
        return core.call(CoordinatorRoute.ofTransactionalId(core, id), broker -> calls().describe(broker, id));
    }

    CompletableFuture<Boolean> abort(String id, long number) {
        Objects.requireNonNull(id, "the transactional id must not be null");
        if (number < 0) {
            throw new IllegalArgumentException("the transaction number must not be negative, but is " + number);
        }
        return core.change(CoordinatorRoute.ofTransactionalId(core, id), broker -> calls().abort(broker, id, number));
    }

    CompletableFuture<Map<Integer, BlockingTransaction>> blocking(String topic) {
        Objects.requireNonNull(topic, "the name of a topic must not be null");
        return core.onAny(broker -> calls().blocking(broker, topic));
    }

    private TransactionAdminCalls calls() {
        return core.network().admin().transactions();
    }
}
