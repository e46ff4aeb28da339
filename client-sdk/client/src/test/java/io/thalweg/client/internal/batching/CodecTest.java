package io.thalweg.client.internal.batching;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.github.luben.zstd.ZstdOutputStream;
import io.thalweg.codec.compression.Codec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Record sections as libraries of other languages pack them by default, and damaged ones. */
final class CodecTest {
    private static byte[] unpack(Codec codec, byte[] packed) throws IOException {
        byte[] framed = new byte[packed.length + 7];
        System.arraycopy(packed, 0, framed, 3, packed.length);
        return codec.decompress(framed, 3, packed.length, FetchedBatch.MAX_SECTION_BYTES);
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(all::writeBytes);
        return all.toByteArray();
    }

    private interface Packer {
        OutputStream to(OutputStream out) throws IOException;
    }

    /** The data in two halves, each packed on its own. */
    private static byte[] twice(byte[] data, Packer packer) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        for (int half = 0; half < 2; half++) {
            try (OutputStream out = packer.to(packed)) {
                out.write(data, half * (data.length / 2), data.length / 2);
            }
        }
        return packed.toByteArray();
    }

    @Test
    void shouldSurviveCountlessEmptyGzipMembers() throws IOException {
        byte[][] members = new byte[25_000][];
        Arrays.fill(members, twice(new byte[0], GZIPOutputStream::new));

        // Newer JDKs read them in a loop and find nothing.
        Throwable thrown = catchThrowable(
                () -> assertThat(unpack(Codec.GZIP, join(members))).isEmpty());

        assertThat(thrown == null || thrown instanceof IOException)
                .as("%s", thrown)
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {LinkedFrames.LINKED, LinkedFrames.CHECKED, LinkedFrames.HIGH})
    void shouldUnpackLz4BlocksThatAreLinked(String frame) throws Exception {
        assertThat(unpack(Codec.LZ4, LinkedFrames.decode(frame))).isEqualTo(LinkedFrames.section());
    }

    @Test
    void shouldUnpackLz4FramesInARowAndSkipWhatIsNone() throws Exception {
        byte[] skipped = {0x5a, 0x2a, 0x4d, 0x18, 3, 0, 0, 0, 7, 7, 7};
        byte[] one = LinkedFrames.decode(LinkedFrames.CHECKED);

        assertThat(unpack(Codec.LZ4, join(skipped, one, one)))
                .isEqualTo(join(LinkedFrames.section(), LinkedFrames.section()));
    }

    @Test
    void shouldUnpackSeveralMembersAndFramesInARow() throws Exception {
        byte[] data = new byte[300_000];
        new Random(7).nextBytes(data);
        Arrays.fill(data, 0, 200_000, (byte) 'r');

        assertThat(unpack(Codec.GZIP, twice(data, GZIPOutputStream::new))).isEqualTo(data);
        assertThat(unpack(Codec.ZSTD, twice(data, ZstdOutputStream::new))).isEqualTo(data);
        assertThat(unpack(Codec.LZ4, twice(data, LZ4FrameOutputStream::new))).isEqualTo(data);
    }

    @Test
    void shouldRefuseEveryLz4FrameThatIsCutOff() {
        byte[] frame = LinkedFrames.decode(LinkedFrames.CHECKED);
        for (int length = 0; length < frame.length; length++) {
            byte[] cut = Arrays.copyOf(frame, length);
            assertThatThrownBy(() -> unpack(Codec.LZ4, cut)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void shouldNoticeEveryDamagedByteOfACheckedLz4Frame() {
        byte[] frame = LinkedFrames.decode(LinkedFrames.CHECKED);
        for (int i = 0; i < frame.length; i++) {
            byte[] damaged = frame.clone();
            damaged[i] ^= 0x21;
            assertThatThrownBy(() -> unpack(Codec.LZ4, damaged)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void shouldNeverDoMoreThanFailForADamagedLz4FrameWithoutChecksums() {
        byte[] frame = LinkedFrames.decode(LinkedFrames.LINKED);
        Random random = new Random(11);
        for (int i = 0; i < 3_000; i++) {
            byte[] damaged = frame.clone();
            damaged[7 + random.nextInt(frame.length - 7)] = (byte) random.nextInt();
            try {
                assertThat(unpack(Codec.LZ4, damaged).length).isLessThanOrEqualTo(FetchedBatch.MAX_SECTION_BYTES);
            } catch (IOException e) {
                assertThat(e.getMessage()).isNotEmpty();
            }
        }
    }

    @Test
    void shouldStopAtTheBoundOfASection() throws Exception {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new LZ4FrameOutputStream(packed)) {
            for (int i = 0; i <= FetchedBatch.MAX_SECTION_BYTES >> 20; i++) {
                out.write(new byte[1 << 20]);
            }
        }
        assertThatThrownBy(() -> unpack(Codec.LZ4, packed.toByteArray())).hasMessageContaining("more than 67108864");
    }
}
