package io.thalweg.broker.runtime.coordinator;

import java.util.function.Consumer;

/** Logs changes of members and aborted transactions, at a rate that cannot fill the log. Not thread-safe. */
final class MemberLog {

    static final int LINES_PER_MINUTE = 60;
    private static final long MINUTE_MILLIS = 60_000;

    private final Consumer<String> log;
    private long beganMillis;
    private long lines;

    MemberLog(Consumer<String> log) {
        this.log = log;
    }

    void write(String line, long nowMillis) {
        onTick(nowMillis);
        if (lines == 0) {
            beganMillis = nowMillis;
        }
        if (++lines <= LINES_PER_MINUTE) {
            log.accept(line);
        }
    }

    void onTick(long nowMillis) {
        if (nowMillis - beganMillis >= MINUTE_MILLIS) {
            if (lines > LINES_PER_MINUTE) {
                log.accept((lines - LINES_PER_MINUTE) + " more changes of members and transactions within a minute");
            }
            lines = 0;
        }
    }
}
