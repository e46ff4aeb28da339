package io.thalweg.broker.app;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import io.thalweg.broker.security.audit.LogText;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link LogText} to every message and exception in a text log, so that no log statement of the broker or a
 * library has to remember it.
 */
public final class LogEscaping {
    private LogEscaping() {}

    /** Must run before Logback is configured. It also covers a configuration file that the operator wrote. */
    static void install() {
        for (String word : List.of("m", "msg", "message")) {
            PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put(word, Messages::new);
        }
        for (String word : List.of("ex", "exception", "throwable")) {
            PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put(word, Exceptions::new);
        }
    }

    /** Returns the exception with escaped messages, including those of its causes and suppressed exceptions. */
    static IThrowableProxy escaped(IThrowableProxy exception) {
        return new EscapedException(exception);
    }

    /** Replaces {@code %msg}. The command line names it in its {@code logback.xml}. */
    public static final class Messages extends MessageConverter {
        @Override
        public String convert(ILoggingEvent event) {
            return LogText.escape(String.valueOf(event.getFormattedMessage()));
        }
    }

    /** Replaces {@code %ex}. The command line names it in its {@code logback.xml}. */
    public static final class Exceptions extends ThrowableProxyConverter {
        @Override
        protected String throwableProxyToString(IThrowableProxy exception) {
            return super.throwableProxyToString(escaped(exception));
        }
    }

    private record EscapedException(IThrowableProxy original) implements IThrowableProxy {
        @Override
        public @Nullable String getMessage() {
            return escape(original.getMessage());
        }

        @Override
        public @Nullable String getOverridingMessage() {
            return escape(original.getOverridingMessage());
        }

        private static @Nullable String escape(@Nullable String message) {
            return message == null ? null : LogText.escape(message);
        }

        @Override
        public String getClassName() {
            return original.getClassName();
        }

        @Override
        public StackTraceElementProxy[] getStackTraceElementProxyArray() {
            return original.getStackTraceElementProxyArray();
        }

        @Override
        public int getCommonFrames() {
            return original.getCommonFrames();
        }

        @Override
        public @Nullable IThrowableProxy getCause() {
            IThrowableProxy cause = original.getCause();
            return cause == null ? null : escaped(cause);
        }

        @Override
        public IThrowableProxy[] getSuppressed() {
            IThrowableProxy[] suppressed = original.getSuppressed();
            return suppressed == null
                    ? new IThrowableProxy[0]
                    : Arrays.stream(suppressed).map(LogEscaping::escaped).toArray(IThrowableProxy[]::new);
        }

        @Override
        public boolean isCyclic() {
            return original.isCyclic();
        }
    }
}
