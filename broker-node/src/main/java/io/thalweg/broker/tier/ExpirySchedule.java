package io.thalweg.broker.tier;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the leader of one partition applies a {@link TierExpiry}, without using the bucket.
 *
 * <p>Whole segments are dropped at once. An erasure rewrites a segment, so it runs at most once in half of
 * {@code storage.erase.after}, which leaves the other half for the deletion. Work counts as done only when its root is
 * committed. A new leader has no history, and erases at once if anything is left to erase. For one thread.
 */
public final class ExpirySchedule {

    /** How often to look past a first segment whose age is unknown. */
    private static final long RECHECK_MILLIS = 60 * 60 * 1_000L;

    private final @Nullable Duration eraseAfter;
    private long nextErasureMillis = Long.MIN_VALUE;
    private long nextRecheckMillis = Long.MIN_VALUE;

    /** The log start of the last erasure. If it is inside a batch, the first segment still begins below it. */
    private long erasedTo;

    /** Creates the schedule; {@code eraseAfter} is null for no limit. */
    public ExpirySchedule(@Nullable Duration eraseAfter) {
        this.eraseAfter = eraseAfter;
    }

    /** The work that is due at a monotonic time. */
    public Work due(TierExpiry expiry, long nowMillis) {
        // Whole segments go first, because an erasure fails if the next one is damaged.
        if (expiry.dropsFirst()) {
            return Work.EXPIRE;
        }
        if (eraseAfter != null
                && nowMillis >= nextErasureMillis
                && !expiry.root().isEmpty()) {
            boolean trimmed =
                    expiry.logStart() > Math.max(erasedTo, expiry.root().startOffset());
            if (trimmed || expiry.hasBatchExpiredFor(eraseAfter.toMillis() / 2)) {
                return Work.ERASE;
            }
        }
        return expiry.isAgeUnknown()
                        && nowMillis >= nextRecheckMillis
                        && expiry.jobs().isKnown()
                ? Work.EXPIRE
                : Work.NONE;
    }

    /** Notes that the result of some work has been committed. */
    public void committed(Work work, TierExpiry expiry, long startedMillis) {
        nextRecheckMillis = startedMillis + RECHECK_MILLIS;
        if (work == Work.ERASE && eraseAfter != null) {
            nextErasureMillis = startedMillis + eraseAfter.toMillis() / 2;
            erasedTo = expiry.logStart();
        }
    }

    /** Which method of {@link TierExpiry} to call. */
    public enum Work {
        NONE,
        EXPIRE,
        ERASE
    }
}
