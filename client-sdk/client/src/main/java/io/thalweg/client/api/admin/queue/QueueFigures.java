package io.thalweg.client.api.admin.queue;

import java.time.Duration;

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
 */
public record QueueFigures(
        long backlog,
        long inFlight,
        long scheduled,
        Duration oldestDueAge,
        long deadLetters,
        long dropped,
        long expired,
        boolean stalled) {}
