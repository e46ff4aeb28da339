package io.thalweg.broker.kafka.cluster;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.ClientSoftware;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.KafkaRelease;
import io.thalweg.broker.kafka.NewTopics;
import io.thalweg.broker.kafka.produce.GrowthNotices;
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
    private static final String SHARE_FEATURE = "share.version";

    private static final short DISABLED = 0;

    /** Version 1 has {@code group.protocol=consumer}. */
    private static final short GROUP_VERSION = 1;

    /** Version 2 has dead letters. */
    private static final short SHARE_VERSION = 2;

    /** Clients of earlier versions reject a supported feature whose lowest level is 0. */
    private static final int FIRST_VERSION_WITH_LEVEL_ZERO = 4;

    private ClusterApis() {}

    public static void addTo(ApiTable table, KafkaParts parts, NewTopics newTopics, GrowthNotices notices) {
        table.add(ApiKeys.API_VERSIONS, 0, 4, ApiVersionsRequestData.class, (request, call) -> {
            ClientSoftware.of(call.connection()).onNamed(request.clientSoftwareName());
            return CompletableFuture.completedFuture(
                    withFeatures(versions(table), call.version(), parts.view().image()));
        });
        table.add(ApiKeys.METADATA, 0, 13, MetadataRequestData.class, new MetadataApi(parts, newTopics, notices));
    }

    /** Clients keep the features with the highest epoch. The feature level serves as that, because it only rises. */
    static ApiVersionsResponseData withFeatures(ApiVersionsResponseData response, int version, ClusterImage image) {
        int level = image.counters().featureLevel();
        if (level == 0) {
            // This broker has no metadata yet.
            return response;
        }
        short release = KafkaRelease.METADATA_VERSION;
        addFeature(response, version, "metadata.version", release, release);
        addFeature(response, version, "group.version", DISABLED, GROUP_VERSION);
        addFeature(response, version, TRANSACTION_FEATURE, DISABLED, TRANSACTION_VERSION);
        addFeature(response, version, SHARE_FEATURE, DISABLED, SHARE_VERSION);
        return response.setFinalizedFeaturesEpoch(level);
    }

    private static void addFeature(
            ApiVersionsResponseData response, int version, String name, short minLevel, short level) {
        if (minLevel > DISABLED || version >= FIRST_VERSION_WITH_LEVEL_ZERO) {
            response.supportedFeatures()
                    .add(new ApiVersionsResponseData.SupportedFeatureKey()
                            .setName(name)
                            .setMinVersion(minLevel)
                            .setMaxVersion(level));
        }
        response.finalizedFeatures()
                .add(new ApiVersionsResponseData.FinalizedFeatureKey()
                        .setName(name)
                        .setMinVersionLevel(level)
                        .setMaxVersionLevel(level));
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
