package io.thalweg.client.internal.scheduling;

import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.listener.FinishedOffsets;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What is finished in a partition, during one ownership of it: everything below the end, but for the unfinished. */
final class PartitionProgress {
    private static final long UNKNOWN = -1;

    private final FinishedOffsets inherited;
    private final TreeMap<Long, Unfinished> unfinished = new TreeMap<>();

    private long end = UNKNOWN;
    private long leaderEpoch = UNKNOWN;
    private long bytes;
    int active;
    boolean draining;
    boolean dropped;

    /** What the last transaction of this ownership committed. */
    @Nullable
    CommittedOffset committed;

    private static final class Unfinished {
        /** The leader epoch of the record before this one, which a commit of this offset must name. */
        private final long previousEpoch;
        /** A committed record lies between this record and the next unfinished one. */
        private boolean precedesCommitted;

        Unfinished(long previousEpoch) {
            this.previousEpoch = previousEpoch;
        }
    }

    PartitionProgress(FinishedOffsets inherited) {
        this.inherited = inherited;
    }

    /** Notes the next record; false if a former owner has finished it. */
    boolean add(long offset, long epoch, long size) {
        boolean open = !inherited.contains(offset, epoch);
        if (open) {
            unfinished.put(offset, new Unfinished(leaderEpoch));
            bytes += size;
        } else {
            noteCommitted(offset);
        }
        advance(offset + 1, epoch);
        return open;
    }

    void advance(long position, long epoch) {
        if (position > end) {
            end = position;
            leaderEpoch = Math.max(leaderEpoch, epoch);
        }
    }

    void finish(long offset, long size) {
        unfinished.remove(offset);
        bytes -= size;
    }

    /** Notes that every later commit must name the record at this offset. */
    void noteCommitted(long offset) {
        Map.Entry<Long, Unfinished> before = unfinished.lowerEntry(offset);
        if (before != null) {
            before.getValue().precedesCommitted = true;
        }
    }

    /** Returns how many of these ascending offsets have no other unfinished record before them. */
    int leading(long[] offsets) {
        int count = 0;
        for (long offset : unfinished.keySet()) {
            if (count == offsets.length || offsets[count] != offset) {
                break;
            }
            count++;
        }
        return count;
    }

    /**
     * Returns the commit for a transaction that finishes the first {@code count} of these ascending offsets. To save
     * metadata, it omits ranges without records, such as the markers of the input's transactions.
     */
    CommittedOffset commitWith(long[] offsets, int count) {
        FinishedOffsets finished = inherited.from(end, leaderEpoch);
        long first = end;
        long firstEpoch = leaderEpoch;
        long gap = UNKNOWN;
        boolean hasRecords = false;
        int next = 0;
        for (Map.Entry<Long, Unfinished> entry : unfinished.entrySet()) {
            long offset = entry.getKey();
            if (next < count && offsets[next] == offset) {
                next++;
                hasRecords = true;
                continue;
            }
            if (gap == UNKNOWN) {
                first = offset;
                firstEpoch = entry.getValue().previousEpoch;
            } else if (hasRecords) {
                finished.add(gap + 1, offset, leaderEpoch);
            }
            gap = offset;
            hasRecords = entry.getValue().precedesCommitted;
        }
        if (gap != UNKNOWN && hasRecords) {
            finished.add(gap + 1, end, leaderEpoch);
        }
        return finished.commitAt(first, firstEpoch);
    }

    long end() {
        return end;
    }

    int records() {
        return unfinished.size();
    }

    long bytes() {
        return bytes;
    }

    /** The first unfinished offset with all that is finished above it; null while no position is known. */
    @Nullable
    CommittedOffset commit() {
        if (end == UNKNOWN) {
            return null;
        }
        FinishedOffsets finished = inherited.from(end, leaderEpoch);
        if (unfinished.isEmpty()) {
            return finished.commitAt(end, leaderEpoch);
        }
        long next = end;
        for (long offset : unfinished.descendingKeySet()) {
            finished.add(offset + 1, next, leaderEpoch);
            next = offset;
        }
        return finished.commitAt(next, unfinished.firstEntry().getValue().previousEpoch);
    }
}
