package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.util.UUID;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How far the polling thread is in one partition. Two offsets: the <em>position</em> is behind the last record that a
 * poll returned; below the <em>processed</em> mark lies what earlier polls returned, which is all that may be committed
 * without the application's word. Both are known or neither. Used by the polling thread, but for what says otherwise.
 */
final class Cursor {
    private static final long UNKNOWN = -1;

    private final TopicPartition partition;
    private final IntSupplier generations;
    private int generation;
    private volatile StartAt start;
    private volatile long published = UNKNOWN;
    private long position = UNKNOWN;
    private long leaderEpoch = UNKNOWN;
    /** The lowest position so far. */
    private long origin = UNKNOWN;

    private long processed = UNKNOWN;
    private long processedEpoch = UNKNOWN;
    private volatile long committed = UNKNOWN;
    private volatile @Nullable UUID topicId;
    private volatile boolean paused;
    private boolean started;
    private @Nullable ThalwegException failure;

    /**
     * {@code generations} gives another number with each call: what was fetched for an earlier cursor of the partition
     * is stale as well.
     */
    Cursor(TopicPartition partition, StartAt start, IntSupplier generations) {
        this.partition = partition;
        this.start = start;
        this.generations = generations;
        this.generation = generations.getAsInt();
    }

    TopicPartition partition() {
        return partition;
    }

    int generation() {
        return generation;
    }

    /** Where the next start begins. Any thread may ask. */
    StartAt start() {
        return start;
    }

    /** Moves elsewhere; whatever was fetched is stale. */
    void moveTo(StartAt to) {
        start = to;
        if (to instanceof StartAt.Offset at) {
            jump(at.offset());
            topicId = at.topicId();
        } else {
            jump(UNKNOWN);
            topicId = null;
        }
        restart();
    }

    /** What the last poll returned stays unprocessed when the position jumps ahead of it. */
    private void jump(long to) {
        if (processed == position || to < processed) {
            processed = to;
            processedEpoch = UNKNOWN;
        }
        position = to;
        if (origin == UNKNOWN || to < origin) {
            origin = to;
        }
        publish();
        leaderEpoch = UNKNOWN;
        committed = UNKNOWN;
    }

    /** Goes back to the group's committed offset. */
    void rewind() {
        if (isKnown()) {
            moveTo(new StartAt.Rewound(new StartAt.Offset(origin, UNKNOWN, topicId)));
        }
    }

    /** Begins anew at the present position; whatever was fetched is stale. */
    void restart() {
        generation = generations.getAsInt();
        started = false;
        failure = null;
        if (position != UNKNOWN) {
            start = new StartAt.Offset(position, leaderEpoch, topicId);
        }
    }

    boolean isStarted() {
        return started;
    }

    boolean needsStart() {
        return !started && !paused;
    }

    void started() {
        started = true;
    }

    boolean isPaused() {
        return paused;
    }

    void pause() {
        paused = true;
        restart();
    }

    void resume() {
        paused = false;
    }

    boolean isKnown() {
        return position != UNKNOWN;
    }

    long position() {
        return position;
    }

    void located(long offset, UUID in) {
        UUID before = topicId;
        if (before != null && !before.equals(in)) {
            jump(UNKNOWN); // what was read of another topic counts for nothing here
        }
        if (position != offset) {
            jump(offset);
        }
        topicId = in;
    }

    /** The topic that the position belongs to, or null if it is not known yet. Any thread may ask. */
    @Nullable
    UUID topicId() {
        return topicId;
    }

    void advance(long next, long epoch) {
        position = next;
        leaderEpoch = epoch;
    }

    /** Shows the position to other threads; too dear to do for each record. */
    void publish() {
        published = position;
    }

    /** The position as it was last published, or -1. Any thread may ask. */
    long published() {
        return published;
    }

    void fail(ThalwegException cause) {
        failure = cause;
    }

    @Nullable
    ThalwegException failure() {
        return failure;
    }

    /** A new poll begins: the application is done with what the polls before it returned. */
    void pollBegins() {
        processed = position;
        processedEpoch = leaderEpoch;
    }

    /**
     * Nobody knows whether what the last poll returned was processed: it counts only as far as the application has
     * committed it.
     */
    void forgetUnprocessed() {
        if (hasUnprocessed()) {
            CommittedOffset sure = processedToCommit();
            position = sure.offset();
            leaderEpoch = sure.leaderEpoch();
        }
    }

    /** The last poll returned something that is not processed for certain. */
    boolean hasUnprocessed() {
        return position != UNKNOWN && processedToCommit().offset() < position;
    }

    /** Something was processed that was not committed before. */
    boolean isDirty() {
        return processed > committed;
    }

    /** The present position as a commit. */
    CommittedOffset toCommit() {
        return new CommittedOffset(position, leaderEpoch, "");
    }

    /** What is processed for certain, as a commit: by the mark, or because the application has committed it. */
    CommittedOffset processedToCommit() {
        long known = committed;
        return known > processed
                ? new CommittedOffset(known, UNKNOWN, "")
                : new CommittedOffset(processed, processedEpoch, "");
    }

    /** A commit of this offset is on its way; an automatic one does not fall behind it. Any thread may call it. */
    void committed(long offset) {
        committed = offset;
    }

    /** The commit of this offset failed, so it is still to be done. Any thread may call it. */
    void commitFailed(long offset) {
        if (committed == offset) {
            committed = UNKNOWN;
        }
    }
}
