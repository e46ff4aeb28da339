package io.thalweg.system.doors.rig;

import io.thalweg.system.chaos.network.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;

/** Connections that send the first byte of a TLS handshake and then nothing. */
public final class StalledHandshakes {
    private static final byte HANDSHAKE_RECORD = 0x16;

    private StalledHandshakes() {}

    /** Opens them, and tells later how many milliseconds each lived; those that stay open are missing. */
    public static CompletableFuture<LongSummaryStatistics> open(Address address, int count) throws IOException {
        Selector selector = Selector.open();
        for (int opened = 0; opened < count; opened++) {
            long beginNanos = System.nanoTime();
            SocketChannel socket = SocketChannel.open(new InetSocketAddress(address.host(), address.port()));
            socket.write(ByteBuffer.wrap(new byte[] {HANDSHAKE_RECORD}));
            socket.configureBlocking(false).register(selector, SelectionKey.OP_READ, beginNanos);
        }
        return Timing.meanwhile("stalled-handshakes", () -> watch(selector, count));
    }

    private static LongSummaryStatistics watch(Selector selector, int count) {
        LongSummaryStatistics lives = new LongSummaryStatistics();
        try (selector) {
            while (lives.getCount() < count && selector.select(Timing.LIMIT.toMillis() / 2) > 0) {
                for (SelectionKey key : selector.selectedKeys()) {
                    if (hasEnded((SocketChannel) key.channel())) {
                        lives.accept((long) Timing.millisSince((Long) key.attachment()));
                        key.channel().close();
                    }
                }
                selector.selectedKeys().clear();
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
            return lives;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean hasEnded(SocketChannel socket) {
        try {
            return socket.read(ByteBuffer.allocate(64)) < 0;
        } catch (IOException reset) {
            return true;
        }
    }
}
