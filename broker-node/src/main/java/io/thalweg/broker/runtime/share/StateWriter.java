package io.thalweg.broker.runtime.share;

import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.SharePartition;
import io.thalweg.broker.share.ShareWrite;
import io.thalweg.broker.share.ShareWriteResult;
import io.thalweg.codec.retry.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * Decides when one state is written, and repeats failed writes. A state that is in use is written at least once a
 * second, even without changes, to learn of new settings, resets and later owners. Used only on the share thread.
 */
final class StateWriter {
    static final long CHECK_MILLIS = 1_000;

    /** After this long without a stored write, the state may be obsolete, and its records cannot be acknowledged. */
    static final long MAX_UNCONFIRMED_MILLIS = 3 * CHECK_MILLIS;

    private static final Backoff RETRY_MILLIS = new Backoff(20, 500);

    private final LeaderContext context;
    private final GroupCommit commit;
    private final ShareKey key;
    private final SharePartition partition;
    private final Runnable changed;

    private boolean submitted;
    private boolean fenced;
    private boolean closed;
    private long confirmedAtMillis;
    private long checkAtMillis;
    private long retryAtMillis = Long.MIN_VALUE;
    private final Backoff.Series retryMillis = RETRY_MILLIS.series();
    private @Nullable ShareException failure;
    private boolean failureIsNew;

    StateWriter(LeaderContext context, GroupCommit commit, ShareKey key, SharePartition partition, Runnable changed) {
        this.context = context;
        this.commit = commit;
        this.key = key;
        this.partition = partition;
        this.changed = changed;
        confirm();
    }

    /** Checks fall on whole seconds, so that those of all states share a write. */
    private void confirm() {
        confirmedAtMillis = context.millis();
        checkAtMillis = (Math.floorDiv(confirmedAtMillis, CHECK_MILLIS) + 1) * CHECK_MILLIS;
    }

    ShareKey key() {
        return key;
    }

    void step(boolean inUse) {
        if (context.millis() >= deadlineMillis(inUse)) {
            submitted = true;
            commit.submit(this);
        }
    }

    long deadlineMillis(boolean inUse) {
        if (submitted) {
            return Long.MAX_VALUE;
        }
        if (partition.needsWrite()) {
            return retryAtMillis;
        }
        return inUse || !partition.isClean() ? Math.max(checkAtMillis, retryAtMillis) : Long.MAX_VALUE;
    }

    boolean isIdle() {
        return !submitted && partition.isClean();
    }

    boolean isFenced() {
        return fenced;
    }

    boolean isConfirmed() {
        return context.millis() - confirmedAtMillis <= MAX_UNCONFIRMED_MILLIS;
    }

    boolean wasJustConfirmed() {
        return confirmedAtMillis == context.millis();
    }

    /** Why the last write failed; null if it was stored. */
    @Nullable
    ShareException failure() {
        return failure;
    }

    /** Returns each failure once that a retry is unlikely to cure before the waiting requests time out. */
    @Nullable
    ShareException takeLastingFailure() {
        boolean report = failureIsNew && mustWriteAlone();
        failureIsNew = false;
        return report ? failure : null;
    }

    /** Whether this state may be the reason why a write of several states failed. */
    boolean mustWriteAlone() {
        return failure != null
                && failure.error() != ShareError.COORDINATOR_UNAVAILABLE
                && failure.error() != ShareError.NOT_COORDINATOR;
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
    }

    ShareWrite nextWrite() {
        return partition.nextWrite();
    }

    void written(ShareWriteResult result) {
        submitted = false;
        if (result instanceof ShareWriteResult.Stored stored) {
            partition.writeStored(stored);
            failure = null;
            retryMillis.reset();
            confirm();
        } else {
            fenced = true;
        }
        changed.run();
    }

    /** @param alone whether the write contained no other state */
    void failed(ShareException cause, boolean alone) {
        submitted = false;
        partition.writeFailed();
        failure = cause;
        failureIsNew = alone;
        retryAtMillis = context.millis() + retryMillis.next();
        changed.run();
    }
}
