package io.thalweg.broker.record;

/**
 * Names one partition's log on a broker: the cluster-unique, never reused uid of the partition, and the prefix of its
 * keys in the store.
 *
 * @param partitionUid any 32-bit value; ordered as unsigned. Use {@link #owner} to find the partition: the sign bit is
 *     set in the id of its {@linkplain #twin second log}
 */
public record LogId(int partitionUid) implements Comparable<LogId> {
    /** The other id of the same partition. A replica has both logs while it copies a compacted partition again. */
    public LogId twin() {
        return new LogId(partitionUid ^ Integer.MIN_VALUE);
    }

    /** The uid of the partition that this log belongs to. */
    public int owner() {
        return partitionUid & Integer.MAX_VALUE;
    }

    @Override
    public int compareTo(LogId other) {
        return Integer.compareUnsigned(partitionUid, other.partitionUid);
    }
}
