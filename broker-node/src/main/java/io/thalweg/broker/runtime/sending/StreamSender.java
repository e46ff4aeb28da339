package io.thalweg.broker.runtime.sending;

import io.thalweg.broker.replication.sending.SendScheduler;
import io.thalweg.broker.replication.sending.SlotGrant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends on one stream, for many threads. Credit is set aside from a partition's grant until it is finished. */
final class StreamSender {
    private final SendScheduler scheduler;
    private final long laneBytes;
    // Guarded by this.
    private final Map<Integer, Wanted> wanted = new HashMap<>();
    private long granted;

    /** A partition that may send now. */
    record Granted(SendingPartition partition, SendGrant grant) {}

    private record Wanted(SendingPartition partition, SendRequest request) {}

    StreamSender(long laneBytes, int maxGrantBytes) {
        this.laneBytes = laneBytes;
        this.scheduler = new SendScheduler(laneBytes, maxGrantBytes);
    }

    synchronized void request(SendingPartition partition, SendRequest request, boolean behind) {
        wanted.put(partition.slot(), new Wanted(partition, request));
        if (behind) {
            scheduler.requestBehind(partition.slot());
        } else {
            scheduler.request(partition.slot());
        }
    }

    synchronized @Nullable Granted next() {
        for (SlotGrant grant = scheduler.next(); grant != null; grant = scheduler.next()) {
            Wanted next = wanted.remove(grant.slot());
            if (next != null) {
                return new Granted(next.partition(), new SendGrant(next.request(), grant.maxBytes()));
            }
            scheduler.ended(grant.slot());
        }
        return null;
    }

    synchronized void finish(int slot, long bytes, long endOffset) {
        if (bytes > 0) {
            scheduler.sent(slot, bytes, endOffset);
        }
        scheduler.ended(slot);
    }

    synchronized void acked(int slot, long logEnd) {
        scheduler.acked(slot, logEnd);
    }

    synchronized void forget(int slot) {
        wanted.remove(slot);
        scheduler.forget(slot);
    }

    /** @return whether somebody waits for credit */
    synchronized boolean granted(long bytes) {
        granted += bytes;
        scheduler.granted(bytes);
        return !wanted.isEmpty();
    }

    /** Bytes of batches that were sent and that the follower has not stored yet, to within an eighth of the lane. */
    synchronized long underWay() {
        return Math.max(0, Math.min(granted, laneBytes) - scheduler.credit());
    }
}
