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
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.PartitionId;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Takes the requests of heartbeat members to the loops of their groups. Thread-safe. */
final class HeartbeatRequests implements HeartbeatAccess {
    private final ClassicRequests.Route route;
    private final ClassicRequests.Route commits;
    private final Supplier<ClusterImage> image;

    /** @param commits the route of offset commits */
    HeartbeatRequests(ClassicRequests.Route route, ClassicRequests.Route commits, Supplier<ClusterImage> image) {
        this.commits = commits;
        this.route = route;
        this.image = image;
    }

    /** A broker of the first feature level cannot restore a member that subscribes by names and by pattern at once. */
    @Override
    public void heartbeat(HeartbeatRequest request, GroupListener<HeartbeatAnswer> listener) {
        int level = image.get().counters().featureLevel();
        if (level < FeatureLevel.KAFKA_RECORDS) {
            listener.done(HeartbeatAnswer.refused(
                    HeartbeatError.COORDINATOR_NOT_AVAILABLE,
                    "the cluster's feature level is below " + FeatureLevel.KAFKA_RECORDS));
        } else {
            Predicate<ClassicShard> addsMember = serving -> request.epoch() == HeartbeatRequest.JOIN
                    && !serving.shard().hasMember(request.group(), request.member(), request.staticId());
            run(
                    route,
                    request.group(),
                    (admission, task) -> admission.join(addsMember, task),
                    (shard, now) -> shard.onMemberHeartbeat(request, level >= FeatureLevel.KAFKA_GROUP_ROWS, now),
                    listener);
        }
    }

    @Override
    public void commit(
            GroupId group,
            MemberId member,
            long memberEpoch,
            Map<PartitionId, CommittedOffset> offsets,
            GroupListener<HeartbeatError> listener) {
        run(
                commits,
                group,
                (admission, task) -> admission.commit(true, offsets, task),
                (shard, now) -> shard.onHeartbeatCommit(group, member, memberEpoch, offsets),
                listener);
    }

    private static <T> void run(
            ClassicRequests.Route via,
            GroupId group,
            BiConsumer<GroupAdmission, Runnable> check,
            BiFunction<GroupShard, Long, Answered<T>> call,
            GroupListener<T> listener) {
        var answer = new AtomicReference<T>();
        via.run(
                group,
                partition -> check.accept(
                        new GroupAdmission(partition, group, listener),
                        () -> partition.change(
                                shard -> {
                                    Answered<T> answered = call.apply(shard, partition.now());
                                    answer.set(answered.answer());
                                    return answered.decision();
                                },
                                shard -> Objects.requireNonNull(answer.get()),
                                listener)),
                listener::refused);
    }
}
