package io.thalweg.broker.runtime.tier;

import io.thalweg.codec.rate.TokenBucket;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits a broker's average upload rate by delaying the start of uploads. A request that has started is not slowed
 * down, because it has a deadline. For the thread of the {@link TierPass}, unless a method says otherwise.
 */
final class UploadRate {
    private static final long BURST_MILLIS = 1_000;

    private final long bytesPerSecond;
    private final long segmentBytes;
    private final Queue<Turn> turns = new ConcurrentLinkedQueue<>();
    private @Nullable TokenBucket tokens;
    private final AtomicLong sentBytes = new AtomicLong();
    private long nowMillis;

    /** How much more the turns have taken recently than new jobs. Whichever side is behind goes first. */
    private long turnsLeadBytes;

    private record Turn(long bytes, CompletableFuture<Void> granted) {}

    UploadRate(TierSettings settings) {
        this.bytesPerSecond = settings.uploadBytesPerSecond();
        this.segmentBytes = settings.sizes().segmentBytes();
    }

    /** Begins a pass. */
    void poll(long nowMillis) {
        this.nowMillis = nowMillis;
        if (tokens == null && bytesPerSecond > 0) {
            tokens = new TokenBucket(bytesPerSecond, BURST_MILLIS, nowMillis);
        }
        take(sentBytes.getAndSet(0));
        grantTurns(0);
    }

    /** Ends a pass, and gives the turns what new jobs have left. */
    void endPass() {
        grantTurns(Long.MAX_VALUE);
    }

    private void grantTurns(long maxLeadBytes) {
        while (isOpen() && !turns.isEmpty() && turnsLeadBytes <= maxLeadBytes) {
            Turn next = turns.remove();
            charge(next.bytes());
            turnsLeadBytes = Math.min(bytesPerSecond + segmentBytes, turnsLeadBytes + next.bytes());
            next.granted().complete(null);
        }
    }

    boolean isOpen() {
        return tokens == null || tokens.isOpen(nowMillis);
    }

    /** Charges for a job that starts. */
    void take(long bytes) {
        charge(bytes);
        turnsLeadBytes = Math.max(-bytesPerSecond - segmentBytes, turnsLeadBytes - bytes);
    }

    /** Charges for a segment that did not wait for the limit. Thread-safe. */
    void onSent(long bytes) {
        sentBytes.addAndGet(bytes);
    }

    private void charge(long bytes) {
        if (tokens != null) {
            tokens.take(bytes);
        }
    }

    /** How much of an upload to start at once: the whole segments that cover a second. */
    long burst(long bytes) {
        return bytesPerSecond == 0 ? bytes : Math.min(bytes, (bytesPerSecond / segmentBytes + 1) * segmentBytes);
    }

    /** Completes when a running job may send more. Thread-safe; one call per job at a time. */
    CompletableFuture<Void> turn(long bytes) {
        if (bytesPerSecond == 0) {
            return CompletableFuture.completedFuture(null);
        }
        var turn = new Turn(bytes, new CompletableFuture<>());
        turns.add(turn);
        return turn.granted();
    }
}
