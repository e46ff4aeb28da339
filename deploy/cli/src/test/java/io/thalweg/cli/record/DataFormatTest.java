package io.thalweg.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DataFormatTest {
    @ParameterizedTest
    @CsvSource({
        "TEXT, é, c3a9",
        "INT, -2147483648, 80000000",
        "INT, 42, 0000002a",
        "LONG, 9223372036854775807, 7fffffffffffffff",
        "LONG, -2, fffffffffffffffe",
        "UUID, 123e4567-e89b-12d3-a456-426614174000, 123e4567e89b12d3a456426614174000",
        "HEX, 00ff1a, 00ff1a",
        "HEX, '', ''",
        "BASE64, AP8a, 00ff1a",
        "LONG, hex:0000002a, 0000002a",
        "UUID, hex:, ''"
    })
    void shouldParseWhatItPrints(DataFormat format, String text, String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);

        assertThat(format.format(bytes)).isEqualTo(text);
        assertThat(format.parse(text.getBytes(UTF_8)).orElseThrow()).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"INT, ' +42 ', 0000002a", "HEX, '00 FF', 00ff", "BASE64, /w, ff"})
    void shouldAcceptOtherSpellings(DataFormat format, String text, String hex) {
        assertThat(format.parse(text.getBytes(UTF_8)).map(HexFormat.of()::formatHex))
                .contains(hex);
    }

    @ParameterizedTest
    @CsvSource({
        "INT, 2147483648",
        "INT, ''",
        "INT, 4.0",
        "INT, ٤٢",
        "LONG, 9223372036854775808",
        "LONG, 0x2a",
        "LONG, hex:2",
        "UUID, 1-2-3-4-5",
        "HEX, abc",
        "HEX, zz",
        "BASE64, A",
        "BASE64, a_b-"
    })
    void shouldRejectInputThatIsNotInTheFormat(DataFormat format, String text) {
        assertThat(format.parse(text.getBytes(UTF_8))).isEmpty();
    }
}
