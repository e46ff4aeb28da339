package io.thalweg.broker.runtime.group;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.StateBudget.Addition;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.runtime.coordinator.Term;
import io.thalweg.broker.runtime.group.memory.CoordinatorMemory;
import io.thalweg.broker.runtime.group.memory.StateKind;
import io.thalweg.broker.runtime.group.memory.StatePool;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.metadata.model.PartitionId;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks one request against the {@link CoordinatorMemory} before the shard decides it, on the partition's loop. A
 * request that adds no state is always admitted. The bytes of an admitted request stay reserved until its rows are
 * committed, so that a slow follower does not let requests overrun the budget.
 */
record GroupAdmission(
        Term term, ClassicShard serving, CoordinatorMemory memory, GroupId group, ListenerReply<?> reply) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupAdmission.class);

    /** Commit metadata may vary by this much without counting as growth. */
    private static final int FREE_METADATA_CHARS = 256;

    /** @param addsMember false if the request resumes or replaces a member */
    void join(Predicate<ClassicShard> addsMember, Runnable request) {
        if (!addsMember.test(serving) || serving.shard().isShareGroup(group)) {
            request.run();
            return;
        }
        boolean exists = serving.shard().usesName(group);
        Addition addition = exists ? Addition.NEW_MEMBER : Addition.NEW_GROUP;
        if ((exists || admits(StateKind.GROUPS, addition, CoordinatorMemory.GROUP_BYTES))
                && admits(StateKind.MEMBERS, addition, CoordinatorMemory.MEMBER_BYTES)) {
            if (!exists) {
                reply.listener().admitted(ClientEvent.GROUPS);
            }
            reply.listener().admitted(ClientEvent.MEMBERS);
            runReserved(StateKind.MEMBERS, CoordinatorMemory.MEMBER_BYTES, request);
        }
    }

    /** @param byMember whether the committer claims to be a member; such a commit never creates the group */
    void commit(boolean byMember, Map<PartitionId, CommittedOffset> offsets, Runnable request) {
        store(byMember ? null : Addition.NEW_GROUP, offsets, request);
    }

    void reset(Map<PartitionId, CommittedOffset> offsets, Runnable request) {
        store(Addition.RESTORED_GROUP, offsets, request);
    }

    private void store(@Nullable Addition creation, Map<PartitionId, CommittedOffset> offsets, Runnable request) {
        if (serving.shard().isShareGroup(group)) {
            request.run();
            return;
        }
        boolean exists = serving.shard().usesName(group);
        Addition addition = exists ? Addition.GROWTH : creation;
        long bytes = addedBytes(serving.shard(), offsets);
        if (addition == null || bytes == 0) {
            request.run();
        } else if (admits(StateKind.GROUPS, addition, bytes)) {
            if (!exists) {
                reply.listener().admitted(ClientEvent.GROUPS);
            }
            runReserved(StateKind.GROUPS, bytes + (exists ? 0 : CoordinatorMemory.GROUP_BYTES), request);
        }
    }

    private long addedBytes(GroupShard shard, Map<PartitionId, CommittedOffset> offsets) {
        long bytes = 0;
        for (Map.Entry<PartitionId, CommittedOffset> next : offsets.entrySet()) {
            CommittedOffset former = shard.offset(group, next.getKey());
            int chars = next.getValue().metadata().length();
            if (former == null || chars > former.metadata().length() + FREE_METADATA_CHARS) {
                bytes += StateKind.GROUPS.positionBytes + 2L * chars;
            }
        }
        return bytes;
    }

    private boolean admits(StateKind kind, Addition addition, long bytes) {
        Optional<String> refusal = memory.pool(kind).refusal(group, addition, bytes);
        refusal.ifPresent(message -> {
            reply.listener().rejected(kind == StateKind.GROUPS ? ClientEvent.GROUPS : ClientEvent.MEMBERS);
            // Most of Kafka's responses have only an error code.
            if (memory.pool(kind).claimWarning(term.nowMillis())) {
                LOG.warn("{}", message);
            }
            reply.fail(new GroupRefusal.ByGroup(
                    new GroupRejection(GroupRejection.Reason.OVERLOADED, message, Map.of("group", group.value()))));
        });
        return refusal.isEmpty();
    }

    private void runReserved(StateKind kind, long bytes, Runnable request) {
        request.run();
        StatePool pool = memory.pool(kind);
        pool.add(group.value(), bytes);
        term.afterPending(() -> pool.add(group.value(), -bytes));
    }
}
