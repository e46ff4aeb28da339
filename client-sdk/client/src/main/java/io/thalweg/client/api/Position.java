package io.thalweg.client.api;

import java.time.Instant;
import java.util.Objects;

/** A position in a partition: the start, the end, an offset or a timestamp. */
public sealed interface Position {
    /** Returns the position of the oldest retained record. */
    static Position earliest() {
        return new Earliest();
    }

    /** Returns the position after the last committed record. */
    static Position latest() {
        return new Latest();
    }

    /** Returns the position at this offset. */
    static Position offset(long offset) {
        return new AtOffset(offset);
    }

    /**
     * Returns the position of the first record created at or after this time, or the latest position if there is no
     * such record.
     */
    static Position time(Instant time) {
        return new AtTime(time);
    }

    /** Calls the handler method for this kind of position. */
    <R> R dispatch(Handler<R> handler);

    /** A visitor with one method for each kind of position. */
    interface Handler<R> {
        R onEarliest();

        R onLatest();

        R onOffset(long offset);

        R onTime(Instant time);
    }

    /** See {@link Position#earliest()}. */
    record Earliest() implements Position {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onEarliest();
        }
    }

    /** See {@link Position#latest()}. */
    record Latest() implements Position {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onLatest();
        }
    }

    /** See {@link Position#offset(long)}. */
    record AtOffset(long offset) implements Position {
        public AtOffset {
            if (offset < 0) {
                throw new IllegalArgumentException("an offset must not be negative, but is " + offset);
            }
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onOffset(offset);
        }
    }

    /** See {@link Position#time(Instant)}. A time outside the range of record timestamps is clamped to that range. */
    record AtTime(Instant time) implements Position {
        private static final Instant FIRST = Instant.ofEpochMilli(Long.MIN_VALUE);
        private static final Instant LAST = Instant.ofEpochMilli(Long.MAX_VALUE);

        public AtTime {
            Objects.requireNonNull(time, "the time of a position must not be null");
            time = time.isBefore(FIRST) ? FIRST : time.isAfter(LAST) ? LAST : time;
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.onTime(time);
        }
    }
}
