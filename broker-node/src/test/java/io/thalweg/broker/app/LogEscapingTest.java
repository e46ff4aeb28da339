package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogEscapingTest {

    @ParameterizedTest
    @ValueSource(ints = {0, '\r', 0x1b, 0x7f, 0x85, 0x61c, 0x200b, 0x2028, 0x2029, 0x202e, 0x2066, 0xd800, 0xe0041})
    void shouldEscapeACharacterThatIsNotText(int point) {
        assertThat(line("a" + Character.toString(point) + "b", null)).matches("of a(\\\\u[0-9a-f]{4})+b\\n");
    }

    @Test
    void shouldKeepTextOfAnyScript() {
        String text = "ä \"注文\" \\ " + Character.toString(0x1f600);

        assertThat(line(text, null)).isEqualTo("of " + text + "\n");
    }

    @Test
    void shouldKeepAStackTraceButLetNoMessageStartALine() {
        var problem = new IOException("one\nforged", new IllegalStateException("two\nforged"));
        problem.addSuppressed(new IllegalStateException("three\nforged"));

        assertThat(line("zero\nforged", problem))
                .contains("zero\\nforged", "one\\nforged", "two\\nforged", "three\\nforged", "\n\tat ", "\nCaused by: ")
                .doesNotContain("\nforged");
    }

    private static String line(String text, @Nullable Throwable problem) {
        LogEscaping.install();
        var context = new LoggerContext();
        var layout = new PatternLayout();
        layout.setContext(context);
        layout.setPattern("%msg%n%ex{30}");
        layout.start();
        return layout.doLayout(
                new LoggingEvent("", context.getLogger("group"), Level.WARN, "of {}", problem, new Object[] {text}));
    }
}
