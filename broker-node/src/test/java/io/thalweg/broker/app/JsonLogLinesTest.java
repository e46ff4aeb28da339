package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import org.junit.jupiter.api.Test;

final class JsonLogLinesTest {

    @Test
    void shouldKeepAnyMessageAndItsExceptionOnOneLine() throws ParseException {
        String text = "\"ä\" \\ \n\t" + (char) 1 + "\u0085\u2028\u202e";
        var event = new LoggingEvent(
                "", new LoggerContext().getLogger("store"), Level.WARN, "of {}", new IOException("full"), new Object[] {
                    text
                });
        event.setTimeStamp(1_500);

        String line = new String(new JsonLogLines().encode(event), StandardCharsets.UTF_8);

        assertThat(line).hasLineCount(1).endsWith("\n").doesNotContain("\u0085", "\u2028", "\u202e");
        assertThat(JSONObjectUtils.parse(line))
                .containsEntry("time", "1970-01-01T00:00:01.500Z")
                .containsEntry("level", "WARN")
                .containsEntry("message", "of " + text)
                .extractingByKey("exception")
                .asString()
                .contains("IOException: full", "\tat ");
    }
}
