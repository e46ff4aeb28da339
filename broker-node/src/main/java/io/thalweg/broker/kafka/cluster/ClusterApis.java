package io.thalweg.broker.kafka.cluster;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.KafkaTransactions;
import io.thalweg.broker.kafka.NewTopics;
import io.thalweg.metadata.image.ClusterImage;
import java.util.concurrent.CompletableFuture;
import thalweg.shaded.kafka.common.message.ApiVersionsRequestData;
import thalweg.shaded.kafka.common.message.ApiVersionsResponseData;
import thalweg.shaded.kafka.common.message.MetadataRequestData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;

/** The APIs of this package. */
public final class ClusterApis {

    private static final String TRANSACTION_FEATURE = "transaction.version";
    private static final short TRANSACTION_VERSION = 2;

    /** Clients of earlier versions reject a supported feature whose lowest level is 0. */
    private static final int FIRST_VERSION_WITH_LEVEL_ZERO = 4;

    private ClusterApis() {}

    public static void addTo(ApiTable table, KafkaParts parts, NewTopics newTopics) {
        table.add(
                ApiKeys.API_VERSIONS,
                0,
                4,
                ApiVersionsRequestData.class,
                (request, call) -> CompletableFuture.completedFuture(withFeatures(
                        versions(table), call.version(), parts.view().image())));
        table.add(ApiKeys.METADATA, 0, 13, MetadataRequestData.class, new MetadataApi(parts, newTopics));
    }

    /** Clients keep the features with the highest epoch. The feature level serves as that, because it only rises. */
    static ApiVersionsResponseData withFeatures(ApiVersionsResponseData response, int version, ClusterImage image) {
        if (!KafkaTransactions.areAvailable(image)) {
            return response;
        }
        if (version >= FIRST_VERSION_WITH_LEVEL_ZERO) {
            response.supportedFeatures()
                    .add(new ApiVersionsResponseData.SupportedFeatureKey()
                            .setName(TRANSACTION_FEATURE)
                            .setMaxVersion(TRANSACTION_VERSION));
        }
        response.finalizedFeatures()
                .add(new ApiVersionsResponseData.FinalizedFeatureKey()
                        .setName(TRANSACTION_FEATURE)
                        .setMinVersionLevel(TRANSACTION_VERSION)
                        .setMaxVersionLevel(TRANSACTION_VERSION));
        return response.setFinalizedFeaturesEpoch(image.counters().featureLevel());
    }

    private static ApiVersionsResponseData versions(ApiTable table) {
        ApiVersionsResponseData answer = new ApiVersionsResponseData();
        for (ApiTable.Api api : table.all()) {
            answer.apiKeys()
                    .add(new ApiVersionsResponseData.ApiVersion()
                            .setApiKey(api.key().id)
                            .setMinVersion(api.lowestVersion())
                            .setMaxVersion(api.highestVersion()));
        }
        return answer;
    }
}
