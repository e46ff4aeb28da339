package io.thalweg.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.thalweg.stream.Payload;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ReadBuffersTest {
    private static final int LARGE = ReadBuffers.KEPT_BYTES - 100;

    private final UnpooledByteBufAllocator pool = new UnpooledByteBufAllocator(true);
    private final ReadBuffers buffers = new ReadBuffers(pool);

    @Test
    void shouldUseALargeBufferAgain() {
        try (Payload first = buffers.allocate(LARGE)) {
            first.bytes().putLong(0, 4711);
        }

        try (Payload second = buffers.allocate(LARGE - 1)) {
            assertThat(second.bytes().remaining()).isEqualTo(LARGE - 1);
            assertThat(second.bytes().getLong(0)).isEqualTo(4711);
            assertThat(pool.metric().usedDirectMemory()).isEqualTo(ReadBuffers.KEPT_BYTES);
        }
        buffers.close();
    }

    @Test
    void shouldKeepABufferForReadsOfTwiceTheUsualSize() {
        buffers.allocate(LARGE).close();
        try (Payload larger = buffers.allocate(2 * LARGE)) {
            assertThat(larger.bytes().remaining()).isEqualTo(2 * LARGE);
        }

        assertThat(pool.metric().usedDirectMemory()).isEqualTo(2L * ReadBuffers.KEPT_BYTES);
        buffers.close();
    }

    @Test
    void shouldLendNoBufferTwiceAndKeepOnlyAFew() {
        List<Payload> held = IntStream.range(0, ReadBuffers.MOST_KEPT + 2)
                .mapToObj(index -> buffers.allocate(LARGE))
                .toList();
        IntStream.range(0, held.size()).forEach(index -> held.get(index).bytes().putInt(0, index));

        assertThat(held.stream().map(payload -> payload.bytes().getInt(0))).doesNotHaveDuplicates();
        held.forEach(Payload::close);
        assertThat(pool.metric().usedDirectMemory()).isEqualTo((long) ReadBuffers.MOST_KEPT * ReadBuffers.KEPT_BYTES);
        buffers.close();
    }

    @Test
    void shouldFreeALentBufferOnlyWhenItsHolderIsDone() {
        Payload held = buffers.allocate(LARGE);

        buffers.close();

        assertThat(pool.metric().usedDirectMemory()).isPositive();
        held.close();
        buffers.allocate(LARGE).close();
        assertThat(pool.metric().usedDirectMemory()).isZero();
    }
}
