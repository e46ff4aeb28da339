package io.thalweg.broker.kafka.transaction;

import io.thalweg.broker.group.TopicPattern;
import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.group.GroupCalls;
import io.thalweg.broker.rpc.transaction.TransactionRights;
import io.thalweg.broker.transaction.coordinator.TransactionDescription;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.ListTransactionsRequestData;
import thalweg.shaded.kafka.common.message.ListTransactionsResponseData;
import thalweg.shaded.kafka.common.message.ListTransactionsResponseData.TransactionState;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Lists the transactional ids that this broker coordinates; clients ask every broker. Thread-safe. */
final class ListTransactions implements ApiTable.Handler<ListTransactionsRequestData> {
    private final KafkaParts parts;

    ListTransactions(KafkaParts parts) {
        this.parts = parts;
    }

    @Override
    public CompletableFuture<ListTransactionsResponseData> answer(ListTransactionsRequestData request, KafkaCall call) {
        Predicate<TransactionalId> shown =
                new TransactionRights(call.caller()).visible().and(matching(request.transactionalIdPattern()));
        var shards = parts.groups()
                .transactions()
                .list("", filter(request, parts.wallMillis().getAsLong()), Integer.MAX_VALUE);
        // Patterns and ACLs are too slow for the partition loops, which complete these futures.
        return CompletableFuture.allOf(shards.values().toArray(CompletableFuture<?>[]::new))
                .thenApplyAsync(all -> response(request, shards, shown), parts.handlers());
    }

    private ListTransactionsResponseData response(
            ListTransactionsRequestData request,
            Map<Integer, CompletableFuture<Optional<List<TransactionDescription>>>> shards,
            Predicate<TransactionalId> shown) {
        Map<Integer, List<TransactionDescription>> served = new HashMap<>();
        shards.forEach((index, shard) -> shard.join().ifPresent(ids -> served.put(index, ids)));
        if (!GroupCalls.includesAllLed(
                served.keySet(), parts.self(), parts.view().image())) {
            return new ListTransactionsResponseData().setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
        }
        return new ListTransactionsResponseData()
                .setUnknownStateFilters(request.stateFilters().stream()
                        .filter(name -> !StateNames.isKnown(name))
                        .distinct()
                        .toList())
                .setTransactionStates(served.values().stream()
                        .flatMap(List::stream)
                        .filter(found -> shown.test(found.id()))
                        .map(found -> new TransactionState()
                                .setTransactionalId(found.id().value())
                                .setProducerId(found.current().producerId())
                                .setTransactionState(StateNames.of(found.state())))
                        .toList());
    }

    /** The duration filter selects the transactions that have been open for longer. */
    static Predicate<TransactionDescription> filter(ListTransactionsRequestData request, long nowMillis) {
        Set<String> states = new HashSet<>(request.stateFilters());
        Set<Long> producers = new HashSet<>(request.producerIdFilters());
        long duration = request.durationFilter();
        return found -> (states.isEmpty() || states.contains(StateNames.of(found.state())))
                && (producers.isEmpty() || producers.contains(found.current().producerId()))
                && (duration < 0 || (found.startTimeMillis() > 0 && nowMillis - found.startTimeMillis() > duration));
    }

    private static Predicate<TransactionalId> matching(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return id -> true;
        }
        try {
            Predicate<String> pattern = TopicPattern.matcher(text);
            return id -> pattern.test(id.value());
        } catch (IllegalArgumentException e) {
            throw Errors.INVALID_REGULAR_EXPRESSION.exception(e.getMessage());
        }
    }
}
