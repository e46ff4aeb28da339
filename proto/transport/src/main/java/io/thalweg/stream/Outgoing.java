package io.thalweg.stream;

import com.google.protobuf.MessageLite;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import io.thalweg.proto.v1.StreamControl;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The sending half of a direct stream. Messages are encoded by the event loop and only as fast as the connection takes
 * them, so what waits for a slow peer costs no direct memory. On an idle connection without TLS, the sender writes a
 * small message itself. Thread-safe.
 */
final class Outgoing {
    /** For the last frame to leave before the connection is closed. */
    private static final long CLOSE_SECONDS = 1;

    /** For what waits before the last frame. */
    private static final long DRAIN_SECONDS = 10;

    private static final int TLS_RECORD_BYTES = 16 << 10;

    private final Queue<Object> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final UnsentFiles files = new UnsentFiles(this::schedule);
    private final InlineWriter inline = new InlineWriter(this::schedule);
    private volatile long readyBelow = 32 << 10;
    private volatile @Nullable ChannelHandlerContext connection;
    private volatile boolean over;
    private volatile @Nullable LongConsumer unsentBytes;
    private Runnable onReady = () -> {};
    private @Nullable SslHandler tls;
    private boolean wasFull;
    private boolean last;

    /** Less may wait than so many bytes, or it is not ready. */
    void setReadyBelow(long bytes) {
        readyBelow = bytes;
    }

    boolean isReady() {
        return connection != null && waitingBytes.get() < readyBelow;
    }

    /** Sends a message, which knows its length. */
    void send(InputStream message) {
        int length = length(message);
        if (sendInline(message, length)) {
            return;
        }
        waitingBytes.addAndGet(length);
        LongConsumer unsent = unsentBytes;
        if (unsent != null) {
            unsent.accept((long) length + StreamPort.MESSAGE_OVERHEAD_BYTES);
        }
        if (message instanceof FileMessage fromFiles) {
            files.add(fromFiles.payload());
        }
        add(message);
    }

    private boolean sendInline(InputStream message, int length) {
        ChannelHandlerContext open = connection;
        return open != null
                && waiting.isEmpty()
                && !open.executor().inEventLoop()
                && !(message instanceof FileMessage)
                && inline.trySend(message, length, open.executor().ticker().nanoTime());
    }

    void send(MessageLite control) {
        add(control);
    }

    /** Runs a task, on any thread, once the socket has taken all earlier messages or the connection is gone. */
    void afterSent(Runnable task) {
        add(task);
    }

    /** For a sign of life: whatever waits is one, too, and an end that never reads must not make them pile up. */
    void sendIfIdle(MessageLite control) {
        if (waiting.isEmpty()) {
            add(control);
        }
    }

    /** Sends the end of the call. The connection is closed also if the other end does not read up to it. */
    void sendLast(StreamControl end) {
        add(end);
        onLoop(open -> {
            ScheduledFuture<?> late = open.executor().schedule(() -> open.close(), DRAIN_SECONDS, TimeUnit.SECONDS);
            open.channel().closeFuture().addListener(closed -> late.cancel(false));
        });
    }

    private void add(Object next) {
        waiting.add(next);
        if (over) {
            dropAll();
        } else {
            schedule();
        }
    }

    private void dropAll() {
        for (Object next = waiting.poll(); next != null; next = waiting.poll()) {
            if (next instanceof InputStream message) {
                close(message);
            } else if (next instanceof Runnable task) {
                task.run();
            }
        }
    }

    private static void close(InputStream message) {
        try {
            message.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int length(InputStream message) {
        try {
            return message.available();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Only while the connection stands. */
    EventExecutor loop() {
        return Objects.requireNonNull(connection).executor();
    }

    /** Runs a task on the event loop of the connection, if that is there. */
    void onLoop(Consumer<ChannelHandlerContext> task) {
        ChannelHandlerContext open = connection;
        if (open == null) {
            return;
        }
        if (open.executor().inEventLoop()) {
            task.accept(open);
        } else {
            open.executor().execute(() -> task.accept(open));
        }
    }

    private void schedule() {
        ChannelHandlerContext open = connection;
        if (open != null && scheduled.compareAndSet(false, true)) {
            open.executor().execute(this::write);
        }
    }

    /** The connection stands. On its event loop, like the rest. */
    void connected(ChannelHandlerContext context, Runnable ready) {
        onReady = ready;
        unsentBytes = context.channel().attr(StreamPort.UNSENT_BYTES).get();
        tls = context.pipeline().get(SslHandler.class);
        connection = context;
        write();
    }

    /** Writes what waits, as much as the connection takes. */
    void write() {
        scheduled.set(false);
        ChannelHandlerContext open = connection;
        if (open == null || last || !inline.enter(open)) {
            return;
        }
        int frames = 0;
        long bytes = 0;
        while (!last && open.channel().isWritable() && files.hasRoom()) {
            Object next = waiting.poll();
            if (next == null) {
                break;
            }
            frames++;
            bytes += next instanceof InputStream message ? length(message) : 0;
            write(open, next);
        }
        if (frames > 0) {
            flush(open, bytes / frames);
        }
        inline.leave(open.channel(), tls == null && !last);
        files.watch(open);
        boolean isFull = waitingBytes.get() >= readyBelow;
        boolean hasRoomAgain = wasFull && !isFull;
        wasFull = isFull;
        if (hasRoomAgain) {
            onReady.run();
        }
    }

    /** TLS gathers small frames into full records. Large ones it ciphers whole, without a buffer for each record. */
    private void flush(ChannelHandlerContext open, long meanFrameBytes) {
        if (tls != null) {
            tls.setWrapDataSize(meanFrameBytes > TLS_RECORD_BYTES / 2 ? 0 : TLS_RECORD_BYTES);
        }
        open.flush();
    }

    private void write(ChannelHandlerContext open, Object next) {
        if (next instanceof InputStream message) {
            int length = length(message);
            if (message instanceof FileMessage fromFiles) {
                files.write(open, fromFiles, counted(open.newPromise(), length));
            } else {
                open.write(Frame.of(message, open.alloc()), counted(open.voidPromise(), length));
            }
            wasFull |= waitingBytes.getAndAdd(-length) >= readyBelow;
        } else if (next instanceof Runnable task) {
            open.write(Unpooled.EMPTY_BUFFER).addListener(_ -> task.run());
        } else if (next instanceof StreamControl control && control.hasEnd()) {
            last = true;
            open.writeAndFlush(Frame.of(control, open.alloc()));
            // The other end closes. Closing here with unread bytes would reset the connection and lose the last frames.
            open.channel().config().setAutoRead(true);
            open.executor().schedule(() -> open.close(), CLOSE_SECONDS, TimeUnit.SECONDS);
        } else {
            open.write(Frame.of((MessageLite) next, open.alloc()), open.voidPromise());
        }
    }

    /** Returns a promise that also subtracts the message from the unsent bytes. */
    private ChannelPromise counted(ChannelPromise promise, long length) {
        LongConsumer unsent = unsentBytes;
        return unsent == null
                ? promise
                : promise.unvoid().addListener(sent -> unsent.accept(-length - StreamPort.MESSAGE_OVERHEAD_BYTES));
    }

    /** Whether the end of the call is written; what still comes is dropped. */
    boolean hasEnded() {
        return last;
    }

    /** The connection is gone. */
    void disconnected() {
        over = true;
        connection = null;
        dropAll();
    }
}
