package io.thalweg.cli.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.api.producer.ProducerRecord;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as editors, Windows and spreadsheets save them. */
final class RecordSourceTest {
    private static final ProducerRecord<byte[], byte[]> EMPTY = ProducerRecord.of("orders", null);
    private static final String CLEAN = "c-42=paid\nc-43=größer 😀\n";

    private List<String> notes = List.of();

    private List<String> read(InputStream in, String separator, RecordSource.Blank blank)
            throws IOException, WrongLine {
        LineFormat format = new KeyedLine(EMPTY, separator, null, RecordFormats.TEXT);
        var checked =
                new CheckedInput(in, blank == RecordSource.Blank.RAW, text -> new RecordSource(text, format, blank));
        RecordSource source = separator.isEmpty() ? checked.records() : checked.lookThrough();
        List<String> read = new ArrayList<>();
        for (ProducerRecord<byte[], byte[]> record = source.next(); record != null; record = source.next()) {
            byte[] key = record.key();
            String value = new String(record.value(), StandardCharsets.UTF_8);
            read.add(key == null ? value : new String(key, StandardCharsets.UTF_8) + "→" + value);
        }
        notes = source.notes();
        return read;
    }

    private List<String> keyed(byte[] input) throws IOException, WrongLine {
        return read(new ByteArrayInputStream(input), "=", RecordSource.Blank.SKIPPED);
    }

    private List<String> values(String input) throws IOException, WrongLine {
        return read(new ByteArrayInputStream(bytes(input)), "", RecordSource.Blank.VALUE);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void shouldReadTheSameBehindAByteOrderMark(String charset) throws IOException, WrongLine {
        assertThat(keyed(("\ufeff" + CLEAN).getBytes(Charset.forName(charset))))
                .isEqualTo(keyed(bytes(CLEAN)))
                .containsExactly("c-42→paid", "c-43→größer 😀");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void shouldRefuseUtf16WithoutAMark(String charset) {
        assertThatThrownBy(() -> keyed(CLEAN.getBytes(Charset.forName(charset))))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(charset);
    }

    @Test
    void shouldNameTheLineOfATruncatedCharacterInUtf16() {
        byte[] text = ("\ufeff" + "k=😀\n".repeat(5_000) + "k").getBytes(StandardCharsets.UTF_16LE);

        assertThatThrownBy(() -> keyed(Arrays.copyOf(text, text.length - 1)))
                .hasMessageContainingAll("UTF-16LE", "line 5001 ");
    }

    @Test
    void shouldReadTheSameWithWindowsLineEndsAndEmptyLines() throws IOException, WrongLine {
        assertThat(keyed(bytes("\r\nc-42=paid\r\n\r\nc-43=größer 😀\r\n\r\n"))).isEqualTo(keyed(bytes(CLEAN)));
        assertThat(keyed(bytes("c-42=paid\r\n \t\r\n"))).containsExactly("c-42→paid");
        assertThat(notes)
                .satisfiesExactly(
                        note -> assertThat(note).contains("carriage returns"),
                        note -> assertThat(note).contains("1 empty lines were skipped"));
    }

    @Test
    void shouldTellAnEmptyValueFromAnEmptyLineAtTheEnd() throws IOException, WrongLine {
        assertThat(values("a\n\nb\n\n\n")).containsExactly("a", "", "b");
        assertThat(notes).hasSize(2);
        assertThat(values("\n")).containsExactly("");
        assertThat(values("a")).containsExactly("a");
        assertThat(values("")).isEmpty();
    }

    /** As of {@code tail -f}: the next line may come in an hour. */
    @Test
    void shouldNotWaitForTheNextLine() throws IOException, WrongLine {
        var quiet = new InputStream() {
            private final InputStream first = new ByteArrayInputStream(bytes("a=1\nb=2\n"));

            @Override
            public int read() {
                throw new AssertionError("reads on");
            }

            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                int count = first.read(target, from, length);
                return count > 0 ? count : read();
            }

            @Override
            public int available() throws IOException {
                return first.available();
            }
        };
        var checked = new CheckedInput(
                quiet,
                false,
                text -> new RecordSource(
                        text, new KeyedLine(EMPTY, "=", null, RecordFormats.TEXT), RecordSource.Blank.VALUE));
        RecordSource source = checked.lookThrough();

        assertThat(source.next()).isNotNull();
        assertThat(source.next()).isNotNull();
    }

    @Test
    void shouldTakeRawLinesAsTheyAre() throws IOException, WrongLine {
        var in = new ByteArrayInputStream(bytes("\ufeffa\r\n\n"));

        assertThat(read(in, "", RecordSource.Blank.RAW)).containsExactly("\ufeffa\r", "");
    }

    @Test
    void shouldRefuseLinesThatEndWithCarriageReturnsAlone() {
        assertThatThrownBy(() -> values("a\rb\rc\r")).isInstanceOf(WrongLine.class);
    }

    @Test
    void shouldFindAWrongLineOfAPipeBeforeTheFirstRecord() {
        assertThatThrownBy(() -> keyed(bytes("a=1\n\nb\nc=3\n")))
                .isInstanceOfSatisfying(
                        WrongLine.class, wrong -> assertThat(wrong.line()).isEqualTo(3));
    }

    @Test
    void shouldLookThroughAWholeFileAndReadItAgain(@TempDir Path folder) throws IOException, WrongLine {
        // given
        Path good = Files.writeString(folder.resolve("good"), "\ufeffa=1\nb=2");
        Path bad = Files.writeString(folder.resolve("bad"), ("a=" + "1".repeat(1_000) + "\n").repeat(5_000) + "b");

        // when, then
        try (var in = new FileInputStream(good.toFile())) {
            assertThat(read(in, "=", RecordSource.Blank.SKIPPED)).containsExactly("a→1", "b→2");
        }
        try (var in = new FileInputStream(bad.toFile())) {
            assertThatThrownBy(() -> read(in, "=", RecordSource.Blank.SKIPPED))
                    .isInstanceOfSatisfying(
                            WrongLine.class, wrong -> assertThat(wrong.line()).isEqualTo(5_001));
        }
    }
}
