package io.thalweg.broker.keys;

import io.thalweg.broker.record.PlainRecord;

/** A record that a lookup has found, in memory of its own. */
public record KeyedRecord(long offset, PlainRecord content, long appendTimeMillis, long leaderEpoch) {
    public boolean isTombstone() {
        return content.value() == null;
    }
}
