package io.thalweg.broker.kafka.transaction;

import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaTransactions;
import io.thalweg.broker.rpc.produce.ProducerIds;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.broker.transaction.coordinator.EndRequest;
import io.thalweg.broker.transaction.coordinator.InitRequest;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import java.util.concurrent.CompletableFuture;
import thalweg.shaded.kafka.common.message.EndTxnRequestData;
import thalweg.shaded.kafka.common.message.EndTxnResponseData;
import thalweg.shaded.kafka.common.message.InitProducerIdRequestData;
import thalweg.shaded.kafka.common.message.InitProducerIdResponseData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Handles InitProducerId and EndTxn, the requests that give a producer its id and epoch. Thread-safe. */
final class ProducerRequests {
    private static final int FIRST_END_THAT_RAISES_EPOCH = 5;

    private final ProducerIds ids;
    private final TransactionCalls calls;

    ProducerRequests(ProducerIds ids, TransactionCalls calls) {
        this.ids = ids;
        this.calls = calls;
    }

    CompletableFuture<InitProducerIdResponseData> init(InitProducerIdRequestData request, KafkaCall call) {
        String name = request.transactionalId();
        if (name == null || name.isEmpty()) {
            call.caller().record(ClientEvent.PRODUCER_IDS);
            return initIdempotent();
        }
        TransactionalId id = KafkaTransactions.writable(name, call.caller());
        boolean isNew = request.producerId() < 0;
        if (isNew != (request.producerEpoch() < 0)) {
            throw Errors.INVALID_REQUEST.exception("A producer id and its epoch must be sent together.");
        }
        var init = new InitRequest(
                id,
                request.transactionTimeoutMs(),
                isNew ? null : new TransactionRef(request.producerId(), request.producerEpoch()),
                call.caller().actor().user(),
                call.connection().number());
        return calls.<TransactionRef>ask(ApiKeys.INIT_PRODUCER_ID, call, (access, result) -> access.init(init, result))
                .thenApply(next -> initialized(next.producerId(), next.producerEpoch()));
    }

    /** As in Kafka, a producer without transactions always gets a new id, and raises its epoch by itself. */
    private CompletableFuture<InitProducerIdResponseData> initIdempotent() {
        return ids.next()
                .handle((id, problem) -> problem == null
                        ? initialized(id, 0)
                        : initialized(-1, -1).setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code()));
    }

    private static InitProducerIdResponseData initialized(long producerId, int epoch) {
        return new InitProducerIdResponseData().setProducerId(producerId).setProducerEpoch((short) epoch);
    }

    CompletableFuture<EndTxnResponseData> end(EndTxnRequestData request, KafkaCall call) {
        var end = new EndRequest(
                KafkaTransactions.writable(request.transactionalId(), call.caller()),
                new TransactionRef(request.producerId(), request.producerEpoch()),
                request.committed(),
                call.version() >= FIRST_END_THAT_RAISES_EPOCH
                        ? EndRequest.Protocol.KAFKA_V2
                        : EndRequest.Protocol.KAFKA_V1,
                call.caller().actor().user(),
                call.connection().number());
        return calls.<TransactionRef>ask(ApiKeys.END_TXN, call, (access, result) -> access.end(end, result))
                .thenApply(next -> new EndTxnResponseData()
                        .setProducerId(next.producerId())
                        .setProducerEpoch((short) next.producerEpoch()));
    }
}
