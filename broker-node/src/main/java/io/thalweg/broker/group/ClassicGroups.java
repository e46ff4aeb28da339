package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.TopicShape;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a {@link GroupShard}, which keeps the offsets of all groups, must know of the classic members beside it. */
public interface ClassicGroups {
    /** The groups that have or had classic members. */
    Set<GroupId> ids();

    /** How many classic members the group has. */
    int size(GroupId group);

    /** The topics that its classic members subscribe to; not known if they are no consumers. */
    Optional<Set<String>> subscribed(GroupId group);

    /** The {@link GroupShard#nextUid} in the row from which the group was restored, or 0. */
    int restoredUid(GroupId group);

    /** Null if it is not among {@link #ids}. */
    @Nullable
    ClassicDescription describe(GroupId group, Map<String, TopicShape> topicsByName);

    /** Forgets a group without members, and returns the rows that say so. */
    List<Row> forget(GroupId group);
}
