package io.thalweg.broker.app;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/**
 * Bounds what the Raft library says about a voter that is down or stops: it warns several times a second for as long as
 * that lasts. A warning is written when it is new, which means after a minute without it, and once an hour while it
 * goes on. What every restart of a voter causes is first written when it has gone on for two minutes.
 *
 * <p>gRPC logs a stack trace for every new channel to a host name that does not resolve. These are replaced by one line
 * per host, on the same schedule.
 *
 * <p>Named in {@code logback.xml}. Thread-safe.
 */
public final class LibraryWarnings extends TurboFilter {

    private static final String LIBRARY = "org.apache.ratis.";
    /** What a Raft server that is stopping says of each request of its peers, as an error with a stack trace. */
    private static final Pattern STOPPING = Pattern.compile("ServerNotReadyException.*CLOS(ING|ED)", Pattern.DOTALL);
    /** Streams that end, a port that is closed for a while, a log that is behind, and a leadership that moves. */
    private static final Pattern OF_A_RESTART = Pattern.compile(String.join(
            "|",
            "CANCELLED: (client cancelled|RST_STREAM)",
            "UNAVAILABLE: (Channel shutdown|Network closed)",
            "Timed out gracefully shutting down",
            "Stream closed before write",
            "is already CLOSED",
            "Appender is interrupted",
            "Connection refused",
            "Follower failed \\(",
            "received (INCONSISTENCY|NOT_LEADER) reply",
            "Failed to recognize \\S+ as leader for \\w+ since peerTerm"));
    /** Counters; not who speaks to whom, which comes before the first colon. */
    private static final Pattern CHANGING = Pattern.compile("\\(Repeated[^)]*\\)|[0-9.]+|\\s+");

    /** The logger of gRPC, and of the copy of gRPC in the Raft library. */
    private static final String CHANNEL_LOGGER = "io.grpc.internal.ManagedChannelImpl";

    /** The host in the descriptions of gRPC's resolver and of the voters' resolver. */
    private static final Pattern UNRESOLVED_HOST =
            Pattern.compile("Failed to resolve name.*?(?:Unable to resolve host|no address of voter \\S+) ([^\\s,]+)");

    private static final long NEW_AFTER_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long RESTART_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final long AGAIN_AFTER_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final int MOST_REMEMBERED = 200;

    private final LongSupplier nanoClock;
    private final Map<String, Seen> seen = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Seen> eldest) {
            return size() > MOST_REMEMBERED;
        }
    };

    /** When a warning last came, and from when on it is written next. */
    private record Seen(long cameNanos, long dueNanos) {}

    /** For the configuration file. */
    public LibraryWarnings() {
        this(System::nanoTime);
    }

    LibraryWarnings(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] params,
            @Nullable Throwable cause) {
        // Without a text it is only asked whether the level is on.
        if (format == null || !level.isGreaterOrEqual(Level.WARN)) {
            return FilterReply.NEUTRAL;
        }
        if (logger.getName().endsWith(CHANNEL_LOGGER)) {
            Matcher unresolved = UNRESOLVED_HOST.matcher(format);
            if (unresolved.find()) {
                warnUnresolved(logger, unresolved.group(1));
                return FilterReply.DENY;
            }
        }
        if (!logger.getName().startsWith(LIBRARY)) {
            return FilterReply.NEUTRAL;
        }
        // After a text with placeholders, the exception comes as the last parameter.
        FormattingTuple message = MessageFormatter.arrayFormat(format, params);
        String text = message.getMessage() + " " + (cause == null ? message.getThrowable() : cause);
        boolean written = !STOPPING.matcher(text).find()
                && isDue(
                        logger.getName() + stem(text),
                        OF_A_RESTART.matcher(text).find() ? RESTART_NANOS : 0);
        return written ? FilterReply.NEUTRAL : FilterReply.DENY;
    }

    private void warnUnresolved(Logger channel, String host) {
        if (isDue("unresolved " + host, 0)) {
            channel.getLoggerContext()
                    .getLogger(LibraryWarnings.class)
                    .warn(
                            "Cannot resolve the host name {}; retrying. Check its DNS record, or that its pod is"
                                    + " running.",
                            host);
        }
    }

    /** The text without what changes from one warning to the next. */
    private static String stem(String text) {
        int subject = Math.max(0, text.indexOf(": "));
        return text.substring(0, subject)
                + CHANGING.matcher(text.substring(subject)).replaceAll("");
    }

    private synchronized boolean isDue(String warning, long firstAfterNanos) {
        long now = nanoClock.getAsLong();
        Seen before = seen.get(warning);
        long due = before == null || now - before.cameNanos() >= NEW_AFTER_NANOS
                ? now + firstAfterNanos
                : before.dueNanos();
        boolean written = now - due >= 0;
        seen.put(warning, new Seen(now, written ? now + AGAIN_AFTER_NANOS : due));
        return written;
    }
}
