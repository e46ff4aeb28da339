package io.thalweg.metadata.model;

/**
 * Whether a broker is degraded, and why. A degraded broker keeps following its partitions, but leads them and is in
 * their holder sets only where no healthy broker can replace it.
 *
 * @param detail the measurement that showed the cause, for operators; may be empty
 * @param index the log index of the last change, 0 if the broker has never been degraded
 * @param timeMillis the cluster time of the last change
 * @param count the number of automatic demotions that followed each other within {@link #RELAPSE_MILLIS}
 */
public record Degradation(Cause cause, String detail, long index, long timeMillis, int count) {

    /** The state of a broker that has never been degraded. */
    public static final Degradation NEVER = new Degradation(Cause.NONE, "", 0, 0, 0);

    /** A demotion within this time after the end of the previous one is a relapse. */
    public static final long RELAPSE_MILLIS = 3_600_000;

    /** The reason for a demotion. The names are stored in the metadata. */
    public enum Cause {
        NONE,
        OPERATOR,
        STALLED_DISK,
        SLOW_DISK,
        UNRESPONSIVE,
        SLOW_NETWORK;

        /** Whether the metadata leader detects this cause, and clears it after a probation. */
        public boolean automatic() {
            return this != NONE && this != OPERATOR;
        }
    }

    /** Orders brokers by fitness: 0 if healthy, and highest for the broker that was degraded last. */
    public long rank() {
        return cause == Cause.NONE ? 0 : index;
    }

    /** Returns the state after a change at the given log index and cluster time. */
    public Degradation changedTo(Cause next, String nextDetail, long atIndex, long atMillis) {
        boolean healthy = cause == Cause.NONE;
        int recent = healthy && atMillis - timeMillis > RELAPSE_MILLIS ? 0 : count;
        return new Degradation(next, nextDetail, atIndex, atMillis, recent + (healthy && next.automatic() ? 1 : 0));
    }
}
