package io.thalweg.cli.console;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.transaction.TransactionQuery;
import io.thalweg.client.api.admin.transaction.TransactionState;
import io.thalweg.client.api.admin.transaction.TransactionSummary;
import io.thalweg.proto.v1.AbortTransactionRequest;
import io.thalweg.proto.v1.AbortTransactionResponse;
import io.thalweg.proto.v1.ListTransactionsRequest;
import io.thalweg.proto.v1.ListTransactionsResponse;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The console's calls about transactions. */
final class TransactionWork {
    private static final int MAX_LISTED = 1_000;
    private static final String STATE_PREFIX = "TRANSACTION_STATE_";

    private TransactionWork() {}

    /** Lists the ids of all brokers, oldest transaction first. Idle ids are too many, unless a producer is named. */
    static ListTransactionsResponse list(ThalwegClient client, ListTransactionsRequest request) {
        Set<TransactionState> states = request.getStatesList().stream()
                .map(state -> TransactionState.valueOf(state.name().replace(STATE_PREFIX, "")))
                .collect(Collectors.toSet());
        if (request.getProducerIdsCount() == 0
                && (states.isEmpty() || !TransactionQuery.unfinished().states().containsAll(states))) {
            throw new IllegalArgumentException("the console lists only unfinished transactions or named producers");
        }
        List<TransactionSummary> found = client.admin()
                .listTransactions(new TransactionQuery(states, Set.copyOf(request.getProducerIdsList())))
                .join();
        return ListTransactionsResponse.newBuilder()
                .addAllTransactions(found.stream()
                        .sorted(Comparator.comparing(each -> Objects.requireNonNullElse(each.startTime(), Instant.MAX)))
                        .limit(MAX_LISTED)
                        .map(TransactionWork::row)
                        .toList())
                .setMore(found.size() > MAX_LISTED)
                .build();
    }

    private static io.thalweg.proto.v1.TransactionSummary row(TransactionSummary transaction) {
        Instant start = transaction.startTime();
        var row = io.thalweg.proto.v1.TransactionSummary.newBuilder()
                .setTransactionalId(transaction.transactionalId())
                .setTimeoutMillis((int) transaction.timeout().toMillis())
                .setStartTimeMillis(start == null ? 0 : start.toEpochMilli())
                .setUser(transaction.user())
                .setPartitionCount(transaction.partitionCount());
        if (transaction.state() != TransactionState.UNKNOWN) {
            row.setState(io.thalweg.proto.v1.TransactionState.valueOf(
                    STATE_PREFIX + transaction.state().name()));
        }
        row.getCurrentBuilder()
                .setProducerId(transaction.producerId())
                .setProducerEpoch(transaction.producerEpoch())
                .setNumber(transaction.number());
        return row.build();
    }

    static AbortTransactionResponse abort(ThalwegClient client, AbortTransactionRequest request) {
        return AbortTransactionResponse.newBuilder()
                .setAborted(client.admin()
                        .abortTransaction(request.getTransactionalId(), request.getNumber())
                        .join())
                .build();
    }
}
