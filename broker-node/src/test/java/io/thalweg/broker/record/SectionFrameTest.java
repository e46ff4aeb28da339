package io.thalweg.broker.record;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import io.thalweg.broker.record.BatchCheck.Sound;
import io.thalweg.codec.compression.Codec;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Sections as the tools lz4 1.9.4 and zstd 1.5.4 pack them: one record of 2 000 bytes. */
final class SectionFrameTest {
    private static final String LZ4_LINKED = """
            BCJNGGBAgp8AAADiCtMPEtAPcml2ZXIgMCAIABMxCAATNAgAEzkIACMxNgkAIzI1CQAECAAjMTgRABMyCAAUMTQAEzcRABUyIgAF
            ZgAEXwAUMRIABCMABAgABRkABSsAFDIrAAVPAARgAAVxAAWCAARGAASkAAW1AAXHAASkAAReAAT4AARlAAQQAAQgAAQwAAVBAAVT
            AARkAA8IAf///////3ZQZXIgMTAAAAAA
            """;
    private static final String LZ4_WITH_SIZE_AND_CHECKSUMS = """
            BCJNGHxA1gcAAAAAAAABnwAAAOIK0w8S0A9yaXZlciAwIAgAEzEIABM0CAATOQgAIzE2CQAjMjUJAAQIACMxOBEAEzIIABQxNAAT
            NxEAFTIiAAVmAARfABQxEgAEIwAECAAFGQAFKwAUMisABU8ABGAABXEABYIABEYABKQABbUABccABKQABF4ABPgABGUABBAABCAA
            BDAABUEABVMABGQADwgB////////dlBlciAxMAVyTZAAAAAAUnPz7g==
            """;
    private static final String LZ4_LEGACY = """
            AiFMGJ8AAADiCtMPEtAPcml2ZXIgMCAIABMxCAATNAgAEzkIACMxNgkAIzI1CQAECAAjMTgRABMyCAAUMTQAEzcRABUyIgAFZgAE
            XwAUMRIABCMABAgABRkABSsAFDIrAAVPAARgAAVxAAWCAARGAASkAAW1AAXHAASkAAReAAT4AARlAAQQAAQgAAQwAAVBAAVTAARk
            AA8IAf///////3ZQZXIgMTA=
            """;
    private static final String ZSTD = """
            KLUv/WTWBl0DAAQCCtMPEtAPcml2ZXIgMCAxNDkxNjI1MTgxNzEyMjIxNCAfAMUurC/gndUXStOAswInQwCQg8x0FBsDiaPIAcJO
            FeNZYoWAUQRqyIlIIsUFiirAk9xVhEG2PQmukMCSMVEZQWYgC8jXhqIEIFqtZQ==
            """;
    private static final String ZSTD_OF_A_STREAM = """
            KLUv/QRYXQMABAIK0w8S0A9yaXZlciAwIDE0OTE2MjUxODE3MTIyMjE0IB8AxS6sL+Cd1RdK04CzAidDAJCDzHQUGwOJo8gBwk4V
            41lihYBRBGrIiUgixQWKKsCT3FWEQbY9Ca6QwJIxURlBZiALyNeGogQgWq1l
            """;
    private static final String ZSTD_WITH_A_DICTIONARY = "KLUv/We0lkoU1gbFAAA4CtMPEtAPdgT8Oy68N9Vg2/OHCacvOQEgWq1l";

    private static final byte[] EMPTY_RECORD = {0x0a, 0};

    @Test
    void shouldTakeWhatLibrariesOfOtherLanguagesWriteAndTheBrokerReads() {
        assertReadable(Codec.LZ4, decode(LZ4_LINKED));
        assertReadable(Codec.LZ4, decode(LZ4_WITH_SIZE_AND_CHECKSUMS));
        assertReadable(Codec.ZSTD, decode(ZSTD));
        assertReadable(Codec.ZSTD, decode(ZSTD_OF_A_STREAM));
    }

