package io.thalweg.broker.group.classic;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.ClassicGroups;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.OpaqueBytes;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The classic groups of one shard by name. Rows may be restored in any order. */
final class ClassicTable implements ClassicGroups, ClassicRows.Reader {
    private final Map<GroupId, ClassicGroup> groups = new TreeMap<>();
    /** The group, or an empty one that counts only once it is {@link #keep kept}. */
    ClassicGroup get(GroupId id) {
        ClassicGroup group = groups.get(id);
        return group != null ? group : new ClassicGroup(id);
    }

    ClassicGroup keep(ClassicGroup group) {
        groups.put(group.id(), group);
        return group;
    }

    Collection<ClassicGroup> all() {
        return Collections.unmodifiableCollection(groups.values());
    }

    /** How much more the shard can hold, with that group kept. */
    long roomBytes(ClassicGroup with) {
        long room = ClassicLimits.MAX_SHARD_BYTES - (groups.containsKey(with.id()) ? 0 : with.bytes());
        for (ClassicGroup group : groups.values()) {
            room -= group.bytes();
        }
        return room;
    }

    /** Forgets other groups without members until so much is free. Their offsets stay; only a protocol type is lost. */
    void makeRoom(ClassicGroup with, long wantedBytes, ClassicDecision.Builder decision) {
        long missing = wantedBytes - roomBytes(with);
        if (missing > 0) {
            groups.values().stream()
                    .filter(group -> group.members().size() == 0 && !group.equals(with))
                    .limit((Math.min(missing, ClassicLimits.MAX_MEMBER_BYTES) - 1) / ClassicLimits.GROUP_BYTES + 1)
                    .toList()
                    .forEach(group -> forget(group.id()).forEach(decision::row));
        }
    }

    @Override
    public Set<GroupId> ids() {
        return Collections.unmodifiableSet(groups.keySet());
    }

    @Override
    public int size(GroupId id) {
        ClassicGroup group = groups.get(id);
        return group == null ? 0 : group.members().size();
    }

    @Override
    public Optional<Set<String>> subscribed(GroupId id) {
        return get(id).subscribed();
    }

    @Override
    public int restoredUid(GroupId id) {
        return get(id).restoredUid();
    }

    @Override
    public @Nullable ClassicDescription describe(GroupId id, Map<String, TopicShape> topicsByName) {
        ClassicGroup group = groups.get(id);
        return group == null ? null : group.describe(topicsByName);
    }

    @Override
    public List<Row> forget(GroupId id) {
        return groups.remove(id) == null ? List.of() : List.of(ClassicRows.group(id, null));
    }

    @Override
    public void group(GroupId group, ClassicRows.Head head) {
        keep(get(group)).restore(head);
    }

    @Override
    public void member(GroupId group, String member, MemberProfile profile) {
        keep(get(group)).members().add(member, profile, 0).markStored();
    }

    @Override
    public void assignment(GroupId group, String member, OpaqueBytes assignment) {
        keep(get(group)).members().putAssignment(member, assignment);
    }
}
