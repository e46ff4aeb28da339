package io.thalweg.broker.kafka.socket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.thalweg.broker.kafka.KafkaConnection;
import io.thalweg.broker.kafka.KafkaListener;
import io.thalweg.broker.kafka.KafkaService;
import io.thalweg.broker.kafka.KafkaTransport;
import io.thalweg.broker.kafka.ResponseFrame;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.stream.UnsentFiles;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import thalweg.shaded.kafka.common.protocol.ApiKeys;

/**
 * Cuts the bytes of one socket into frames for its {@link KafkaConnection}, and sends the answers. While the connection
 * takes no request the socket is not read, so TCP holds the client back. For the socket's event loop.
 */
final class KafkaChannel extends ChannelInboundHandlerAdapter implements KafkaTransport, HeldBytes.Holder {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaChannel.class);
    /** Length and API key, by which the connection decides whether it takes the request. */
    private static final int PREFIX_BYTES = Integer.BYTES + Short.BYTES;
    /** Also the version, on which the limit of a frame depends. */
    private static final int VERSION_END = PREFIX_BYTES + Short.BYTES;
    /** A frame up to this length gets its memory at once; a longer one as its bytes arrive. */
    private static final int TRUSTED_FRAME_BYTES = 2 << 20;
    /** A frame up to this length is read even when memory is short. */
    private static final int SMALL_FRAME_BYTES = 64 << 10;

    /** The heap of a smaller parsed request is not counted. */
    private static final int FREE_REQUEST_BYTES = 16 << 10;

    /** The default of {@code request.timeout.ms} in Kafka's clients, after which they expect no response. */
    private static final long LINGER_SECONDS = 30;

    private static final long ROOM_LOOK_MILLIS = 20;
    /** Smaller pieces of an answer are copied together. */
    private static final int GATHERED_BYTES = 8 << 10;

    /** A smaller rest of a frame is read together with what follows it, which saves a system call. */
    private static final int MIN_LENT_BYTES = 16 << 10;

    private final Channel channel;
    private final KafkaListener listener;
    private final HeldBytes requests;
    private final HeldBytes answers;
    /** Counts {@link #unread} in place of {@link #requests} while a request is streamed, which may take long. */
    private final HeldBytes streams;

    /** Counts the heap of requests from parsing to their response. */
    private final HeldBytes parsed;

    private final KafkaConnection connection;
    private final UnsentFiles unsentFiles = new UnsentFiles();
    /** What was read and not handed on: whole frames, then the beginning of one. */
    private ByteBuf unread = Unpooled.EMPTY_BUFFER;

    /** The part of {@link #unread} that the latest read from the socket was to fill. */
    private @Nullable ByteBuf lent;

    private long unsentBytes;
    /** Whether the frame that has begun got its room. */
    private boolean hasRoom;

    private boolean awaitsRoom;
    private boolean delivering;
    private boolean ended;

    KafkaChannel(
            Channel channel,
            KafkaListener listener,
            KafkaService service,
            HeldBytes requests,
            HeldBytes answers,
            HeldBytes streams,
            HeldBytes parsed) {
        this.channel = channel;
        this.listener = listener;
        this.requests = requests;
        this.answers = answers;
        this.streams = streams;
        this.parsed = parsed;
        this.connection = service.connect(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (ended) {
            bytes.release();
            return;
        }
        if (isLent(bytes)) {
            unread.writerIndex(unread.writerIndex() + bytes.readableBytes());
            bytes.release();
        } else if (unread.isReadable()) {
            append(bytes);
        } else {
            unread.release();
            unread = bytes;
        }
        resumeReading();
    }

    /**
     * Returns the part of the current frame's memory that the next read from the socket can fill, or null if there is
     * none or it is small. Only without TLS, where the bytes that are read are those of the frame.
     */
    @Nullable
    ByteBuf lendRestOfFrame() {
        int bytes = hasRoom && !ended ? Math.min(lacking(), unread.writableBytes()) : 0;
        lent = bytes < MIN_LENT_BYTES
                ? null
                : unread.retainedSlice(unread.writerIndex(), bytes).clear();
        return lent;
    }

    @SuppressWarnings("ReferenceEquality") // Buffers with equal content are equal.
    private boolean isLent(ByteBuf bytes) {
        boolean same = bytes == lent;
        lent = null;
        return same;
    }

    /** Copies no more than the frame that has begun lacks, if the connection takes that frame. */
    private void append(ByteBuf bytes) {
        try {
            if (hasRoom && lacking() > 0 && lacking() < bytes.readableBytes()) {
                copy(bytes, lacking());
                deliver();
            }
            if (unread.isReadable()) {
                copy(bytes, bytes.readableBytes());
            } else if (!ended) {
                unread.release();
                unread = bytes.retain();
            }
        } finally {
            bytes.release();
        }
    }

    /** Of the first frame, whose length was checked. */
    private int lacking() {
        return Integer.BYTES + unread.getInt(unread.readerIndex()) - unread.readableBytes();
    }

    private void copy(ByteBuf bytes, int length) {
        if (unread.writableBytes() < length) {
            int has = unread.readableBytes();
            int frame = hasRoom ? has + lacking() : 0;
            moveTo(Math.max(has + length, Math.min(frame, 2 * has)));
        }
        unread.writeBytes(bytes, length);
    }

    private void moveTo(int capacity) {
        ByteBuf larger = channel.alloc().directBuffer(capacity).writeBytes(unread);
        unread.release();
        unread = larger;
    }

    /** Takes the memory for the frame that has begun. Without any, the socket is not read for a moment. */
    private boolean findRoom(int frameBytes) {
        if (hasRoom) {
            return true;
        }
        if (mustWait(frameBytes, requests)) {
            return false;
        }
        hasRoom = true;
        // The time that it has waited does not count as stalling.
        requests.set(this, 0);
        if (unread.writableBytes() < lacking()) {
            moveTo(Math.max(unread.readableBytes(), Math.min(frameBytes, TRUSTED_FRAME_BYTES)));
        }
        return true;
    }

    private boolean mustWait(int frameBytes, HeldBytes memory) {
        boolean waits = frameBytes > SMALL_FRAME_BYTES && memory.room() <= 0;
        if (waits && !awaitsRoom) {
            awaitsRoom = true;
            channel.eventLoop().schedule(this::lookForRoom, ROOM_LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
        return waits;
    }

    private void lookForRoom() {
        awaitsRoom = false;
        resumeReading();
    }

    @Override
    public void resumeReading() {
        if (delivering || ended) {
            return;
        }
        boolean reads = deliver();
        if (!unread.isReadable()) {
            unread.release();
            unread = Unpooled.EMPTY_BUFFER;
        }
        if (connection.isStreaming()) {
            streams.set(this, unread.capacity() + connection.streamedBytes());
        } else {
            requests.set(this, unread.capacity());
        }
        channel.config().setAutoRead(reads || ended);
    }

    /** Hands on the whole frames; returns false if the connection does not take the next. */
    private boolean deliver() {
        delivering = true;
        try {
            while (!connection.isStreaming() || stream()) {
                if (connection.isStreaming() || unread.readableBytes() < PREFIX_BYTES) {
                    return true;
                }
                int start = unread.readerIndex();
                int length = unread.getInt(start);
                short apiKey = unread.getShort(start + Integer.BYTES);
                if (length >= KafkaConnection.FIXED_HEADER_BYTES
                        && unread.readableBytes() < Integer.BYTES + KafkaConnection.FIXED_HEADER_BYTES
                        && length <= KafkaConnection.MAX_STREAMED_BYTES) {
                    return true;
                }
                short version = unread.readableBytes() < VERSION_END ? -1 : unread.getShort(start + PREFIX_BYTES);
                int maxLength = connection.maxFrameBytes(apiKey, version);
                if (length < connection.leastFrameBytes() || length > maxLength) {
                    refuseLength(length, maxLength);
                    return false;
                }
                if (!connection.takes(apiKey)) {
                    return false;
                }
                if (connection.streams(apiKey, version, length)) {
                    requests.set(this, 0);
                    connection.startStreamed(
                            apiKey, version, unread.skipBytes(VERSION_END).readInt(), length);
                } else if (lacking() > 0) {
                    return findRoom(Integer.BYTES + length);
                } else if (apiKey != ApiKeys.PRODUCE.id && mustWait(length, parsed)) {
                    return false;
                } else {
                    handOn(unread.skipBytes(Integer.BYTES).readRetainedSlice(length));
                }
            }
            return false;
        } finally {
            delivering = false;
        }
    }

    /** Passes the unread bytes to the streamed request; returns false if the socket must not be read. */
    private boolean stream() {
        // The request can close the connection, which releases the buffer.
        ByteBuf source = unread.retain();
        try {
            ByteBuffer bytes = source.nioBuffer();
            boolean reads = connection.continueStreamed(bytes);
            source.skipBytes(source.readableBytes() - bytes.remaining());
            if (!connection.isStreaming()) {
                streams.set(this, 0);
            }
            return reads;
        } finally {
            source.release();
        }
    }

    private void handOn(ByteBuf frame) {
        try {
            hasRoom = false;
            requests.set(this, 0);
            connection.onFrame(frame.nioBuffer());
        } finally {
            frame.release();
        }
    }

    private void refuseLength(int length, int maxLength) {
        OtherProtocol other = OtherProtocol.beginningWith(length);
        if (other != null) {
            channel.write(Unpooled.wrappedBuffer(other.answer()));
        }
        connection.refuse(Failure.invalid(
                other != null
                        ? other.explanation()
                        : "The request size of " + length + " bytes exceeds the maximum of " + maxLength
                                + ". Lower the client's max.request.size."));
    }

    @Override
    public void send(ResponseFrame frame, Runnable done) {
        List<ByteBuffer> buffers = frame.buffers();
        long length = buffers.stream().mapToLong(ByteBuffer::remaining).sum()
                + frame.files().stream()
                        .mapToLong(file -> file.payload().count())
                        .sum();
        int from = 0;
        for (ResponseFrame.FilePart file : frame.files()) {
            // A failure reaches exceptionCaught, which closes the connection.
            channel.write(gather(buffers.subList(from, file.buffersBefore())), channel.voidPromise());
            channel.write(file.payload().retain(), channel.voidPromise());
            from = file.buffersBefore();
        }
        ByteBuf bytes = gather(buffers.subList(from, buffers.size()));
        ChannelFuture sent = channel.writeAndFlush(bytes);
        if (sent.isDone()) {
            done.run();
            return;
        }
        if (!frame.files().isEmpty()) {
            frame.files().forEach(file -> unsentFiles.add(file.payload()));
            unsentFiles.watch(channel.pipeline().context(this));
        }
        unsentBytes += length;
        answers.set(this, unsentBytes);
        sent.addListener(over -> {
            unsentBytes -= length;
            answers.set(this, unsentBytes);
            done.run();
        });
    }

    /** Outside the heap, where the socket needs them; large buffers that are there already are not copied. */
    private ByteBuf gather(List<ByteBuffer> frame) {
        List<ByteBuf> parts = new ArrayList<>();
        int from = 0;
        try {
            for (int i = 0; i < frame.size(); i++) {
                ByteBuffer piece = frame.get(i);
                if (piece.isDirect() && piece.remaining() >= GATHERED_BYTES) {
                    parts.add(copyOf(frame.subList(from, i)));
                    parts.add(Unpooled.wrappedBuffer(piece));
                    from = i + 1;
                }
            }
            parts.add(copyOf(frame.subList(from, frame.size())));
        } catch (OutOfMemoryError e) {
            parts.forEach(ByteBuf::release);
            throw e;
        }
        return parts.size() == 1
                ? parts.get(0)
                : channel.alloc().compositeDirectBuffer(parts.size()).addComponents(true, parts);
    }

    private ByteBuf copyOf(List<ByteBuffer> pieces) {
        ByteBuf copy = channel.alloc()
                .directBuffer(pieces.stream().mapToInt(ByteBuffer::remaining).sum());
        pieces.forEach(copy::writeBytes);
        return copy;
    }

    @Override
    public void holdAnswer(long bytes) {
        answers.set(this, bytes);
    }

    @Override
    public Runnable holdRequest(long bytes) {
        if (bytes <= FREE_REQUEST_BYTES) {
            return () -> {};
        }
        // A connection can have several open requests, and each is a holder of its own.
        var request = new HeldBytes.Holder() {
            @Override
            public void evict() {
                KafkaChannel.this.evict();
            }
        };
        parsed.set(request, bytes);
        return () -> parsed.set(request, 0);
    }

    @Override
    public long roomForAnswers() {
        return answers.room();
    }

    @Override
    public KafkaListener listener() {
        return listener;
    }

    @Override
    public SocketAddress remoteAddress() {
        return channel.remoteAddress();
    }

    @Override
    public @Nullable SSLSession tlsSession() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null ? null : tls.engine().getSession();
    }

    @Override
    public void execute(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("The connection was closed because the broker stopped.", e);
        }
    }

    @Override
    public void evict() {
        execute(connection::onEvicted);
        execute(() -> connection.refuse(Failure.of(
                ErrorReason.ERROR_REASON_OVERLOADED,
                "The broker was low on memory, and this connection had the oldest incomplete request or response.")));
    }

    /** What the socket does not take at once is dropped: a client that does not read must not keep it open. */
    @Override
    public void close() {
        release();
        channel.flush().close();
    }

    @Override
    public void closeAfterClient() {
        if (unsentBytes > 0) {
            close();
            return;
        }
        release();
        var socket = (DuplexChannel) channel;
        channel.config().setAutoRead(true);
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        (tls == null ? channel.newSucceededFuture() : tls.closeOutbound()).addListener(_ -> socket.shutdownOutput());
        Future<?> limit = channel.eventLoop().schedule(() -> channel.close(), LINGER_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(_ -> limit.cancel(false));
    }

    private void release() {
        ended = true;
        unread.release();
        unread = Unpooled.EMPTY_BUFFER;
        hasRoom = false;
        requests.set(this, 0);
        streams.set(this, 0);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        release();
        connection.onClosed();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent && connection.isIdle()) {
            close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // MemoryFailures reports a lack of memory, at a limited rate.
        (cause instanceof IOException || cause instanceof OutOfMemoryError ? LOG.atDebug() : LOG.atWarn())
                .setCause(cause)
                .log("The Kafka connection from {} failed.", channel.remoteAddress());
        close();
    }
}
