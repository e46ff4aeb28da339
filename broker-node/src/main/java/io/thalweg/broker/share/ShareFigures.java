package io.thalweg.broker.share;

/**
 * The progress of a share group in one partition.
 *
 * @param startOffset the lowest unfinished offset
 * @param backlog all unfinished and unread records, including those in flight and those that are not due
 * @param inFlight locked records
 * @param scheduled records below the read position that wait for their time or their back-off
 * @param oldestDueAgeMillis how long the oldest unfinished record has been due; 0 if none is due
 * @param deadLetters records that were written to the dead-letter topic
 * @param dropped records that were given up without a dead letter
 * @param expired unfinished or unread records that retention or a trim removed
 * @param stalled whether the read position waits because a limit on unfinished records is reached
 */
public record ShareFigures(
        long startOffset,
        long backlog,
        long inFlight,
        long scheduled,
        long oldestDueAgeMillis,
        long deadLetters,
        long dropped,
        long expired,
        boolean stalled,
        ShareDiagnosis diagnosis) {

    public static final ShareFigures NONE = new ShareFigures(0, 0, 0, 0, 0, 0, 0, 0, false);

    public ShareFigures(
            long startOffset,
            long backlog,
            long inFlight,
            long scheduled,
            long oldestDueAgeMillis,
            long deadLetters,
            long dropped,
            long expired,
            boolean stalled) {
        this(
                startOffset,
                backlog,
                inFlight,
                scheduled,
                oldestDueAgeMillis,
                deadLetters,
                dropped,
                expired,
                stalled,
                ShareDiagnosis.NONE);
    }

    public ShareFigures with(ShareDiagnosis other) {
        return new ShareFigures(
                startOffset,
                backlog,
                inFlight,
                scheduled,
                oldestDueAgeMillis,
                deadLetters,
                dropped,
                expired,
                stalled,
                other);
    }

    /** Returns the figures of two partitions together, which have no start offset. */
    public ShareFigures plus(ShareFigures other) {
        return new ShareFigures(
                0,
                backlog + other.backlog,
                inFlight + other.inFlight,
                scheduled + other.scheduled,
                Math.max(oldestDueAgeMillis, other.oldestDueAgeMillis),
                deadLetters + other.deadLetters,
                dropped + other.dropped,
                expired + other.expired,
                stalled || other.stalled,
                diagnosis.plus(other.diagnosis));
    }
}
