package io.thalweg.broker.security.quota;

import java.util.function.BiFunction;

/** One call's share in the quota of its user, from {@link Quotas#begin} to {@link #end}. Thread-safe. */
public final class CallQuota {
    static final CallQuota NONE = new CallQuota((direction, clientId) -> Unthrottled.INSTANCE, () -> {});

    private final BiFunction<Direction, String, Throttle> throttles;
    private final Runnable onEnd;

    CallQuota(BiFunction<Direction, String, Throttle> throttles, Runnable onEnd) {
        this.throttles = throttles;
        this.onEnd = onEnd;
    }

    /** A new throttle, which the call keeps. */
    public Throttle throttle(Direction direction, String clientId) {
        return throttles.apply(direction, clientId);
    }

    /** The call is over. To be called once. */
    public void end() {
        onEnd.run();
    }
}
