package io.thalweg.broker.runtime.coordinator;

import org.slf4j.Logger;

/** Logs the exceptions of a partition's shards, with stack traces at a limited rate. Not thread-safe. */
final class ShardFailureLog {
    private static final long STACK_TRACE_INTERVAL_MILLIS = 10_000;

    private final Logger log;
    private final MemberLog notes;
    private final String partition;
    private long nextStackTraceMillis = Long.MIN_VALUE;

    ShardFailureLog(Logger log, MemberLog notes, String partition) {
        this.log = log;
        this.notes = notes;
        this.partition = partition;
    }

    void write(RuntimeException e, long nowMillis) {
        if (nowMillis >= nextStackTraceMillis) {
            nextStackTraceMillis = nowMillis + STACK_TRACE_INTERVAL_MILLIS;
            log.error("The coordinator of {} failed, and reloads its state", partition, e);
        } else {
            notes.write("The coordinator of " + partition + " failed again: " + e, nowMillis);
        }
    }
}
