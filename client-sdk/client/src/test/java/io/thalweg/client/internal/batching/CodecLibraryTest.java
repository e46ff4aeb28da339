package io.thalweg.client.internal.batching;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.codec.compression.Codec;
import io.thalweg.codec.compression.SectionTooLargeException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CodecLibraryTest {
    private static final int PADDING = 7;

    @ParameterizedTest
    @CsvSource({"SNAPPY, 1", "SNAPPY, 5000000", "ZSTD, 1", "ZSTD, 200000", "ZSTD, 9000000"})
    void shouldExchangeDataWithTheNativeLibrary(Codec codec, int size) throws IOException {
        var java = new CodecLibrary(codec, "noexec", true);
        byte[] section = section(size);

        byte[] written = Objects.requireNonNull(java.compress(padded(section), PADDING, size));

        assertThat(codec.decompress(written, 0, written.length, size)).isEqualTo(section);
        // Producers declare the size of a zstd frame, but brokers that recompress a batch do not.
        for (byte[] compressed : new byte[][] {codec.compressRange(section, 0, size), codec.compress(section)}) {
            assertThat(java.decompress(padded(compressed), PADDING, compressed.length, size))
                    .isEqualTo(section);
        }
    }

    @ParameterizedTest
    @CsvSource({"SNAPPY", "ZSTD"})
    void shouldRejectASectionThatIsTooLargeOrTruncated(Codec codec) {
        var java = new CodecLibrary(codec, "noexec", true);
        byte[] compressed = codec.compress(section(1000));

        assertThatThrownBy(() -> java.decompress(compressed, 0, compressed.length, 999))
                .isInstanceOf(SectionTooLargeException.class);
        assertThatThrownBy(() -> java.decompress(compressed, 0, compressed.length - 5, 1000))
                .isInstanceOf(Exception.class);
    }

    @Test
    void shouldSendUncompressedAndNameTheRemedyIfNoLibraryWorks() {
        var missing = new CodecLibrary(Codec.LZ4, "the jar is excluded", false);

        assertThat(missing.compress(new byte[100], 0, 100)).isNull();
        assertThatThrownBy(() -> missing.decompress(new byte[100], 0, 100, 1000))
                .isInstanceOfSatisfying(
                        ThalwegException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.INVALID_CONFIG))
                .hasMessageContainingAll("the jar is excluded", "java.io.tmpdir");
    }

    private static byte[] section(int size) {
        Random random = new Random(size);
        StringBuilder text = new StringBuilder();
        while (text.length() < size) {
            text.append("{\"customer\":\"a name that repeats\",\"cents\":").append(random.nextInt(10_000));
        }
        return Arrays.copyOf(text.toString().getBytes(UTF_8), size);
    }

    private static byte[] padded(byte[] data) {
        byte[] padded = new byte[data.length + 2 * PADDING];
        System.arraycopy(data, 0, padded, PADDING, data.length);
        return padded;
    }
}
