package io.thalweg.broker.runtime.partition;

import io.thalweg.metadata.model.Partition;

/** The offset to which the cluster metadata has trimmed a partition. Only for the partition's loop. */
final class MetadataTrim {
    private long leaderEpoch;
    private long offset;

    /** Takes over the trim of an image. Returns whether the offset has changed. */
    boolean onImage(Partition partition) {
        long before = offset;
        long epoch = partition.leaderEpoch().value();
        // The image can be older than an accepted proposal. Only a recovery, in a new epoch, lowers the offset.
        offset = epoch == leaderEpoch ? Math.max(offset, partition.trimmedTo()) : partition.trimmedTo();
        leaderEpoch = epoch;
        return offset != before;
    }

    /** The metadata has accepted a trim that was proposed in this leader epoch. */
    void accepted(long epoch, long trimmedTo) {
        if (epoch == leaderEpoch) {
            offset = Math.max(offset, trimmedTo);
        }
    }

    long offset() {
        return offset;
    }
}
