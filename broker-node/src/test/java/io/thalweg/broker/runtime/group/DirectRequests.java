package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.ReadRights;
import io.thalweg.broker.runtime.coordinator.CoordinatorContext;
import io.thalweg.broker.runtime.coordinator.CoordinatorPartition;
import io.thalweg.broker.runtime.coordinator.DiskUse;
import io.thalweg.broker.runtime.group.memory.CoordinatorMemory;
import io.thalweg.broker.runtime.group.undo.SavePolicy;
import io.thalweg.broker.share.coordinator.ShardLimits;
import io.thalweg.metadata.image.ClusterImage;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Opens a coordinator partition whose mailbox runs tasks at once, and calls its group shard. */
final class DirectRequests {
    private DirectRequests() {}

    static CoordinatorPartition<Drivers> open(
            ScriptedPartition log, LongSupplier clockMillis, LongSupplier recoveryEpoch, Runnable removed) {
        CoordinatorMemory memory = CoordinatorMemory.unlimited();
        var transactions = new TransactionContext(id -> recoveryEpoch.getAsLong(), () -> true);
        var context = new CoordinatorContext<>(
                term -> new Drivers(
                        term,
                        ReadRights.ALL,
                        memory,
                        transactions,
                        ShardLimits.DEFAULT,
                        new OffsetRetention(() -> ClusterImage.empty(new UUID(1, 1))),
                        () -> SavePolicy.NONE,
                        FenceLeaders.NONE),
                memory::onRow,
                clockMillis,
                id -> removed.run());
        return new CoordinatorPartition<>(log.id, log.reader(), DirectRequests::runAtOnce, log, context);
    }

    static boolean runAtOnce(Runnable task) {
        task.run();
        return true;
    }

    static CoordinatorRoute route(CoordinatorPartition<Drivers> partition) {
        return (index, use, failed, handler) -> partition.request(use, failed, handler);
    }

    static void change(
            CoordinatorPartition<Drivers> partition,
            Function<GroupShard, GroupDecision> call,
            GroupListener<Boolean> listener) {
        run(partition, listener, (driver, reply) -> driver.respond(reply, call.apply(driver.shard()), true));
    }

    static <T> void ask(
            CoordinatorPartition<Drivers> partition, Function<GroupShard, T> question, GroupListener<T> listener) {
        run(partition, listener, (driver, reply) -> reply.respond(Decision.NONE, question.apply(driver.shard())));
    }

    static <T> void run(
            CoordinatorPartition<Drivers> partition,
            GroupListener<T> listener,
            BiConsumer<GroupDriver, ListenerReply<T>> handler) {
        route(partition).toGroup(new GroupId("any"), DiskUse.USES_RESERVE, listener, handler);
    }
}
