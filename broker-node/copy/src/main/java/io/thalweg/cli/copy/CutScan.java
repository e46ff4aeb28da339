package io.thalweg.cli.copy;

import static java.util.Objects.requireNonNull;

import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.SourceBatch;
import io.thalweg.client.api.copy.SourceRead;
import io.thalweg.client.api.copy.StoredBatch;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Finds what a cut excludes from one log. It must see, in order, every batch that is read after the cut was requested.
 * Batches that were read earlier are in the cut. For one thread at a time.
 */
public final class CutScan {
    private static final long NONE = -1;

    private final LogName name;
    private final ClusterCut cut;
    private final ClusterCut.Log range;
    private final NavigableMap<Long, Long> excluded = new TreeMap<>();

    /** The first of the excluded batches that no record of the cut follows yet. */
    private long excludedFrom = NONE;

    private boolean outdated;

    public CutScan(ClusterCut cut, LogName name) {
        this.name = name;
        this.cut = cut;
        this.range = requireNonNull(cut.logs().get(name));
    }

    public long end() {
        return range.end();
    }

    /** Whether the source has lost what is needed to complete the cut. */
    public boolean isOutdated() {
        return outdated;
    }

    public void abandon() {
        outdated = true;
    }

    /**
     * Abandons the cut if the copy starts above it. An application may have deleted input that it processed after the
     * cut, and only a later cut has the output.
     */
    public void requireStart(long copyStart) {
        outdated |= copyStart > range.start();
    }

    /** The log lacks this offset. Abandons the cut, unless the offset was deleted before the cut was taken. */
    public void outOfRange(long offset) {
        outdated |= offset >= range.start();
    }

    /** Returns false, and abandons the cut, if a cleaning or a recovery after the cut has changed these batches. */
    public boolean accepts(SourceRead read) {
        outdated |= read.compactedEnd() > range.stable()
                || read.batches().stream()
                        .map(SourceBatch::batch)
                        .anyMatch(batch -> !batch.control()
                                && batch.offset() < end()
                                && batch.leaderEpoch() > range.leaderEpoch());
        return !outdated;
    }

    public boolean contains(SourceBatch batch) {
        return cut.contains(name, batch);
    }

    /** Adds a batch that has been stored. */
    public void add(SourceBatch read) {
        StoredBatch batch = read.batch();
        if (batch.control() || batch.offset() >= end()) {
            return;
        }
        if (!contains(read)) {
            excludedFrom = excludedFrom == NONE ? batch.offset() : excludedFrom;
        } else if (excludedFrom != NONE) {
            excluded.put(excludedFrom, batch.offset());
            excludedFrom = NONE;
        }
    }

    /** The result ends before trailing excluded batches. */
    public LogCut result() {
        return new LogCut(excludedFrom == NONE ? end() : excludedFrom, new TreeMap<>(excluded));
    }
}
