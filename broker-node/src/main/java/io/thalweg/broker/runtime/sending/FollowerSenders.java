package io.thalweg.broker.runtime.sending;

import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.runtime.loop.Turn;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The senders of all streams that followers dialled. Thread-safe; calls for a stream that is gone are ignored. */
public final class FollowerSenders {
    private final long laneBytes;
    private final int maxGrantBytes;
    private final BulkThrottle throttle;
    private final MoveThrottle moves;
    private final LinkThrottles links;
    private final Map<PeerStream, StreamSender> senders = new ConcurrentHashMap<>();
    private volatile long lastAppendMillis = Long.MIN_VALUE;

    /**
     * @param laneBytes the credit that followers grant in all
     * @param maxGrantBytes bound on what a partition sends at a time, but for its first batch
     * @param throttle bounds what goes out on the bulk lanes
     * @param moves bounds what goes to the new replicas of throttled moves
     */
    public FollowerSenders(long laneBytes, int maxGrantBytes, BulkThrottle throttle, MoveThrottle moves) {
        this.laneBytes = laneBytes;
        this.maxGrantBytes = maxGrantBytes;
        this.throttle = throttle;
        this.moves = moves;
        this.links = new LinkThrottles(moves::sibling);
    }

    /** What reads for throttled moves pass before they {@link #request} anything. */
    public MoveThrottle moves() {
        return moves;
    }

    /** The throttles of the moves that Kafka's replication rates limit. */
    public LinkThrottles links() {
        return links;
    }

    /** A partition that this broker leads has new batches. */
    public void onAppend(long nowMillis) {
        if (nowMillis > lastAppendMillis) {
            lastAppendMillis = nowMillis;
        }
    }

    /** The time of the last {@link #onAppend}, or {@link Long#MIN_VALUE}. */
    public long lastAppendMillis() {
        return lastAppendMillis;
    }

    /** A follower connected; it has granted nothing yet. */
    public void open(PeerStream stream) {
        senders.put(stream, new StreamSender(laneBytes, maxGrantBytes));
    }

    public void close(PeerStream stream) {
        senders.remove(stream);
    }

    /**
     * The partition has something for the follower; {@link #pump} gives it a grant.
     *
     * @param committed whether the first batch is committed already
     */
    public void request(SendingPartition partition, SendRequest request, boolean committed) {
        StreamSender sender = senders.get(request.stream());
        if (sender != null) {
            sender.request(partition, request, committed && request.stream().lane() == Lane.HOT);
        }
    }

    /** Gives grants to the partitions of a stream while there is credit. */
    public void pump(PeerStream stream, Turn turn) {
        StreamSender sender = senders.get(stream);
        if (sender == null) {
            return;
        }
        boolean bulk = stream.lane() == Lane.BULK;
        while (!bulk || throttle.lets(stream, turn.monotonicMillis())) {
            StreamSender.Granted next = sender.next();
            if (next == null) {
                return;
            }
            if (bulk) {
                throttle.take(next.grant().maxBytes());
            }
            next.partition().send(turn, next.grant());
        }
    }

    /** Bytes under way on all streams of a lane. */
    public long underWay(Lane lane) {
        long bytes = 0;
        for (Map.Entry<PeerStream, StreamSender> sender : senders.entrySet()) {
            bytes += sender.getKey().lane() == lane ? sender.getValue().underWay() : 0;
        }
        return bytes;
    }

    /**
     * A grant is used.
     *
     * @param grant as it was given
     * @param bytes bytes of the batches that were sent, 0 for none
     * @param endOffset offset after the last of them
     */
    public void finish(SendGrant grant, int slot, long bytes, long endOffset) {
        PeerStream stream = grant.request().stream();
        if (stream.lane() == Lane.BULK) {
            throttle.take(bytes - grant.maxBytes());
        }
        StreamSender sender = senders.get(stream);
        if (sender != null) {
            sender.finish(slot, bytes, endOffset);
        }
    }

    /** The follower has stored the partition's log up to here. */
    public void acked(PeerStream stream, int slot, long logEnd) {
        StreamSender sender = senders.get(stream);
        if (sender != null) {
            sender.acked(slot, logEnd);
        }
    }

    /** The partition begins anew on the stream, or sends no more. */
    public void forget(PeerStream stream, int slot) {
        StreamSender sender = senders.get(stream);
        if (sender != null) {
            sender.forget(slot);
        }
    }

    /** @return whether partitions waited for this credit, so that {@link #pump} has work */
    public boolean granted(PeerStream stream, long bytes) {
        StreamSender sender = senders.get(stream);
        return sender != null && sender.granted(bytes);
    }
}
