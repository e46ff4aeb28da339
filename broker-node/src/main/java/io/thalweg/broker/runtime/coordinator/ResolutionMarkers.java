package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.runtime.access.AppendListener;
import io.thalweg.broker.runtime.access.Refusal;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends a row that changes nothing, but is committed only after all rows before it. The outcome of those is then
 * known. Used by one thread.
 */
final class ResolutionMarkers implements AppendListener {
    private static final Logger LOG = LoggerFactory.getLogger(ResolutionMarkers.class);
    /** A change of leader refuses markers for a shorter time, and needs no warning. */
    private static final long FIRST_WARNING_MILLIS = 5_000;

    private static final long WARNING_INTERVAL_MILLIS = 60_000;

    private final int partitionIndex;
    private final RowAppender appender;
    private boolean inFlight;
    private long count;
    /** The value of the marker that decides; an older one may lie before an append that is in doubt. */
    private @Nullable ByteBuffer awaited;

    private @Nullable Refusal lastRefusal;
    private long warnAtMillis;

    ResolutionMarkers(int partitionIndex, RowAppender appender) {
        this.partitionIndex = partitionIndex;
        this.appender = appender;
    }

    /** Appends a new marker, unless one is waiting for its response. It may use the disk's reserve. */
    void append(long leaderEpoch, long nowMillis) {
        if (inFlight) {
            return;
        }
        if (awaited == null) {
            lastRefusal = null;
            warnAtMillis = nowMillis + FIRST_WARNING_MILLIS;
        } else if (lastRefusal != null && nowMillis >= warnAtMillis) {
            warnAtMillis = nowMillis + WARNING_INTERVAL_MILLIS;
            LOG.warn(
                    "Cannot write to {}-{}. Its groups, queues and transactions are unavailable until a retry"
                            + " succeeds: {}",
                    CoordinatorPartition.TOPIC,
                    partitionIndex,
                    lastRefusal instanceof Refusal.ByReplica replica ? replica.rejection() : lastRefusal);
        }
        inFlight = true;
        byte[] marker = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(leaderEpoch)
                .putLong(++count)
                .array();
        awaited = ByteBuffer.wrap(marker);
        appender.append(List.of(new Row(CommittedRows.MARKER, marker)), nowMillis, true, this);
    }

    boolean isAwaited(@Nullable ByteBuffer marker) {
        return marker != null && marker.equals(awaited);
    }

    void awaitNone() {
        awaited = null;
    }

    void onLeadingEnded() {
        inFlight = false;
    }

    @Override
    public void appended(Appended outcome) {
        inFlight = false;
    }

    @Override
    public void refused(Refusal refusal) {
        lastRefusal = refusal;
        inFlight = false;
    }
}
