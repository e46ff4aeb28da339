package io.thalweg.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FrameArraysTest {
    private final FrameArrays arrays = new FrameArrays();

    @Test
    void shouldReuseAnArrayOnceAndOnlyForASimilarLength() {
        byte[] array = arrays.take(200_000);
        arrays.recycle(array);

        assertThat(arrays.take(100_000)).isNotSameAs(array);
        assertThat(arrays.take(array.length + 1)).hasSizeGreaterThan(array.length);
        assertThat(arrays.take(190_000)).isSameAs(array);
        assertThat(arrays.take(190_000)).isNotSameAs(array);
    }

    @Test
    void shouldKeepABoundedNumberOfArrays() {
        List<byte[]> first = take(FrameArrays.MAX_FREE + 1);
        first.forEach(arrays::recycle);

        assertThat(take(first.size()).stream().filter(first::contains).count()).isEqualTo(FrameArrays.MAX_FREE);
    }

    private List<byte[]> take(int count) {
        return Stream.generate(() -> arrays.take(FrameArrays.MIN_BYTES))
                .limit(count)
                .toList();
    }

    @Test
    void shouldEndAMessageAtItsLengthInALongerArray() throws IOException {
        byte[] used = arrays.take(110_000);
        Arrays.fill(used, (byte) 1);
        arrays.recycle(used);
        FrameReader reader = new FrameReader(true, null, arrays);
        var received = Unpooled.buffer().writeInt(100_000).writeZero(100_000).writeInt(7);

        Frame frame = Objects.requireNonNull(reader.read(received));

        ByteBuffer content = HeldMessage.contentOf(frame.content());
        assertThat(content.arrayOffset()).isZero();
        assertThat(content.array()).isSameAs(used);
        assertThat(content).isEqualTo(ByteBuffer.allocate(100_000));
        assertThat(received.readInt()).isEqualTo(7);
    }
}
