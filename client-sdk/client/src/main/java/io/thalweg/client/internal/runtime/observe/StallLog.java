package io.thalweg.client.internal.runtime.observe;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Warns of the stalls of one consumer or listener, at most once in five minutes. Not thread-safe. */
public final class StallLog {
    private static final long INTERVAL_NANOS = 300_000_000_000L;

    private final Logger log;
    private boolean warned;
    private long warnedNanos;

    public StallLog(Logger log) {
        this.log = log;
    }

    /** Logs the message with the current stack of the thread, unless the last warning is recent. */
    public void warn(long nowNanos, String message, @Nullable Thread thread) {
        if (!warned || nowNanos - warnedNanos >= INTERVAL_NANOS) {
            warned = true;
            warnedNanos = nowNanos;
            log.warn("{}{}", message, stackOf(thread));
        }
    }

    /** Returns the frames of the thread, each on a new line. */
    public static String stackOf(@Nullable Thread thread) {
        StringBuilder stack = new StringBuilder();
        if (thread != null) {
            for (StackTraceElement frame : thread.getStackTrace()) {
                stack.append(System.lineSeparator()).append("\tat ").append(frame);
            }
        }
        return stack.toString();
    }
}
