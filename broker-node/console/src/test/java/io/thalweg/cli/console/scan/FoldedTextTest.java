package io.thalweg.cli.console.scan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FoldedTextTest {
    @ParameterizedTest
    @CsvSource({
        "émile, Dear ÉMILE, true",
        "ÉMILE, émile, true",
        "emile, émile, false",
        "strasse, Straße 1, true",
        "straße, STRASSE, true",
        "STRAẞE, straße, true",
        "οδος, ΟΔΟΣ, true",
        "привет, ПРИВЕТ, true",
        "file, ﬁle, true",
        "ss, sß, true",
        "sss, ß, false",
        "𐐨, 𐐀, true",
        "東京, 東東京, true",
        "ééa, éÉÉA, true",
        "{, [, false"
    })
    void shouldIgnoreCaseInEveryScript(String text, String content, boolean found) {
        assertThat(new FoldedText(text).isIn(ByteBuffer.wrap(content.getBytes(UTF_8))))
                .isEqualTo(found);
    }

    @ParameterizedTest
    @CsvSource({"ffc3c389, true", "e2c389, true", "80c389f0, true", "c3, false", "c3ff89, false", "f7bfbfbf, false"})
    void shouldSkipMalformedBytes(String hex, boolean found) {
        assertThat(new FoldedText("é").isIn(ByteBuffer.wrap(HexFormat.of().parseHex(hex))))
                .isEqualTo(found);
    }
}
