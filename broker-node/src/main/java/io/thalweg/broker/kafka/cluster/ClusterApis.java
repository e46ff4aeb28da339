package io.thalweg.broker.kafka.cluster;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.NewTopics;
import java.util.concurrent.CompletableFuture;
import thalweg.shaded.kafka.common.message.ApiVersionsRequestData;
import thalweg.shaded.kafka.common.message.ApiVersionsResponseData;
import thalweg.shaded.kafka.common.message.MetadataRequestData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;

/** The APIs of this package. */
public final class ClusterApis {

    private ClusterApis() {}

    public static void addTo(ApiTable table, KafkaParts parts, NewTopics newTopics) {
        table.add(
                ApiKeys.API_VERSIONS,
                0,
                4,
                ApiVersionsRequestData.class,
                (request, call) -> CompletableFuture.completedFuture(versions(table)));
        table.add(ApiKeys.METADATA, 0, 13, MetadataRequestData.class, new MetadataApi(parts, newTopics));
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
