package io.thalweg.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Messages from files to a peer that reads when the test says so. */
final class FilePayloadTest {
    private static final int BYTES = 512 << 10;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Outgoing outgoing = new Outgoing();
    private final Queue<Runnable> disk = new ArrayDeque<>();
    private final List<ByteBuf> memory = new ArrayList<>();
    private final List<ChannelPromise> inChannel = new ArrayList<>();
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private final WritableByteChannel socket = Channels.newChannel(received);
    private final ScriptedFile file = new ScriptedFile();

    private static final class ScriptedFile implements FileBytes {
        private final byte[] content = new byte[BYTES];
        private boolean unreadable;
        private int closings;

        @Override
        public int length() {
            return BYTES;
        }

        @Override
        public int transferTo(int position, WritableByteChannel socket) throws IOException {
            return socket.write(ByteBuffer.wrap(content, position, 1_000));
        }

        @Override
        public void read(int position, ByteBuffer target) throws IOException {
            if (unreadable) {
                throw new IOException("Input/output error");
            }
            target.put(content, position, BYTES - position);
        }

        @Override
        public void close() {
            closings++;
        }
    }

    @BeforeEach
    void connect() {
        new Random(1).nextBytes(file.content);
        channel.freezeTime();
        channel.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                if (message instanceof FilePayload) {
                    inChannel.add(promise);
                } else {
                    ReferenceCountUtil.release(message);
                }
            }
        });
        channel.pipeline().addLast(new ChannelOutboundHandlerAdapter());
        outgoing.connected(channel.pipeline().lastContext(), () -> {});
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private FilePayload send() {
        FilePayload payload = new FilePayload(file, disk::add, bytes -> {
            ByteBuf buffer = Unpooled.directBuffer(bytes).writerIndex(bytes);
            memory.add(buffer);
            return Payload.of(buffer);
        });
        outgoing.send(new FileMessage(new byte[3], payload));
        channel.runPendingTasks();
        return payload;
    }

    private void passPeriod() {
        channel.advanceTimeBy(UnsentFiles.PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }

    private void useDisk() {
        while (!disk.isEmpty()) {
            disk.remove().run();
        }
    }

    @Test
    void shouldCloseTheFilesOffTheEventLoop() {
        send().release();

        assertThat(file.closings).isZero();
        passPeriod();
        useDisk();
        assertThat(file.closings).isOne();
        assertThat(memory).isEmpty();
    }

    @Test
    void shouldSendTheRestFromMemoryToASlowPeer() throws IOException {
        FilePayload payload = send();
        payload.transferTo(socket, 0);

        passPeriod();

        assertThat(payload.transferTo(socket, 1_000)).as("during the move").isZero();
        useDisk();
        assertThat(file.closings).isOne();
        payload.transferTo(socket, 1_000);
        assertThat(received.toByteArray()).isEqualTo(file.content);
        assertThat(payload.transferred()).isEqualTo(BYTES);
        payload.release();
        assertThat(memory.get(0).refCnt()).isZero();
    }

    @Test
    void shouldBoundTheBytesInTheChannelAndCloseTheFilesOfWaitingMessagesToo() {
        List<FilePayload> payloads = List.of(send(), send(), send(), send());

        assertThat(inChannel).hasSize(2);
        assertThat(outgoing.isReady()).isFalse();
        passPeriod();
        passPeriod();
        useDisk();
        assertThat(file.closings).isEqualTo(4);

        payloads.get(0).release();
        inChannel.get(0).setSuccess();
        channel.runPendingTasks();
        assertThat(inChannel).hasSize(3);

        outgoing.disconnected();
        assertThat(payloads.get(3).refCnt()).isZero();
    }

    @Test
    void shouldFreeTheMemoryOfAMessageThatIsDroppedDuringItsMove() {
        FilePayload payload = send();
        passPeriod();

        payload.release();
        useDisk();

        assertThat(file.closings).isOne();
        assertThat(memory.get(0).refCnt()).isZero();
    }

    @Test
    void shouldCloseTheConnectionIfTheRestIsUnreadable() {
        FilePayload payload = send();
        file.unreadable = true;

        passPeriod();
        useDisk();

        assertThatThrownBy(() -> payload.transferTo(socket, 0)).hasRootCauseMessage("Input/output error");
        assertThat(file.closings).isOne();
        assertThat(memory.get(0).refCnt()).isZero();
        inChannel.get(0).setFailure(new IOException("as the transfer"));
        assertThat(channel.isOpen()).isFalse();
    }
}
