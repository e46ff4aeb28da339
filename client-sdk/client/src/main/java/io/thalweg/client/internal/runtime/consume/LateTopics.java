package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.internal.routing.ClusterView;
import java.util.HashSet;
import java.util.Set;

/**
 * The subscribed topics that were missing at some time after the subscription. All their records are newer than the
 * subscription, so {@code LATEST} must skip none. The coordinator applies the same rule, but only once the member has
 * joined. Belongs to the client's loop.
 */
final class LateTopics {
    private final Set<String> late = new HashSet<>();
    private Set<String> subscribed = Set.of();

    void expect(Set<String> topics, ClusterView view) {
        subscribed = topics;
        late.retainAll(topics);
        observe(view);
    }

    void observe(ClusterView view) {
        subscribed.stream().filter(view::isMissing).forEach(late::add);
    }

    boolean contains(String topic) {
        return late.contains(topic);
    }
}
