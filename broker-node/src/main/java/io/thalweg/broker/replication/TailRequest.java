package io.thalweg.broker.replication;

import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.view.TierEnd;

/**
 * Spares a follower the copy of the uploaded records. The leader asks for their release, which needs a check of the
 * bucket, and the follower waits briefly. Without a release, it copies the whole local log.
 */
final class TailRequest {
    private static final long WAIT_MILLIS = 5_000;

    /** A follower must not chase the tier end of a busy partition. */
    private static final long INTERVAL_MILLIS = 60_000;

    private long offset;
    private long requestedMillis;

    /** The offset below which the log should be released; 0 if there was no request. */
    long offset() {
        return offset;
    }

    /** Requests a release if the follower would copy the whole log, and returns whether the follower should wait. */
    boolean delays(ReplicaContext context, FollowerMessage.Follow follow) {
        long logStart = context.log().logStart();
        TierEnd end = context.view().tierEnd();
        boolean copiesAll = follow.logEnd() == 0 || follow.logEnd() < logStart;
        if (!copiesAll || !end.retained() || end.offset() <= logStart) {
            return false;
        }
        if (offset == 0 || context.nowMillis() - requestedMillis >= INTERVAL_MILLIS) {
            offset = end.offset();
            requestedMillis = context.nowMillis();
        }
        // Only an established leader releases, and it may need this follower to become one.
        return logStart < offset
                && context.state().servesLatest()
                && context.nowMillis() - requestedMillis < WAIT_MILLIS;
    }
}
