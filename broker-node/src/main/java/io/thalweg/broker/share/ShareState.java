package io.thalweg.broker.share;

import java.util.Map;
import java.util.OptionalLong;

/**
 * The stored state of a {@link ShareKey}, as its new owner receives it.
 *
 * @param stateEpoch changes with each reset, and never repeats, even after the group was deleted
 * @param ownerEpoch increases each time a partition leader takes the state over
 * @param readPosition records from this offset on have not been examined; empty before the first write
 * @param pages the unfinished records below the read position, by page number; opaque to the coordinator
 * @param shardFull as in {@link ShareWriteResult.Stored}
 * @param held as in {@link ShareWriteResult.Stored}
 */
public record ShareState(
        long stateEpoch,
        long ownerEpoch,
        OptionalLong readPosition,
        Map<Long, byte[]> pages,
        ShareSettings settings,
        boolean shardFull,
        boolean held) {

    public ShareState(
            long stateEpoch,
            long ownerEpoch,
            OptionalLong readPosition,
            Map<Long, byte[]> pages,
            ShareSettings settings,
            boolean shardFull) {
        this(stateEpoch, ownerEpoch, readPosition, pages, settings, shardFull, false);
    }

    /** A state in a coordinator partition that has room. */
    public ShareState(
            long stateEpoch,
            long ownerEpoch,
            OptionalLong readPosition,
            Map<Long, byte[]> pages,
            ShareSettings settings) {
        this(stateEpoch, ownerEpoch, readPosition, pages, settings, false);
    }
}
