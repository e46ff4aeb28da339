package io.thalweg.client.api.admin.recovery;

/**
 * The state of a replica's log.
 *
 * @param brokerEpoch the epoch of the reporting broker
 * @param lastEpoch leader epoch of the last record, 0 for an empty log and for one that is {@link #incomplete}
 * @param logStart the first retained offset
 * @param highWatermark the high watermark as known to the replica
 * @param logEnd offset after the last record
 * @param damaged whether the replica has corrupt data or has stopped, and therefore serves no requests
 * @param fault the reason why the replica stopped, or empty if it has not
 */
public record ReplicaLog(
        long brokerEpoch,
        long lastEpoch,
        long logStart,
        long highWatermark,
        long logEnd,
        boolean damaged,
        String fault) {

    /**
     * Returns whether the replica began again at its leader's log start and is still missing the older records. In a
     * compacted topic it lacks the clean section, which holds every key that was last written before that offset.
     */
    public boolean incomplete() {
        return lastEpoch == 0 && logStart > 0;
    }
}
