package io.thalweg.broker.runtime.group;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.classic.ClassicAnswer;
import io.thalweg.broker.group.classic.ClassicDecision;
import io.thalweg.broker.group.classic.ClassicError;
import io.thalweg.broker.group.classic.ClassicIdentity;
import io.thalweg.broker.group.classic.ClassicJoin;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.group.classic.ClassicSync;
import io.thalweg.broker.group.classic.Ticket;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Takes the requests of classic members to the loops of their groups. Thread-safe. */
final class ClassicRequests implements ClassicAccess {
    /** Runs a task for a group on its partition's loop, or says why not. */
    interface Route {
        void run(GroupId group, Consumer<GroupPartition> task, Consumer<GroupRefusal> refused);
    }

    /** One request, as the shard takes it. */
    interface Call {
        ClassicDecision on(ClassicShard shard, Ticket ticket, long nowMillis);
    }

    private final Route route;
    private final Route commits;
    private final Supplier<ClusterImage> image;

    /** @param commits the route of offset commits */
    ClassicRequests(Route route, Route commits, Supplier<ClusterImage> image) {
        this.commits = commits;
        this.route = route;
        this.image = image;
    }

    /** All rows of classic groups follow from a join. A broker that cannot read them could not coordinate any more. */
    @Override
    public void join(ClassicJoin join, GroupListener<ClassicAnswer> listener) {
        if (image.get().counters().featureLevel() < FeatureLevel.KAFKA_RECORDS) {
            listener.done(new ClassicAnswer.Plain(ClassicError.COORDINATOR_NOT_AVAILABLE));
        } else {
            Call call = (shard, ticket, now) -> shard.onJoin(join, ticket, now);
            route.run(
                    join.group(),
                    partition -> new GroupAdmission(partition, join.group(), listener)
                            .join(shard -> shard.isFirstJoin(join), () -> partition.classic(call, listener)),
                    listener::refused);
        }
    }

    @Override
    public void sync(ClassicSync sync, GroupListener<ClassicAnswer> listener) {
        run(sync.group(), (shard, ticket, now) -> shard.onSync(sync, ticket, now), listener);
    }

    @Override
    public void heartbeat(
            GroupId group, ClassicIdentity identity, int generation, GroupListener<ClassicAnswer> listener) {
        run(group, (shard, ticket, now) -> shard.onHeartbeat(group, identity, generation, ticket, now), listener);
    }

    @Override
    public void leave(GroupId group, List<ClassicIdentity> leaving, GroupListener<ClassicAnswer> listener) {
        run(group, (shard, ticket, now) -> shard.onLeave(group, leaving, ticket, now), listener);
    }

    @Override
    public void commit(
            GroupId group,
            ClassicIdentity identity,
            int generation,
            Map<PartitionId, CommittedOffset> offsets,
            GroupListener<ClassicError> listener) {
        Call call = (shard, ticket, now) -> shard.onCommit(group, identity, generation, offsets, ticket, now);
        commits.run(
                group,
                partition -> new GroupAdmission(partition, group, listener)
                        .commit(
                                generation >= 0,
                                offsets,
                                () -> partition.classic(call, listener.mapping(ClassicAnswer::error))),
                listener::refused);
    }

    private void run(GroupId group, Call call, GroupListener<ClassicAnswer> listener) {
        route.run(group, partition -> partition.classic(call, listener), listener::refused);
    }
}
