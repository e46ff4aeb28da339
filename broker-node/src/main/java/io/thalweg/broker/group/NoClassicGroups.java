package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.TopicShape;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** For a shard that stands alone. */
final class NoClassicGroups implements ClassicGroups {
    @Override
    public Set<GroupId> ids() {
        return Set.of();
    }

    @Override
    public int size(GroupId group) {
        return 0;
    }

    @Override
    public Optional<Set<String>> subscribed(GroupId group) {
        return Optional.of(Set.of());
    }

    @Override
    public @Nullable ClassicDescription describe(GroupId group, Map<String, TopicShape> topicsByName) {
        return null;
    }

    @Override
    public List<Row> forget(GroupId group) {
        return List.of();
    }

    @Override
    public int restoredUid(GroupId group) {
        return 0;
    }
}
