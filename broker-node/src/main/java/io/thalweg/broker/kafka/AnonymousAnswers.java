package io.thalweg.broker.kafka;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.FindCoordinatorRequestData;
import thalweg.shaded.kafka.common.message.InitProducerIdRequestData;
import thalweg.shaded.kafka.common.message.MetadataResponseData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.ApiMessage;
import thalweg.shaded.kafka.common.protocol.Errors;
import thalweg.shaded.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/**
 * Answers to a client without a valid credential in {@code enforce}. They are made from the request alone, and no
 * handler sees it. A closed connection would tell the client nothing, and it would try for ever. Thread-safe.
 */
public final class AnonymousAnswers {

    private final BrokerId self;
    private final Supplier<ClusterImage> image;

    public AnonymousAnswers(BrokerId self, Supplier<ClusterImage> image) {
        this.self = self;
        this.image = image;
    }

    /** Null if the request has no answer, or one that cannot carry an error. */
    @Nullable
    ApiMessage to(ApiMessage request, short version, Failure why, String listener) {
        Errors error = namesTransactionalId(request)
                ? Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
                : errorOf(ApiKeys.forId(request.apiKey()));
        try {
            ApiMessage answer = ErrorAnswers.of(request, version, error.exception(why.message()));
            return answer instanceof MetadataResponseData metadata ? withThisBroker(metadata, listener) : answer;
        } catch (RuntimeException e) {
            return null;
        }
    }

    /** Clients ignore metadata without a broker, and so its errors. They learn of the one that they have reached. */
    private MetadataResponseData withThisBroker(MetadataResponseData answer, String listener) {
        Endpoint endpoint = KafkaIds.endpoint(image.get().broker(self), listener);
        if (endpoint != null) {
            answer.setControllerId(self.value())
                    .brokers()
                    .add(new MetadataResponseData.MetadataResponseBroker()
                            .setNodeId(self.value())
                            .setHost(endpoint.host())
                            .setPort(endpoint.port()));
        }
        return answer.setErrorCode(Errors.NONE.code());
    }

    private static boolean namesTransactionalId(ApiMessage request) {
        return (request instanceof FindCoordinatorRequestData find
                        && find.keyType() == CoordinatorType.TRANSACTION.id())
                || (request instanceof InitProducerIdRequestData init && init.transactionalId() != null);
    }

    /** Clients know for each API only some errors as final. */
    private static Errors errorOf(ApiKeys api) {
        return switch (api) {
            case METADATA, PRODUCE, FETCH, LIST_OFFSETS, OFFSET_FOR_LEADER_EPOCH -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case DESCRIBE_PRODUCERS -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case CREATE_TOPICS, DELETE_TOPICS, CREATE_PARTITIONS, DELETE_RECORDS -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case DESCRIBE_CONFIGS, ALTER_CONFIGS, INCREMENTAL_ALTER_CONFIGS -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case FIND_COORDINATOR, JOIN_GROUP, SYNC_GROUP, HEARTBEAT, LEAVE_GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
            case OFFSET_COMMIT, OFFSET_FETCH, OFFSET_DELETE, DESCRIBE_GROUPS, DELETE_GROUPS ->
                Errors.GROUP_AUTHORIZATION_FAILED;
            case CONSUMER_GROUP_HEARTBEAT, CONSUMER_GROUP_DESCRIBE -> Errors.GROUP_AUTHORIZATION_FAILED;
            case SHARE_GROUP_HEARTBEAT, SHARE_GROUP_DESCRIBE, SHARE_FETCH, SHARE_ACKNOWLEDGE ->
                Errors.GROUP_AUTHORIZATION_FAILED;
            case DESCRIBE_SHARE_GROUP_OFFSETS, ALTER_SHARE_GROUP_OFFSETS, DELETE_SHARE_GROUP_OFFSETS ->
                Errors.GROUP_AUTHORIZATION_FAILED;
            case ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, END_TXN, TXN_OFFSET_COMMIT, DESCRIBE_TRANSACTIONS ->
                Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            default -> Errors.CLUSTER_AUTHORIZATION_FAILED;
        };
    }
}
