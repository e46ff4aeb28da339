package io.thalweg.broker.share;

import io.thalweg.broker.record.KeyHash;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive unfinished records in the same state. A range lies within one page, and a record that is ordered by its
 * key is a range of its own. Once it is added, only {@link UnfinishedRanges} changes its offsets, state and deadline.
 */
final class UnfinishedRange {
    /** What the records wait for, and what {@link #deadline} means. Deadlines are monotonic times unless noted. */
    enum State {
        /** Available, unless an earlier record of the key is unfinished. */
        WAITING,
        /** Not due before the deadline, which is a wall-clock time. */
        SCHEDULED,
        /** Not due before the deadline, because a delivery has failed. */
        BACKING_OFF,
        /** Locked, but not delivered until the lock is stored. The reservation lapses at the deadline. */
        RESERVED,
        /** Delivered, and locked until the deadline. */
        LOCKED,
        /** Given up. The deadline is the ticket after which the dead letter may be written. */
        DYING,
        /** The dead letter is being written. */
        WRITING_DEAD_LETTER,
        /** Writing the dead letter has failed, and is repeated at the deadline. */
        RETRYING_DEAD_LETTER
    }

    long first;
    /** Identifies the range, so that finishing its first records changes no index. */
    final long last;
    /** The wall-clock time at which the records were first due: their append time or their scheduled time. */
    long dueMillis;

    /** The append time, if it is known and may differ from the due time. It is not stored. */
    long appendMillis = Long.MAX_VALUE;

    State state = State.WAITING;
    long deadline;
    /** The length of the lock or the back-off. */
    int durationMillis;
    /** The wall-clock time at which the back-off ends, for the next owner. */
    long backoffEndMillis;

    /** Never decreases, so that it identifies a delivery. */
    int deliveries;
    /** The deliveries that count toward the limit. */
    int failures;
    /** Whether the last failed delivery ended without an outcome, as it does when the record kills its worker. */
    boolean abandoned;
    /** Whether the lock is stored before the delivery, so that the next owner inherits it. */
    boolean lockStored;
    /** Whether the lock is inherited and not yet renewed, so that the record may never have reached a worker. */
    boolean unconfirmed;

    /** Whether the leader was without its lease during this delivery, so that a failure does not count. */
    boolean excused;
    /** The holder of the lock; null for a native worker, and for a lock that an earlier owner has granted. */
    @Nullable
    String member;

    DyingRecord.Reason reason = DyingRecord.Reason.DELIVERY_LIMIT;
    String message = "";
    int failedWrites;

    long keyHash = KeyHash.NONE;

    /** The neighbors among the unfinished records of the key. */
    @Nullable
    UnfinishedRange previous;

    @Nullable
    UnfinishedRange next;

    UnfinishedRange(long first, long last, long dueMillis) {
        this.first = first;
        this.last = last;
        this.dueMillis = dueMillis;
    }

    int count() {
        return (int) (last - first + 1);
    }

    boolean isKeyed() {
        return keyHash != KeyHash.NONE;
    }

    boolean isAvailable() {
        return state == State.WAITING && previous == null;
    }

    boolean isLocked() {
        return state == State.RESERVED || state == State.LOCKED;
    }

    /** Returns a copy that ends at {@code offset}. */
    UnfinishedRange copyUpTo(long offset) {
        UnfinishedRange copy = new UnfinishedRange(first, offset, dueMillis);
        copy.appendMillis = appendMillis;
        copy.state = state;
        copy.deadline = deadline;
        copy.durationMillis = durationMillis;
        copy.backoffEndMillis = backoffEndMillis;
        copy.deliveries = deliveries;
        copy.failures = failures;
        copy.abandoned = abandoned;
        copy.member = member;
        copy.unconfirmed = unconfirmed;
        copy.excused = excused;
        copy.lockStored = lockStored;
        copy.reason = reason;
        copy.message = message;
        copy.failedWrites = failedWrites;
        return copy;
    }
}
