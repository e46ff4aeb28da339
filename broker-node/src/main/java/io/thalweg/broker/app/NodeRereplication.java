package io.thalweg.broker.app;

import io.thalweg.broker.config.RepairSettings;
import io.thalweg.broker.membership.ProcessClock;
import io.thalweg.broker.rpc.admin.MetadataChanges;
import io.thalweg.broker.rpc.admin.ReplicaRebuilder;
import io.thalweg.proto.v1.DescribeStatisticsRequest;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Runs the {@link ReplicaRebuilder} on its own thread, unless {@code rereplication.after} is {@code never}. */
final class NodeRereplication {

    private static final long POLL_MILLIS = 500;

    private NodeRereplication() {}

    static void start(
            RepairSettings settings,
            ClientServices.Sources sources,
            NodeStatistics statistics,
            NodeState state,
            NodeThreads threads,
            ProcessClock clock) {
        Duration after = settings.rereplicationAfter();
        if (after == null) {
            return;
        }
        NodeMembership membership = sources.membership();
        var rebuilder = new ReplicaRebuilder(
                new MetadataChanges(membership.proposer(), sources.view(), UUID::randomUUID),
                membership.channels(),
                broker -> statistics.reports().apply(broker).statistics(DescribeStatisticsRequest.getDefaultInstance()),
                after.toMillis(),
                settings.rereplicationBytesPerSecond());
        Runnable poll = () -> rebuilder.poll(
                state.isServing()
                        && sources.metadataLeader().getAsInt()
                                == membership.self().value(),
                TimeUnit.NANOSECONDS.toMillis(clock.nanos().getAsLong()));
        threads.timer("rereplication").scheduleWithFixedDelay(poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
}
