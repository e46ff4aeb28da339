package io.thalweg.broker.share;

/**
 * What a partition's leader knows about why a group does not make progress.
 *
 * @param attempts the most failed deliveries of an unfinished record
 * @param lastError the message of the last failed delivery under this leader; empty if no failed record is unfinished
 * @param lastReceiveMillis the wall-clock time at which a worker last asked this leader for records; 0 if unknown
 * @param waitingWorkers the requests that wait for records. The native workers behind one broker count as one
 * @param problem why the leader cannot write dead letters, the state or its index; empty if it can
 * @param longestDelayMillis the longest known time from the append of a scheduled record until it is due
 * @param minRetentionMillis a shorter retention certainly removes a record of a scheduled group, now or before it is
 *     due; 0 if unknown
 */
public record ShareDiagnosis(
        int attempts,
        String lastError,
        long lastReceiveMillis,
        int waitingWorkers,
        String problem,
        long longestDelayMillis,
        long minRetentionMillis) {
    public static final ShareDiagnosis NONE = new ShareDiagnosis(0, "", 0, 0, "", 0, 0);

    /** Returns a copy whose {@link #minRetentionMillis} is at least this long. */
    public ShareDiagnosis needing(long retentionMillis) {
        return plus(new ShareDiagnosis(0, "", 0, 0, "", 0, retentionMillis));
    }

    ShareDiagnosis plus(ShareDiagnosis other) {
        boolean otherError = lastError.isEmpty() || (other.attempts > attempts && !other.lastError.isEmpty());
        return new ShareDiagnosis(
                Math.max(attempts, other.attempts),
                otherError ? other.lastError : lastError,
                Math.max(lastReceiveMillis, other.lastReceiveMillis),
                Math.max(waitingWorkers, other.waitingWorkers),
                problem.isEmpty() ? other.problem : problem,
                Math.max(longestDelayMillis, other.longestDelayMillis),
                Math.max(minRetentionMillis, other.minRetentionMillis));
    }
}
