package io.thalweg.client.api.admin.queue;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a queue in one partition, or in several. The counts of dead letters, dropped and expired records
 * are totals since the last reset.
 *
 * @param backlog all unfinished and unread records, including those in flight and those that are not due
 * @param inFlight records that are locked by a worker
 * @param scheduled records that the leader has read, and that wait for their time or their back-off
 * @param oldestDueAge how long the oldest unfinished record has been due; zero if none is due
 * @param deadLetters records that were written to the dead-letter topic
 * @param dropped records that were given up without a dead letter
 * @param expired records that retention or a trim removed before they were finished
 * @param stalled whether a limit on unfinished records is reached, so that later records are not delivered
 * @param attempts the most failed deliveries of an unfinished record
 * @param lastError the message of the last failed delivery; empty if it is unknown, or the user may not read the topic
 * @param lastReceive when a worker last asked the current leader for records; null if none has
 */
public record QueueFigures(
        long backlog,
        long inFlight,
        long scheduled,
        Duration oldestDueAge,
        long deadLetters,
        long dropped,
        long expired,
        boolean stalled,
        int attempts,
        String lastError,
        @Nullable Instant lastReceive) {
    /** Creates figures without failures or workers. */
    public QueueFigures(
            long backlog,
            long inFlight,
            long scheduled,
            Duration oldestDueAge,
            long deadLetters,
            long dropped,
            long expired,
            boolean stalled) {
        this(backlog, inFlight, scheduled, oldestDueAge, deadLetters, dropped, expired, stalled, 0, "", null);
    }
}
