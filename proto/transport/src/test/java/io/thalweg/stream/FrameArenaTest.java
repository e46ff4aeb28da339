package io.thalweg.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class FrameArenaTest {
    private static final int BYTES = 1 << 20;

    private final FrameArena arena = new FrameArena(BYTES);

    private record Held(LeasedMessage message, ByteBuffer content) {}

    @Test
    void shouldNeverGiveTheSameMemoryToTwoMessages() {
        Random random = new Random(1);
        List<Held> held = new ArrayList<>();
        int refused = 0;
        for (int step = 0; step < 2_000; step++) {
            byte[] content = new byte[FrameArena.BLOCK_BYTES + random.nextInt(BYTES / 8)];
            Arrays.fill(content, (byte) step);
            LeasedMessage message = arena.lease(content.length);
            if (message != null) {
                message.content().put(content);
                held.add(new Held(message, ByteBuffer.wrap(content)));
            } else {
                refused++;
                release(held.remove(random.nextInt(held.size())));
            }
            assertThat(arena.usedBytes()).isLessThanOrEqualTo(BYTES);
        }
        for (Held rest : held) {
            release(rest);
        }

        assertThat(refused).isBetween(500, 1_500);
        assertThat(arena.lease(BYTES)).isNotNull();
    }

    private static void release(Held held) {
        assertThat(held.message().content().mismatch(held.content())).isEqualTo(-1);
        held.message().release();
    }

    @Test
    void shouldKeepARetainedMessageUntilItsLastRelease() {
        LeasedMessage message = Objects.requireNonNull(arena.lease(BYTES));
        message.retain();

        message.release();
        assertThat(arena.lease(FrameArena.BLOCK_BYTES)).isNull();
        message.release();

        assertThat(arena.usedBytes()).isZero();
        assertThatThrownBy(message::release).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void shouldReceiveOnTheHeapWhatIsSmallOrDoesNotFit() throws IOException {
        FrameReader reader = new FrameReader(true, arena);
        for (int length : List.of(100, BYTES + 1)) {
            Frame frame = reader.read(Unpooled.buffer().writeInt(length).writeZero(length));

            assertThat(Objects.requireNonNull(frame).content()).isInstanceOf(HeldMessage.class);
        }
    }

    @Test
    void shouldReceiveOnTheHeapWithoutDirectMemory() throws IOException {
        List<Integer> attempts = new ArrayList<>();
        FrameReader reader = new FrameReader(true, new FrameArena(BYTES, bytes -> {
            attempts.add(bytes);
            throw new OutOfMemoryError("Direct buffer memory");
        }));
        for (int message = 0; message < 3; message++) {
            Frame frame = reader.read(Unpooled.buffer().writeInt(100_000).writeZero(100_000));

            assertThat(Objects.requireNonNull(frame).content()).isInstanceOf(HeldMessage.class);
        }
        assertThat(attempts).containsExactly(BYTES);
    }

    @Test
    void shouldLetTheSocketFillTheRestOfAFrame() throws IOException {
        byte[] content = new byte[100_000];
        new Random(1).nextBytes(content);
        FrameReader reader = new FrameReader(true, arena);
        assertThat(reader.unfilled()).isNull();

        reader.read(Unpooled.buffer().writeInt(content.length).writeBytes(content, 0, 1_000));
        reader.read(Objects.requireNonNull(reader.unfilled()).writeBytes(content, 1_000, 9_000));
        ByteBuf rest = Objects.requireNonNull(reader.unfilled());
        assertThat(rest.writableBytes()).isEqualTo(90_000);
        Frame frame = reader.read(rest.writeBytes(content, 10_000, 90_000));

        assertThat(Objects.requireNonNull(frame).content().readAllBytes()).isEqualTo(content);
    }

    @Test
    void shouldFreeTheMemoryOfAnIncompleteFrame() throws IOException {
        FrameReader reader = new FrameReader(true, arena);
        reader.read(Unpooled.buffer().writeInt(100_000).writeZero(10));
        assertThat(arena.usedBytes()).isPositive();

        reader.discard();

        assertThat(arena.usedBytes()).isZero();
    }
}
