package io.thalweg.codec.varint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VarintsTest {

    @ParameterizedTest
    @CsvSource({
        "0, 00",
        "127, 7f",
        "128, 8001",
        "300, ac02",
        "16384, 808001",
        "9223372036854775807, ffffffffffffffff7f",
        "-1, ffffffffffffffffff01",
        "-9223372036854775808, 80808080808080808001"
    })
    void shouldWriteAndReadTheBytesOfProtobuf(long value, String hex) {
        byte[] expected = HexFormat.of().parseHex(hex);
        byte[] array = new byte[Varints.size(value)];
        var stream = new ByteArrayOutputStream();
        Varints.write(stream, value);

        assertThat(Varints.write(array, 0, value)).isEqualTo(expected.length);
        assertThat(array).isEqualTo(expected);
        assertThat(stream.toByteArray()).isEqualTo(expected);
        assertThat(Varints.write(ByteBuffer.allocate(expected.length), value).array())
                .isEqualTo(expected);
        assertThat(Varints.read(ByteBuffer.wrap(expected))).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "-1, 1", "1, 2", "-2, 3", "9223372036854775807, -2", "-9223372036854775808, -1"})
    void shouldZigzag(long value, long mapped) {
        assertThat(Varints.zigzag(value)).isEqualTo(mapped);
        assertThat(Varints.unzigzag(mapped)).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource({"'', truncated", "80, truncated", "8080808080808080808000, too long"})
    void shouldThrowTheExceptionOfTheCaller(String hex, String problem) {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex));

        assertThatThrownBy(() -> Varints.read(bytes, IOException::new))
                .isInstanceOf(IOException.class)
                .hasMessage("a number is " + problem);
    }
}
