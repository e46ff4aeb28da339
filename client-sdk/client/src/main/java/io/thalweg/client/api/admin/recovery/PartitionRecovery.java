package io.thalweg.client.api.admin.recovery;

import java.util.Objects;

/**
 * A request to force the election of a leader for a partition that has no eligible replica.
 *
 * @param topic the topic
 * @param partition the partition number
 * @param reason the reason, which is stored in the metadata; must not be blank
 * @param broker the broker to elect, or 0 for the replica with the longest log in the latest epoch
 * @param forced whether to proceed without the replicas that do not report their state
 * @param version the {@link PartitionReplicas#version} on which the decision is based, or 0 for any version
 */
public record PartitionRecovery(String topic, int partition, String reason, int broker, boolean forced, long version) {
    public PartitionRecovery {
        Objects.requireNonNull(topic, "the topic of a recovery must not be null");
        Objects.requireNonNull(reason, "the reason of a recovery must not be null");
        if (reason.isBlank()) {
            throw new IllegalArgumentException("a recovery needs a reason");
        }
    }

    /** Returns a request that elects the longest log of the latest epoch, and requires all replicas to report. */
    public static PartitionRecovery of(String topic, int partition, String reason) {
        return new PartitionRecovery(topic, partition, reason, 0, false, 0);
    }

    /** Returns a copy that elects this broker. 0 selects the replica with the longest log in the latest epoch. */
    public PartitionRecovery leader(int brokerId) {
        return new PartitionRecovery(topic, partition, reason, brokerId, forced, version);
    }

    /** Returns a copy that, if {@code force} is true, proceeds without the replicas that do not report their state. */
    public PartitionRecovery forced(boolean force) {
        return new PartitionRecovery(topic, partition, reason, broker, force, version);
    }

    /** Returns a copy that fails with {@code STALE_VERSION} if the partition has changed since this version. */
    public PartitionRecovery at(long shownVersion) {
        return new PartitionRecovery(topic, partition, reason, broker, forced, shownVersion);
    }
}
