package io.thalweg.broker.kafka.admin;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.share.ShareGroupDirectory;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import thalweg.shaded.kafka.common.message.ListConfigResourcesRequestData;
import thalweg.shaded.kafka.common.message.ListConfigResourcesResponseData;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Lists the topics, brokers and groups that have settings. Version 0 lists only client metrics: none. */
final class ListConfigResourcesApi implements ApiTable.Handler<ListConfigResourcesRequestData> {

    private static final byte CLIENT_METRICS = 16;
    private static final Set<Byte> TYPES = Set.of(
            ConfigResource.TOPIC,
            ConfigResource.BROKER,
            ConfigResource.BROKER_LOGGER,
            CLIENT_METRICS,
            ConfigResource.GROUP);

    private final ImageView view;
    private final ShareGroupDirectory groups;

    ListConfigResourcesApi(ImageView view, ShareGroupDirectory groups) {
        this.view = view;
        this.groups = groups;
    }

    @Override
    public CompletableFuture<ListConfigResourcesResponseData> answer(
            ListConfigResourcesRequestData request, KafkaCall call) throws RejectedException {
        Caller caller = call.caller();
        caller.require(Right.cluster(Operation.DESCRIBE_CONFIGS));
        Set<Byte> types = wanted(request, call.version());
        ClusterImage image = view.image();
        var response = new ListConfigResourcesResponseData();
        if (types.contains(ConfigResource.TOPIC)) {
            Stream<String> names =
                    image.topics().stream().filter(topic -> !topic.hidden()).map(Topic::name);
            add(response, ConfigResource.TOPIC, names.filter(caller.visible(ResourceType.TOPIC)));
        }
        for (byte type : List.of(ConfigResource.BROKER, ConfigResource.BROKER_LOGGER)) {
            if (types.contains(type)) {
                add(
                        response,
                        type,
                        image.brokers().stream()
                                .filter(Broker::active)
                                .map(broker -> broker.id().toString()));
            }
        }
        if (!types.contains(ConfigResource.GROUP)) {
            return CompletableFuture.completedFuture(response);
        }
        return groups.configured()
                .thenApply(names -> add(
                        response,
                        ConfigResource.GROUP,
                        Stream.concat(names.stream(), image.groupSettings().keySet().stream())
                                .distinct()
                                .filter(caller.visible(ResourceType.GROUP))));
    }

    private static Set<Byte> wanted(ListConfigResourcesRequestData request, short version) {
        if (version == 0) {
            return Set.of(CLIENT_METRICS);
        }
        if (!TYPES.containsAll(request.resourceTypes())) {
            throw Errors.UNSUPPORTED_VERSION.exception("The request names an unknown resource type.");
        }
        return request.resourceTypes().isEmpty() ? TYPES : Set.copyOf(request.resourceTypes());
    }

    private static ListConfigResourcesResponseData add(
            ListConfigResourcesResponseData response, byte type, Stream<String> names) {
        names.forEach(name -> response.configResources()
                .add(new ListConfigResourcesResponseData.ConfigResource()
                        .setResourceType(type)
                        .setResourceName(name)));
        return response;
    }
}
