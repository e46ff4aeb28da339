package io.thalweg.broker.runtime.share;

import io.thalweg.broker.share.PartitionLimits;
import java.util.concurrent.Executor;

/** The production {@link ShareLeaders} without threads, for simulations, which decide when it takes a turn. */
public final class SteppedLeaders {
    private final ShareLoop loop;
    private final ShareLeaders leaders;

    /** @param signal requests a turn */
    public SteppedLeaders(
            ShareLeaderPorts ports,
            PartitionLimits partition,
            long cacheBytes,
            long stateBytes,
            Executor readers,
            Runnable signal) {
        var limits = new LeaderLimits(cacheBytes, stateBytes, 1_000, 10_000, partition);
        loop = new ShareLoop(ports, limits, readers, signal);
        leaders = new ShareLeaders(loop, limits, loop::close);
    }

    public ShareLeaders leaders() {
        return leaders;
    }

    /** Returns the milliseconds until the next turn is due without a signal; {@code Long.MAX_VALUE} for never. */
    public long turn() {
        long millis = loop.turn();
        return loop.hasMail() ? 0 : millis;
    }
}
