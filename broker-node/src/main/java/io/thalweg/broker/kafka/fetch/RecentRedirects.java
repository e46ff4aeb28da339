package io.thalweg.broker.kafka.fetch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.metadata.model.PartitionId;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * The partitions for which a connection was recently sent to a follower. If the client asks again, it could not use
 * that follower, and the leader serves it. Another redirect would keep it in a loop without records. Thread-safe.
 */
final class RecentRedirects {
    private final Executor later;

    @GuardedBy("this")
    private Set<PartitionId> partitions = new HashSet<>();

    /** @param later runs a task when redirects may be repeated */
    RecentRedirects(Executor later) {
        this.later = later;
    }

    /** Records a redirect; returns false if the partition had one recently. */
    synchronized boolean tryAdd(PartitionId partition) {
        if (partitions.isEmpty()) {
            later.execute(this::clear);
        }
        return partitions.add(partition);
    }

    private synchronized void clear() {
        partitions = new HashSet<>();
    }
}
