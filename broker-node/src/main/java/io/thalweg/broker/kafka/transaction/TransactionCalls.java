package io.thalweg.broker.kafka.transaction;

import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaTransactions;
import io.thalweg.broker.kafka.classic.CoordinatorErrors;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.TransactionFailures;
import io.thalweg.broker.runtime.group.GroupListener;
import io.thalweg.broker.runtime.group.GroupRefusal;
import io.thalweg.broker.runtime.group.TransactionAccess;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.broker.transaction.TransactionError;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Sends requests to this broker's coordinators, and turns their refusals into Kafka's exceptions. Thread-safe. */
final class TransactionCalls {
    /** The first version of each API that has the error PRODUCER_FENCED. */
    private static final Map<ApiKeys, Integer> FIRST_VERSIONS_WITH_FENCED = Map.of(
            ApiKeys.INIT_PRODUCER_ID, 4,
            ApiKeys.ADD_PARTITIONS_TO_TXN, 2,
            ApiKeys.ADD_OFFSETS_TO_TXN, 2,
            ApiKeys.END_TXN, 2);

    private final TransactionAccess coordinators;
    private final RequestListener listener;

    TransactionCalls(TransactionAccess coordinators, RequestListener listener) {
        this.coordinators = coordinators;
        this.listener = listener;
    }

    <T> CompletableFuture<T> ask(ApiKeys api, KafkaCall call, BiConsumer<TransactionAccess, GroupListener<T>> request) {
        var future = new CompletableFuture<T>();
        request.accept(coordinators, new GroupListener<>() {
            @Override
            public void admitted(ClientEvent event) {
                call.caller().record(event);
            }

            @Override
            public void rejected(ClientEvent event) {
                call.caller().recordRejected(event);
            }

            @Override
            public void done(T result) {
                future.complete(result);
            }

            @Override
            public void refused(GroupRefusal refusal) {
                if (!(refusal instanceof GroupRefusal.ByTransaction rule)) {
                    future.completeExceptionally(CoordinatorErrors.of(refusal).exception());
                    return;
                }
                listener.onError(
                        TransactionFailures.of(rule.error(), rule.message()).reason());
                if (rule.error() == TransactionError.STALE_CONNECTION) {
                    // A client that is still there sends the request again on a new connection.
                    call.omitAnswer();
                    call.closeAfterAnswer();
                }
                future.completeExceptionally(
                        error(rule.error(), api, call.version()).exception(rule.message()));
            }
        });
        return future;
    }

    static Errors error(TransactionError cause, ApiKeys api, int version) {
        Errors error = KafkaTransactions.error(cause);
        if (error == Errors.INVALID_PRODUCER_EPOCH
                && version >= FIRST_VERSIONS_WITH_FENCED.getOrDefault(api, Integer.MAX_VALUE)) {
            return Errors.PRODUCER_FENCED;
        }
        if (error == Errors.CONCURRENT_TRANSACTIONS && api == ApiKeys.TXN_OFFSET_COMMIT) {
            // Older Java clients treat CONCURRENT_TRANSACTIONS from a group's coordinator as fatal.
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        return error == Errors.INVALID_PRODUCER_ID_MAPPING && api == ApiKeys.DESCRIBE_TRANSACTIONS
                ? Errors.TRANSACTIONAL_ID_NOT_FOUND
                : error;
    }
}
