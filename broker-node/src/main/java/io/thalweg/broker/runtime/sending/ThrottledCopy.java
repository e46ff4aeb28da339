package io.thalweg.broker.runtime.sending;

import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.runtime.loop.PartitionLoop;
import io.thalweg.broker.runtime.loop.Turn;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the reads for one new replica until the {@link MoveThrottle} admits them. They wait before they ask for
 * credit, so other partitions of the stream do not wait with them. Belongs to the partition's loop.
 *
 * <p>The throttle limits only how fast the backlog shrinks. Every byte that is appended to the partition earns the copy
 * one byte without the throttle, so the copy finishes at any write rate that the brokers can sustain.
 *
 * <p>Once a read has reached the log end, the stream is free: a replica that is always a little late could not join
 * the holders, and commits would wait for one that is joining.
 */
public final class ThrottledCopy {
    private final @Nullable MoveThrottle throttle;
    private final PartitionLoop loop;
    private final BiConsumer<Turn, SendRequest> send;
    private final CopyProgress progress = new CopyProgress();

    private @Nullable SendRequest held;
    private @Nullable PeerStream stream;
    /** What was appended while the follower was absent is backlog, so a new stream starts with nothing. */
    private long earnedBytes;

    private boolean free;
    private boolean queued;
    private boolean charged;

    /** @param throttle null if the copy is only measured */
    public ThrottledCopy(@Nullable MoveThrottle throttle, PartitionLoop loop, BiConsumer<Turn, SendRequest> send) {
        this.throttle = throttle;
        this.loop = loop;
        this.send = send;
    }

    public boolean uses(@Nullable MoveThrottle other) {
        return Objects.equals(throttle, other);
    }

    /** May be called from any thread. */
    public CopyProgress progress() {
        return progress;
    }

    /** The follower needs batches. The request replaces one that waits. */
    public void request(Turn turn, SendRequest request) {
        if (!request.stream().equals(stream)) {
            stream = request.stream();
            earnedBytes = 0;
            free = false;
        }
        held = request;
        MoveThrottle limit = throttle;
        if (limit == null || free || hasEarnedARead()) {
            sendHeld(turn);
            return;
        }
        progress.throttled(true);
        if (!queued) {
            queued = true;
            limit.await(() -> loop.post(later -> onAdmitted(later, limit)));
        }
    }

    /** So many bytes were appended to the partition. */
    public void onAppended(Turn turn, long bytes) {
        progress.onAppended(bytes);
        earnedBytes += bytes;
        if (hasEarnedARead()) {
            sendHeld(turn);
        }
    }

    /** So many bytes went out for a request. */
    public void onSent(SendRequest request, long bytes, boolean toLogEnd) {
        progress.onSent(bytes, toLogEnd);
        free |= toLogEnd && request.stream().equals(stream);
        if (charged && throttle != null) {
            charged = false;
            throttle.onRead(bytes);
        } else {
            earnedBytes -= bytes;
        }
    }

    /** Sends what waits, as when the replica is not throttled any more. */
    public void release(Turn turn) {
        free = true;
        sendHeld(turn);
    }

    private boolean hasEarnedARead() {
        return throttle != null && earnedBytes >= throttle.readBytes();
    }

    private void sendHeld(Turn turn) {
        SendRequest request = held;
        held = null;
        if (request != null) {
            progress.throttled(false);
            send.accept(turn, request);
        }
    }

    private void onAdmitted(Turn turn, MoveThrottle limit) {
        queued = false;
        if (held == null && !free) {
            // An earned read is running. The next read uses this admission, or a busy copy would lose its share.
            earnedBytes += limit.readBytes();
            return;
        }
        // Nothing waits any more, or the read before this one was dropped with its stream.
        if (held == null || charged) {
            limit.onRead(0);
        }
        charged = held != null;
        sendHeld(turn);
    }
}
