package io.thalweg.broker.kafka.produce;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.rpc.produce.ProducerIds;
import java.util.concurrent.CompletableFuture;
import thalweg.shaded.kafka.common.message.InitProducerIdRequestData;
import thalweg.shaded.kafka.common.message.InitProducerIdResponseData;
import thalweg.shaded.kafka.common.message.ProduceRequestData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.Errors;

/** The APIs of producers. */
public final class ProduceApis {

    private ProduceApis() {}

    public static void addTo(ApiTable table, KafkaParts parts) {
        ProduceApi produce = new ProduceApi(parts);
        // Versions below 3 are refused, but librdkafka stops compressing unless it finds version 0 in the list.
        table.add(ApiKeys.PRODUCE, 0, 11, ProduceRequestData.class, produce::answer);
        table.stream(
                ApiKeys.PRODUCE,
                KafkaIntake.FIRST_VERSION,
                (call, bytes) -> new StreamedProduce(produce, parts, call, bytes));
        ProducerIds ids = parts.data().producerIds();
        table.add(
                ApiKeys.INIT_PRODUCER_ID,
                0,
                5,
                InitProducerIdRequestData.class,
                (request, call) -> initProducerId(request, ids));
    }

    /** As in Kafka, a producer without transactions always gets a new id, and raises its epoch by itself. */
    private static CompletableFuture<InitProducerIdResponseData> initProducerId(
            InitProducerIdRequestData request, ProducerIds ids) {
        if (request.transactionalId() != null && !request.transactionalId().isEmpty()) {
            return CompletableFuture.completedFuture(noId(Errors.UNSUPPORTED_VERSION));
        }
        return ids.next()
                .handle((id, problem) -> problem == null
                        ? new InitProducerIdResponseData().setProducerId(id).setProducerEpoch((short) 0)
                        : noId(Errors.COORDINATOR_LOAD_IN_PROGRESS));
    }

    private static InitProducerIdResponseData noId(Errors error) {
        return new InitProducerIdResponseData()
                .setErrorCode(error.code())
                .setProducerId(-1)
                .setProducerEpoch((short) -1);
    }
}
