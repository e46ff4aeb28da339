package io.thalweg.broker.runtime.remote;

import io.thalweg.broker.tier.TierParts;
import io.thalweg.metadata.model.PartitionUid;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * What {@link RemoteReads} runs on.
 *
 * @param segments the blocking reader of a partition's segments; used only on {@code loaders}
 * @param loaders receives at most {@link RemoteReads#MAX_LOADS} tasks at a time
 * @param later runs a short task after about {@link #TICK_MILLIS}
 * @param millis a monotonic clock
 */
public record RemotePorts(
        Function<PartitionUid, TierParts> segments, Executor loaders, Executor later, LongSupplier millis) {
    public static final long TICK_MILLIS = 100;
}
