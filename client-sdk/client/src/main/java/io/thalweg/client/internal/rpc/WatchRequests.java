package io.thalweg.client.internal.rpc;

import io.thalweg.proto.v1.MetadataRequest;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * Builds the requests of one metadata stream. A broker ends a stream that names too many topics, and a client watches
 * every topic that it has ever used. Beyond the broker's limits, the stream therefore requests all topics instead of
 * further names. Not thread-safe.
 */
final class WatchRequests {
    private static final int MAX_NAMES = 10_000;
    private static final int MAX_CHARACTERS = 1 << 20;

    private final Set<String> names = new HashSet<>();
    private int characters;

    MetadataRequest next(Collection<String> topics, long atLeastIndex) {
        MetadataRequest.Builder request = MetadataRequest.newBuilder().setAtLeastIndex(atLeastIndex);
        for (String topic : topics) {
            if (names.size() < MAX_NAMES && topic.length() <= MAX_CHARACTERS - characters && names.add(topic)) {
                characters += topic.length();
            }
            if (names.contains(topic)) {
                request.addTopics(topic);
            } else {
                request.setAllTopics(true).setIncludeInternal(true);
            }
        }
        return request.build();
    }
}
