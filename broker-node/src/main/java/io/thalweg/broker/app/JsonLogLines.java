package io.thalweg.broker.app;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.encoder.JsonEscapeUtil;
import io.thalweg.broker.security.audit.LogText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.StringJoiner;
import org.slf4j.LoggerFactory;

/** Writes each event of the log as one JSON object on one line. {@code time} is as in the audit log. Thread-safe. */
final class JsonLogLines extends EncoderBase<ILoggingEvent> {

    /** From now on, for the appenders of the root logger. The audit log has its own, and is JSON already. */
    static void switchOn() {
        if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
            root.iteratorForAppenders().forEachRemaining(appender -> {
                if (appender instanceof OutputStreamAppender<ILoggingEvent> stream) {
                    stream.setEncoder(new JsonLogLines());
                }
            });
        }
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        StringJoiner json = new StringJoiner(",", "{", "}\n")
                .add(field("time", Instant.ofEpochMilli(event.getTimeStamp()).toString()))
                .add(field("level", event.getLevel().toString()))
                .add(field("thread", event.getThreadName()))
                .add(field("logger", event.getLoggerName()))
                .add(field("message", String.valueOf(event.getFormattedMessage())));
        if (event.getThrowableProxy() != null) {
            json.add(field("exception", ThrowableProxyUtil.asString(LogEscaping.escaped(event.getThrowableProxy()))));
        }
        return json.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static String field(String name, String value) {
        return "\"" + name + "\":\"" + LogText.escape(JsonEscapeUtil.jsonEscapeString(value)) + "\"";
    }

    @Override
    public byte[] headerBytes() {
        return new byte[0];
    }

    @Override
    public byte[] footerBytes() {
        return new byte[0];
    }
}
