package io.thalweg.codec.compression;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class CodecTest {
    private static final byte[] SECTION = "river ".repeat(30_000).getBytes(UTF_8);

    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldDecompressUpToTheLimitAndNoFurther(Codec codec) throws IOException {
        byte[] compressed = codec.compress(SECTION);

        assertThat(codec.decompress(compressed, 0, compressed.length, SECTION.length))
                .isEqualTo(SECTION);
        assertThatThrownBy(() -> codec.decompress(compressed, 0, compressed.length, SECTION.length - 1))
                .isInstanceOf(SectionTooLargeException.class);
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldCompressOnlyTheGivenRange(Codec codec) throws IOException {
        byte[] compressed = codec.compressRange(SECTION, 3, 100_000);

        assertThat(codec.decompress(compressed, 0, compressed.length, Integer.MAX_VALUE))
                .isEqualTo(Arrays.copyOfRange(SECTION, 3, 100_003));
    }

    @Test
    void shouldRejectASnappyBlockThatDeclaresAnImpossibleSize() {
        byte[] oneMebibyte = {(byte) 0x80, (byte) 0x80, 0x40, 0, 0};

        assertThatThrownBy(() -> Codec.SNAPPY.decompress(oneMebibyte, 0, oneMebibyte.length, Integer.MAX_VALUE))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("5 bytes");
    }

    @Test
    void shouldCompressABatchOfJsonAsWellAsAZstdStream() {
        Random random = new Random(1);
        StringBuilder events = new StringBuilder();
        while (events.length() < 250_000) {
            events.append("{\"id\":\"" + Long.toHexString(random.nextLong()) + "\",\"user\":"
                    + random.nextInt(1_000_000) + "}");
        }
        byte[] section = events.toString().getBytes(UTF_8);

        assertThat(Codec.ZSTD.compressRange(section, 0, section.length).length)
                .isLessThan(Codec.ZSTD.compress(section).length * 102 / 100);
    }

    @Test
    void shouldFindCodecsById() {
        assertThat(Codec.values())
                .allSatisfy(codec -> assertThat(Codec.ofId(codec.id())).isSameAs(codec));
        assertThat(Codec.ofId(-1)).isNull();
        assertThat(Codec.ofId(5)).isNull();
    }
}
