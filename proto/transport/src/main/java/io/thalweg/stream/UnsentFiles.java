package io.thalweg.stream;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * The file payloads of one connection. Moves each to memory that is still unsent after one to two periods, and bounds
 * their bytes in the channel, because Netty's water marks ignore file regions. On the event loop, except {@link #add}.
 */
public final class UnsentFiles {
    static final long PERIOD_MILLIS = 250;

    private static final int MAX_BYTES_IN_CHANNEL = 1 << 20;

    private final Queue<FilePayload> unsent = new ConcurrentLinkedQueue<>();
    private final Runnable onRoom;
    private long bytesInChannel;
    private boolean watching;

    /** For a connection that bounds its unsent bytes itself, and writes the payloads itself. */
    public UnsentFiles() {
        this(() -> {});
    }

    /** @param onRoom told when {@link #hasRoom} holds again */
    UnsentFiles(Runnable onRoom) {
        this.onRoom = onRoom;
    }

    /** Call {@link #watch} afterwards. */
    public void add(FilePayload payload) {
        unsent.add(payload);
    }

    boolean hasRoom() {
        return bytesInChannel < MAX_BYTES_IN_CHANNEL;
    }

    /** Passes a message to the channel, which releases it. */
    void write(ChannelHandlerContext channel, FileMessage message, ChannelPromise promise) {
        long bytes = message.payload().count();
        bytesInChannel += bytes;
        channel.write(message.frameHead(channel.alloc()), channel.voidPromise());
        channel.write(message.payload(), promise).addListener(sent -> {
            boolean wasFull = !hasRoom();
            bytesInChannel -= bytes;
            if (!sent.isSuccess()) {
                // The peer would take the next frame for the rest of this one.
                channel.close();
            } else if (wasFull && hasRoom()) {
                onRoom.run();
            }
        });
    }

    /** Starts a period, unless one is running or no payload has files. */
    public void watch(ChannelHandlerContext channel) {
        for (FilePayload first = unsent.peek(); first != null && !first.hasFiles(); first = unsent.peek()) {
            unsent.remove();
        }
        if (watching || unsent.isEmpty()) {
            return;
        }
        watching = true;
        List<FilePayload> old = List.copyOf(unsent);
        Runnable atEnd = () -> {
            old.forEach(FilePayload::moveToMemory);
            watching = false;
            watch(channel);
        };
        channel.executor().schedule(atEnd, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }
}
