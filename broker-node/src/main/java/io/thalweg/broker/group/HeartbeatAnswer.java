package io.thalweg.broker.group;

import io.thalweg.metadata.model.PartitionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a heartbeat member is told.
 *
 * @param message empty unless there is an error
 * @param intervalMillis when the next heartbeat is due
 * @param assigned all partitions of the member; null if it knows them
 */
public record HeartbeatAnswer(
        HeartbeatError error,
        String message,
        long epoch,
        int intervalMillis,
        @Nullable List<PartitionId> assigned) {

    public static HeartbeatAnswer refused(HeartbeatError error, String message) {
        return new HeartbeatAnswer(error, message, 0, 0, null);
    }

    static HeartbeatAnswer left(long epoch) {
        return new HeartbeatAnswer(HeartbeatError.NONE, "", epoch, 0, null);
    }

    /** The interval in a group that has configured one. Heartbeats stay frequent while partitions move. */
    public int intervalMillis(int configuredMillis) {
        return intervalMillis == HeartbeatProtocol.INTERVAL_MILLIS
                ? configuredMillis
                : Math.min(intervalMillis, configuredMillis);
    }
}
