package io.thalweg.broker.runtime.group;

import io.thalweg.broker.group.Answered;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.HeartbeatAnswer;
import io.thalweg.broker.group.HeartbeatError;
import io.thalweg.broker.group.HeartbeatRequest;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.runtime.coordinator.DiskUse;
import io.thalweg.metadata.model.PartitionId;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * The requests of heartbeat members, used like {@link GroupAccess}. What the protocol's rules say is an answer; a
 * refusal means that this broker cannot answer for the group now.
 */
public final class HeartbeatRequests {
    private final CoordinatorRoute route;

    HeartbeatRequests(CoordinatorRoute route) {
        this.route = route;
    }

    public void heartbeat(HeartbeatRequest request, GroupListener<HeartbeatAnswer> listener) {
        Predicate<ClassicShard> addsMember = serving -> request.epoch() == HeartbeatRequest.JOIN
                && !serving.shard().hasMember(request.group(), request.member(), request.staticId());
        run(
                DiskUse.ofMembership(request.epoch() == HeartbeatRequest.JOIN),
                request.group(),
                (admission, task) -> admission.join(addsMember, task),
                (shard, now) -> shard.onMemberHeartbeat(request, now),
                listener);
    }

    /** Commits positions in partitions that the caller has looked up. */
    public void commit(
            GroupId group,
            MemberId member,
            long memberEpoch,
            Map<PartitionId, CommittedOffset> offsets,
            GroupListener<HeartbeatError> listener) {
        run(
                DiskUse.MEMBER_COMMIT,
                group,
                (admission, task) -> admission.commit(true, offsets, task),
                (shard, now) -> shard.onHeartbeatCommit(group, member, memberEpoch, offsets),
                listener);
    }

    private <T> void run(
            DiskUse use,
            GroupId group,
            BiConsumer<GroupAdmission, Runnable> check,
            BiFunction<GroupShard, Long, Answered<T>> call,
            GroupListener<T> listener) {
        route.toGroup(
                group,
                use,
                listener,
                (driver, reply) -> check.accept(driver.admission(group, reply), () -> {
                    Answered<T> answered = call.apply(driver.shard(), driver.now());
                    driver.respond(reply, answered.decision(), answered.answer());
                }));
    }
}
