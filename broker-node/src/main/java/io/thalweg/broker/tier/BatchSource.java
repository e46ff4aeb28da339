package io.thalweg.broker.tier;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.record.LogId;

/** The batches of one log, from which a segment is written. Each batch is read at least twice. */
@FunctionalInterface
public interface BatchSource {

    /** As {@link LogStore#read(LogId, long, long, int)}. */
    LogSlice read(long fromOffset, long endOffsetExclusive, int maxBytes);

    static BatchSource of(LogStore store, LogId log) {
        return (from, end, maxBytes) -> store.read(log, from, end, maxBytes);
    }
}