    private static void assertReadable(Codec codec, byte[] section) {
        assertThat(problem(codec, section, 1)).isNull();
        assertThat(Sections.decompress(codec, ByteBuffer.wrap(section), 1 << 20).remaining())
                .isEqualTo(2_006);
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldTakeWhatTheBrokerPacksOfAnySize(Codec codec) {
        for (int records = 1; records < 300_000; records = records * 3 + 1) {
            byte[] section = new byte[2 * records];
            for (int i = 0; i < records; i++) {
                System.arraycopy(EMPTY_RECORD, 0, section, 2 * i, 2);
            }
            assertThat(problem(codec, codec.compress(section), records)).isNull();
        }
    }

    @Test
    void shouldNameWhatNoReaderCanUnpack() {
        assertThat(problem(Codec.LZ4, decode(LZ4_LEGACY), 1)).contains("not an LZ4 frame");
        assertThat(problem(Codec.ZSTD, decode(ZSTD_WITH_A_DICTIONARY), 1)).contains("dictionary");
        byte[] window = decode(ZSTD_OF_A_STREAM);
        window[5] = (byte) 0xa0;
        assertThat(problem(Codec.ZSTD, window, 1)).contains("window");
        byte[] checksum = decode(LZ4_LINKED);
        checksum[6]++;
        assertThat(problem(Codec.LZ4, checksum, 1)).contains("checksum");
        byte[] framed = {(byte) 0xff, 6, 0, 0, 's', 'N', 'a', 'P', 'p', 'Y', 1, 7, 0, 0, 1, 2, 3, 4, 10, 1, 0};
        assertThat(problem(Codec.SNAPPY, framed, 1)).isNotNull();
        byte[] xerial = {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 4, 2, 4, 10, 0};
        assertThat(problem(Codec.SNAPPY, xerial, 1)).isNotNull();
    }

    @ParameterizedTest
    @EnumSource(value = Codec.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void shouldRefuseOtherBytesPartsAndTooManyRecordsWithoutAnException(Codec codec) {
        byte[] whole = codec.compress(EMPTY_RECORD);
        for (int length = 0; length < Math.min(10, whole.length); length++) {
            assertThat(problem(codec, Arrays.copyOf(whole, length), 1)).isNotNull();
        }
        assertThat(problem(codec, "these bytes are no frame".getBytes(StandardCharsets.UTF_8), 1))
                .isNotNull();
        for (Codec other : Codec.values()) {
            if (other != codec) {
                assertThat(problem(codec, other.compress(EMPTY_RECORD), 1))
                        .as("%s for %s", other, codec)
                        .isNotNull();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"GZIP", "SNAPPY", "ZSTD"})
    void shouldRefuseASizeAboveTheBoundWhereTheFrameTellsIt(Codec codec) {
        byte[] zeros = new byte[BatchRecords.MAX_SECTION_BYTES + 1];
        Arrays.fill(zeros, (byte) 10);
        byte[] packed = codec == Codec.ZSTD ? Zstd.compress(zeros) : codec.compress(zeros);
        assertThat(problem(codec, packed, 1)).contains("at most 67108864");
    }

    @Test
    void shouldRefuseAZstdFrameOfRepeatedBytesAboveTheBound() {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        frame.writeBytes(new byte[] {0x28, (byte) 0xb5, 0x2f, (byte) 0xfd, 0, 0x58});
        int block = (128 << 13) | 2;
        for (int i = 0; i <= 512; i++) {
            int header = block | (i == 512 ? 1 : 0);
            frame.writeBytes(new byte[] {(byte) header, (byte) (header >> 8), (byte) (header >> 16), 10});
        }
        assertThat(problem(Codec.ZSTD, frame.toByteArray(), 1)).contains("at most 67108864");
    }

    @Test
    void shouldRefuseABatchAtTheDoorAndTakeItFromABrokerThatHasIt() {
        RecordBatch sound = BatchFixtures.threeRecords().codec(Codec.ZSTD).build();
        ByteBuffer bytes = BatchFixtures.copy(sound);
        bytes.put(BatchHeader.BYTES, (byte) 0);
        bytes.putInt(BatchHeader.CRC_OFFSET, RecordBatch.wrap(bytes).computeCrc(BatchFixtures.SEED));

        BatchCheck atTheDoor = BatchValidator.validate(bytes, BatchFixtures.SEED, 1 << 20);
        BatchCheck stored = BatchValidator.validateStored(RecordBatch.wrap(bytes), BatchFixtures.SEED);

        assertThat(atTheDoor).isInstanceOfSatisfying(BatchProblem.class, problem -> {
            assertThat(problem.cause()).isEqualTo(BatchProblem.Cause.INVALID_HEADER);
            assertThat(problem.message()).contains("ZSTD", "not a zstd frame");
        });
        assertThat(stored).isInstanceOf(Sound.class);
    }

    private static @Nullable String problem(Codec codec, byte[] section, int records) {
        return SectionFrame.problem(codec, ByteBuffer.wrap(section), records);
    }

    private static byte[] decode(String base64) {
        return Base64.getMimeDecoder().decode(base64);
    }
}
