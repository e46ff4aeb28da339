package io.thalweg.client.internal.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.internal.routing.ClusterUpdate;
import io.thalweg.client.internal.routing.ClusterView;
import io.thalweg.client.internal.routing.TopicRoute;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class AwaitedTopicsTest {
    @Test
    void shouldTellOfEachMissingTopicOnceUntilItExists() {
        TopicRoute orders = new TopicRoute("orders", new UUID(1, 1), 1_000, false, false, List.of());
        ClusterView missing = ClusterView.EMPTY.with(new ClusterUpdate(
                "c", 1, Map.of(), List.of(), Set.of("orders", "other"), Set.of(), Set.of(), Set.of(), false));
        ClusterView there = missing.with(
                new ClusterUpdate("c", 2, Map.of(), List.of(orders), Set.of(), Set.of(), Set.of(), Set.of(), false));
        ClusterView gone = there.with(
                new ClusterUpdate("c", 3, Map.of(), List.of(), Set.of("orders"), Set.of(), Set.of(), Set.of(), false));
        AwaitedTopics topics = new AwaitedTopics(Set.of("orders", "unknown yet"));

        assertThat(topics.newlyMissing(ClusterView.EMPTY)).isEmpty();
        assertThat(topics.newlyMissing(missing)).containsExactly("orders");
        assertThat(topics.newlyMissing(missing)).isEmpty();
        assertThat(topics.newlyMissing(there)).isEmpty();
        assertThat(topics.newlyMissing(gone)).containsExactly("orders");
    }
}
