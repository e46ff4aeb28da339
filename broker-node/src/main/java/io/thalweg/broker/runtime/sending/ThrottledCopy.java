package io.thalweg.broker.runtime.sending;

import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.runtime.loop.PartitionLoop;
import io.thalweg.broker.runtime.loop.Turn;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the reads for one new replica until the {@link MoveThrottle} admits them. They wait before they ask for
 * credit, so other partitions of the stream do not wait with them. Belongs to the partition's loop.
 *
 * <p>Once a read has reached the log end, the stream is free: a replica that is always a little late could not join
 * the holders, and commits would wait for one that is joining.
 */
public final class ThrottledCopy {
    private final MoveThrottle throttle;
    private final PartitionLoop loop;
    private final BiConsumer<Turn, SendRequest> send;

    private @Nullable SendRequest held;
    private @Nullable PeerStream caughtUp;
    private boolean charged;

    public ThrottledCopy(MoveThrottle throttle, PartitionLoop loop, BiConsumer<Turn, SendRequest> send) {
        this.throttle = throttle;
        this.loop = loop;
        this.send = send;
    }

    public boolean uses(MoveThrottle other) {
        return throttle.equals(other);
    }

    /** The follower needs batches. The request replaces one that waits. */
    public void request(Turn turn, SendRequest request) {
        if (held != null) {
            held = request;
        } else if (request.stream().equals(caughtUp)) {
            send.accept(turn, request);
        } else {
            held = request;
            throttle.await(() -> loop.post(this::onAdmitted));
        }
    }

    /** So many bytes went out for a request. */
    public void onSent(SendRequest request, long bytes, boolean toLogEnd) {
        if (toLogEnd) {
            caughtUp = request.stream();
        }
        if (charged) {
            charged = false;
            throttle.onRead(bytes);
        }
    }

    /** Sends what waits, as when the replica is not throttled any more. */
    public void release(Turn turn) {
        SendRequest request = held;
        held = null;
        if (request != null) {
            send.accept(turn, request);
        }
    }

    private void onAdmitted(Turn turn) {
        // Nothing waits any more, or the read before this one was dropped with its stream.
        if (held == null || charged) {
            throttle.onRead(0);
        }
        charged = held != null;
        release(turn);
    }
}
