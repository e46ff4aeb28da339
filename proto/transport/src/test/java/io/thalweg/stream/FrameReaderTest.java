package io.thalweg.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FrameReaderTest {
    private final FrameReader reader = new FrameReader(false, null);

    /** Thousands of connections may announce much and send little. */
    @Test
    void shouldHoldLittleForWhatHasOnlyBeenAnnounced() throws IOException {
        assertThat(reader.read(Unpooled.buffer().writeInt(16 << 20).writeByte(1)))
                .isNull();

        assertThat(reader.heldBytes()).isBetween(1, 16 << 10);
    }

    /** TLS delivers pieces of 16 KiB, and a full batch with its envelope is a little more than a power of four. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCopyLittleWhileAFrameGrows(boolean dialled) throws IOException {
        int length = (256 << 10) + 100;
        FrameReader growing = new FrameReader(dialled, null);
        ByteBuf whole = Unpooled.buffer().writeInt(length).writeZero(length);
        Set<Integer> outgrown = new HashSet<>();

        while (growing.read(whole.readSlice(Math.min(16 << 10, whole.readableBytes()))) == null) {
            outgrown.add(growing.heldBytes());
        }
        outgrown.remove(length);

        assertThat(outgrown.stream().mapToInt(Integer::intValue).sum()).isLessThanOrEqualTo(dialled ? 0 : length / 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 1_000, 100_000, 1 << 20})
    void shouldPutAFrameTogetherWhateverItsPieces(int piece) throws IOException {
        byte[] content = new byte[300_000];
        new Random(piece).nextBytes(content);
        ByteBuf whole = Unpooled.buffer().writeInt(content.length).writeBytes(content);

        Frame frame = null;
        while (whole.isReadable()) {
            assertThat(frame).isNull();
            frame = reader.read(whole.readSlice(Math.min(piece, whole.readableBytes())));
        }

        assertThat(frame).isNotNull();
        assertThat(frame.isControl()).isFalse();
        assertThat(frame.content().readAllBytes()).isEqualTo(content);
        assertThat(reader.heldBytes()).isZero();
    }
}
