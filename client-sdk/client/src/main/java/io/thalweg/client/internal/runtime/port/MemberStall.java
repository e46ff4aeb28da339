package io.thalweg.client.internal.runtime.port;

/**
 * What a heartbeat reports about an application that makes no progress.
 *
 * @param millis the duration of the stall so far
 * @param detail text for operators, such as the thread or the record
 */
public record MemberStall(Cause cause, long millis, String detail) {
    /** A shorter delay is not a stall. */
    public static final long THRESHOLD_NANOS = 30_000_000_000L;

    public enum Cause {
        NOT_POLLING,
        HANDLER_RUNNING
    }
}
