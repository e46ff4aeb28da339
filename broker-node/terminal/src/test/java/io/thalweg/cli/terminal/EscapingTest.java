package io.thalweg.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

/** Names that other users chose must not reorder or control the output of a command. */
final class EscapingTest {
    private static final String NAME = "é" + Character.toString(0x202e) + Character.toString(0x2028)
            + Character.toString(0x1b) + Character.toString(0xe0041) + "$1";
    private static final String ESCAPED = "é\\u202e\\u2028\\u001b\\udb40\\udc41$1";

    @Test
    void shouldEscapeCellsBeforeAligningThem() {
        String text = Table.of("GROUP", "LAG").row(NAME, 1).row("a\nb", 2).text();

        assertThat(text.lines())
                .containsExactly(
                        "GROUP" + " ".repeat(ESCAPED.length() - 5) + "  LAG",
                        ESCAPED + "    1",
                        "a\\u000ab" + " ".repeat(ESCAPED.length() - 8) + "    2");
    }

    @Test
    void shouldEscapeTextAndNotesButKeepTheirLines() {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        Terminal terminal =
                Terminal.of(InputStream.nullInputStream(), out, new PrintStream(err, true, UTF_8), true, true);

        terminal.print("group " + NAME + "\n\tstable\n");
        terminal.note(NAME);

        assertThat(out.toString(UTF_8)).isEqualTo("group " + ESCAPED + "\n\tstable\n");
        assertThat(err.toString(UTF_8).strip()).isEqualTo("note: " + ESCAPED);
    }

    @Test
    void shouldEscapeErrors() {
        assertThat(FailureReport.usage(NAME, "help").text()).startsWith("error: " + ESCAPED + "\n");
    }
}
