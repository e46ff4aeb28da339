package io.thalweg.broker.app;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.EncoderBase;
import io.thalweg.broker.security.audit.LogText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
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
        String line = LogText.jsonObject(false, json -> {
            json.writeStringProperty(
                            "time", Instant.ofEpochMilli(event.getTimeStamp()).toString())
                    .writeStringProperty("level", event.getLevel().toString())
                    .writeStringProperty("thread", event.getThreadName())
                    .writeStringProperty("logger", event.getLoggerName())
                    .writeStringProperty("message", String.valueOf(event.getFormattedMessage()));
            if (event.getThrowableProxy() != null) {
                json.writeStringProperty(
                        "exception", ThrowableProxyUtil.asString(LogEscaping.escaped(event.getThrowableProxy())));
            }
        });
        return (line + "\n").getBytes(StandardCharsets.UTF_8);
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
