package io.thalweg.codec.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextFilesTest {
    private static final String TEXT = "a = Zürich\r\nb = 😀\r\n";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void shouldReadTheCharsetThatAMarkDeclares(Charset charset) throws IOException {
        assertThat(TextFiles.decode(("\uFEFF" + TEXT).getBytes(charset))).isEqualTo(TEXT);
        assertThat(TextFiles.decode("\uFEFF".getBytes(charset))).isEmpty();
    }

    @Test
    void shouldReadUtf8WithoutAMark() throws IOException {
        assertThat(TextFiles.decode(TEXT.getBytes(UTF_8))).isEqualTo(TEXT);
        assertThat(TextFiles.decode(new byte[0])).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void shouldNameTheLineOfABadByteAndNoContent(String end) {
        assertThatThrownBy(() -> TextFiles.decode(("a" + end + end + "hunter2é" + end).getBytes(ISO_8859_1)))
                .hasMessage("line 3 is not valid UTF-8; save the file as UTF-8");
    }

    @Test
    void shouldRejectATruncatedCharacter() {
        assertThatThrownBy(() -> TextFiles.decode(Arrays.copyOf("\uFEFFa\nb".getBytes(UTF_16LE), 7)))
                .hasMessageStartingWith("line 2 is not valid UTF-16LE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void shouldNotGuessACharsetWithoutAMark(Charset charset) {
        assertThatThrownBy(() -> TextFiles.decode(TEXT.getBytes(charset)))
                .hasMessageContainingAll("line 1 ", "UTF-16 without a byte-order mark", "save the file as UTF-8");
    }

    @Test
    void shouldLimitTheSize(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "abc");

        assertThat(TextFiles.read(file, 3)).isEqualTo("abc");
        assertThatThrownBy(() -> TextFiles.read(file, 2)).hasMessage("it is larger than 2 bytes");
    }
}
