package io.thalweg.client.api.admin.recovery;

import org.jspecify.annotations.Nullable;

/**
 * One replica of a partition.
 *
 * @param broker the broker id
 * @param active whether the broker is active
 * @param standing the replica's status in the metadata
 * @param log the state of the replica's log, or null if the broker did not respond
 * @param error the reason why {@code log} is null; otherwise empty
 */
public record ReplicaDescription(
        int broker,
        boolean active,
        ReplicaStanding standing,
        @Nullable ReplicaLog log,
        String error) {}
