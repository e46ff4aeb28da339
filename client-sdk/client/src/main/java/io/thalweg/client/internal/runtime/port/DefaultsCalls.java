package io.thalweg.client.internal.runtime.port;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.admin.ClusterDefaults;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.admin.TopicSplit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The calls for the defaults of topics. Each is one attempt. */
public interface DefaultsCalls {
    CompletableFuture<ClusterDefaults> describe(BrokerAddress broker);

    CompletableFuture<TopicDescription.WithDefaults> describeTopic(BrokerAddress broker, String name);

    CompletableFuture<List<TopicSplit>> listSplits(BrokerAddress broker, String name);

    /** Returns the metadata index of the change. */
    CompletableFuture<Long> copySplits(BrokerAddress broker, String name, int partitions, List<TopicSplit> splits);

    CompletableFuture<AdminCalls.Indexed<List<String>>> alter(
            BrokerAddress broker, Map<String, String> set, Set<String> unset, boolean dryRun);
}
