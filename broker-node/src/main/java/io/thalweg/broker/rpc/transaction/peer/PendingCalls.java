package io.thalweg.broker.rpc.transaction.peer;

import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The undecided calls to one broker, by call number. Bounded in size and age. Thread-safe. */
final class PendingCalls {
    /** Room for the markers of several transactions of the maximum size. */
    static final int MAX_CALLS = 50_000;

    static final long TIMEOUT_SECONDS = 5;

    private record Pending(PeerCall call, long sentNanos) {}

    private final Map<Long, Pending> calls = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();

    /** Returns the call's number, or fails the call if too many are pending. */
    OptionalLong add(PeerCall call, long nowNanos) {
        if (calls.size() >= MAX_CALLS) {
            call.fail("has too many pending requests");
            return OptionalLong.empty();
        }
        long number = numbers.incrementAndGet();
        calls.put(number, new Pending(call, nowNanos));
        call.decided().thenRun(() -> calls.remove(number));
        return OptionalLong.of(number);
    }

    @Nullable
    PeerCall get(long number) {
        Pending pending = calls.get(number);
        return pending == null ? null : pending.call();
    }

    /** Fails the calls that have timed out, and returns whether there were any. */
    boolean expire(long nowNanos) {
        boolean expired = false;
        for (Pending pending : calls.values()) {
            if (isTimedOut(pending.sentNanos(), nowNanos)) {
                pending.call().fail("did not respond within " + TIMEOUT_SECONDS + " s");
                expired = true;
            }
        }
        return expired;
    }

    static boolean isTimedOut(long sinceNanos, long nowNanos) {
        return nowNanos - sinceNanos >= TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    }

    void failAll(String cause) {
        calls.values().forEach(pending -> pending.call().fail(cause));
    }
}
