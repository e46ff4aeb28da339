package io.thalweg.broker.log;

import java.util.Set;

/** A queue that has read the whole log, and has finished all records but these. */
public record FixedJobs(boolean ordered, Set<Long> offsets) implements UnfinishedJobs {
    @Override
    public boolean overlaps(long first, long end) {
        return offsets.stream().anyMatch(offset -> offset >= first && offset < end);
    }

    @Override
    public boolean mayWaitForKey(long first, long end) {
        return ordered && overlaps(first, end);
    }
}
