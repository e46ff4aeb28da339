package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import ch.qos.logback.core.spi.FilterReply;
import io.grpc.Status;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LibraryWarningsTest {
    private static final String APPENDER = "org.apache.ratis.grpc.server.GrpcLogAppender";

    private final LoggerContext context = new LoggerContext();
    private long seconds = 1;
    private final LibraryWarnings warnings = new LibraryWarnings(() -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void shouldWriteAWarningOnceAnHourWhileItGoesOn() {
        int written = 0;
        for (int count = 0; count < 7_300; count++) {
            seconds++;
            written += isWritten(APPENDER, failed("1-a@group->2-b", count)) ? 1 : 0;
        }

        assertThat(written).isEqualTo(3);
    }

    @Test
    void shouldWriteAWarningAgainAfterAMinuteWithoutIt() {
        isWritten(APPENDER, failed("1-a@group->2-b", 1));
        seconds += 59;
        boolean goesOn = isWritten(APPENDER, failed("1-a@group->2-b", 2));
        seconds += 60;
        boolean isNew = isWritten(APPENDER, failed("1-a@group->2-b", 3));

        assertThat(goesOn).isFalse();
        assertThat(isNew).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "APPEND_ENTRIES onError, lastRequest: null: StatusRuntimeException: CANCELLED: client cancelled",
                "Failed appendEntries: UNAVAILABLE: io exception\n  Caused by: Connection refused: /127.0.0.1:7602",
                "Follower failed (request=null, errorCount=1); keep nextIndex (164) unchanged and retry.",
                "received INCONSISTENCY reply with nextIndex 96, errorCount=1, request=null"
            })
    void shouldWriteWhatARestartCausesOnlyWhenItLasts(String warning) {
        List<Long> written = new ArrayList<>();
        for (seconds = 0; seconds < 600; seconds += 5) {
            if (isWritten(APPENDER, "1-a@group->2-b: " + warning)) {
                written.add(seconds);
            }
        }

        assertThat(written).containsExactly(120L);
    }

    @Test
    void shouldWriteAFailedHandshakeAtOnce() {
        assertThat(isWritten(APPENDER, "2-b: UNAVAILABLE: io exception\n  Caused by: SSLHandshakeException"))
                .isTrue();
    }

    @Test
    void shouldTellOneVoterFromAnotherAndOneProblemFromAnother() {
        isWritten(APPENDER, failed("1-a@group->2-b", 1));

        assertThat(isWritten(APPENDER, failed("1-a@group->3-c", 1))).isTrue();
        assertThat(isWritten(APPENDER, "1-a@group->2-b: the follower has another log"))
                .isTrue();
    }

    @Test
    void shouldNotWriteWhatAStoppingServerSaysOfEachRequest() {
        Throwable closing = new ServerNotReadyException("2-b is not in [RUNNING]: current state is CLOSING");
        Throwable starting = new ServerNotReadyException("2-b is not in [RUNNING]: current state is STARTING");

        assertThat(decide("org.apache.ratis.server.RaftServer$Division", Level.ERROR, "{}: failed", closing))
                .isEqualTo(FilterReply.DENY);
        assertThat(decide("org.apache.ratis.server.RaftServer$Division", Level.ERROR, "{}: failed", starting))
                .isEqualTo(FilterReply.NEUTRAL);
    }

    @Test
    void shouldFindTheExceptionAmongTheParameters() {
        Logger logger = context.getLogger("org.apache.ratis.server.RaftServer$Division");
        Object[] parameters = {"2-b", new ServerNotReadyException("current state is CLOSING")};

        assertThat(warnings.decide(null, logger, Level.ERROR, "{}: failed", parameters, null))
                .isEqualTo(FilterReply.DENY);
    }

    @Test
    void shouldLeaveTheBrokersOwnLinesAlone() {
        String own = "io.thalweg.broker.app.DiskWatch";

        assertThat(isWritten(own, "full")).isTrue();
        assertThat(isWritten(own, "full")).isTrue();
    }

    @Test
    void shouldWriteOneLineForEachHostThatDoesNotResolve() {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(log);
        context.addTurboFilter(warnings);
        Logger grpc = context.getLogger("io.grpc.internal.ManagedChannelImpl");
        Logger ratis = context.getLogger("org.apache.ratis.thirdparty.io.grpc.internal.ManagedChannelImpl");

        for (int channel = 0; channel < 80; channel++, seconds++) {
            grpc.warn(unresolved(channel, "Unable to resolve host b2.test"));
            ratis.warn(unresolved(channel, "no address of voter 2-b: b2.test"));
            grpc.warn(unresolved(channel, "Unable to resolve host b3.test"));
        }
        seconds += 60;
        grpc.warn(unresolved(99, "Unable to resolve host b2.test"));
        grpc.warn("another problem");

        assertThat(log.list)
                .extracting(event -> event.getFormattedMessage().replaceFirst("; retrying.*", ""))
                .containsExactly(
                        "Cannot resolve the host name b2.test",
                        "Cannot resolve the host name b3.test",
                        "Cannot resolve the host name b2.test",
                        "another problem");
    }

    /** The text of gRPC, which includes the stack trace. */
    private static String unresolved(int channel, String description) {
        Status status = Status.UNAVAILABLE.withDescription(description).withCause(new UnknownHostException());
        return "[Channel<" + channel + ">: (target)] Failed to resolve name. status=" + status;
    }

    private static String failed(String who, int count) {
        return who + "-Appender: Timed out appendEntries, errorCount=" + count
                + (count % 2 == 0 ? "" : " (Repeated 8 times in the last 5.001s)");
    }

    private boolean isWritten(String logger, String text) {
        return decide(logger, Level.WARN, text, null) == FilterReply.NEUTRAL;
    }

    private FilterReply decide(String name, Level level, String text, @Nullable Throwable cause) {
        Logger logger = context.getLogger(name);
        return warnings.decide(null, logger, level, text, new Object[] {"2-b"}, cause);
    }

    /** Named as the library's own, which this module does not see. */
    private static final class ServerNotReadyException extends Exception {
        private static final long serialVersionUID = 1;

        ServerNotReadyException(String message) {
            super(message);
        }
    }
}
