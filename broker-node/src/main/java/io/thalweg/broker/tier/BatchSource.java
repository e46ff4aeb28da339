package io.thalweg.broker.tier;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.record.LogId;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/** The batches of one log, from which a segment is written. Each batch is read at least twice. */
@FunctionalInterface
public interface BatchSource {

    /** As {@link LogStore#read(LogId, long, long, int, IntFunction)}. */
    LogSlice read(long fromOffset, long endOffsetExclusive, int maxBytes, IntFunction<ByteBuffer> memory);

    static BatchSource of(LogStore store, LogId log) {
        return (from, end, maxBytes, memory) -> store.read(log, from, end, maxBytes, memory);
    }
}
