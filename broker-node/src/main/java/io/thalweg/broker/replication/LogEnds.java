package io.thalweg.broker.replication;

/** The end of a log, three times: {@code durable <= written <= requested}. */
final class LogEnds {
    /** What was asked of the store. */
    private long requested;
    /** What the store has written. */
    private long written;
    /** What survives a power loss. */
    private long durable;

    /** Log end that each write brought, by its sequence, until it is durable. */
    private final LongPairs unsynced = new LongPairs();

    /** @param recovered end of a log that is durable as a whole */
    LogEnds(long recovered) {
        requested = recovered;
        written = recovered;
        durable = recovered;
    }

    void appendedTo(long offset) {
        requested = offset;
    }

    void cutTo(long offset) {
        requested = offset;
        written = Math.min(written, offset);
        durable = Math.min(durable, offset);
        unsynced.lowerValuesTo(offset);
    }

    /** The log was dropped and begins here. Until that write is synced, a power failure brings the old log back. */
    void restartAt(long offset) {
        requested = offset;
        written = 0;
        durable = 0;
        unsynced.clear();
    }

    /** Everything asked for so far is in the write with this number. */
    void written(long sequence) {
        written = requested;
        unsynced.put(sequence, requested);
    }

    /** Every write up to this number is durable. */
    void synced(long sequence) {
        while (awaitsSync() && unsynced.firstKey() <= sequence) {
            durable = Math.max(durable, unsynced.value(0));
            unsynced.removeFirst();
        }
    }

    boolean awaitsSync() {
        return unsynced.size() > 0;
    }

    long requested() {
        return requested;
    }

    long written() {
        return written;
    }

    long durable() {
        return durable;
    }
}
