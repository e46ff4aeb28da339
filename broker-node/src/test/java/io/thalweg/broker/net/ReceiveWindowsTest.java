package io.thalweg.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.grpc.Server;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.thalweg.broker.config.HostPort;
import io.thalweg.broker.rpc.fetch.ResponseBudget;
import io.thalweg.proto.v1.ProduceRequest;
import io.thalweg.proto.v1.ProduceResponse;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Counts the bytes that a client may send before it must wait. The service reads none of its streams. */
@Timeout(60)
final class ReceiveWindowsTest {

    private static final int INITIAL_BYTES = 256 << 10;
    private static final int UNFINISHED_BYTES = 16 << 20;
    private static final int FRAME_BYTES = 16 << 10;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;

    private final EventLoops loops = new EventLoops("test-net", 1, fatal -> {});
    private final Map<Integer, Integer> updates = new HashMap<>();
    private volatile long nanos;
    private Server server;
    private Socket socket;
    private int initialWindow;
    private int lastStream = -1;

    @BeforeEach
    void open() throws IOException {
        var clients = new ClientConnections(new ResponseBudget(1 << 20), evicted -> {});
        var port = new GrpcPorts.Port(
                new HostPort("127.0.0.1", 0),
                new ConnectionBound(10),
                INITIAL_BYTES,
                UNFINISHED_BYTES,
                Runnable::run,
                null,
                clients);
        server = GrpcPorts.open(port, loops, List.of(new Paused()), List.of(), () -> nanos);
        socket = new Socket("127.0.0.1", server.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(60_000);
    }

    @AfterEach
    void close() throws Exception {
        socket.close();
        server.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        loops.close();
    }

    @Test
    void shouldKeepTheWindowOfANearClient() throws Exception {
        greet(1);

        assertThat(growthOfBusyStream()).isZero();
    }

    @Test
    void shouldGrowTheBusyStreamsOfADistantClientWithinTheBudget() throws Exception {
        greet(50);
        assertThat(INITIAL_BYTES + growthOfBusyStream()).isEqualTo(4 << 20);
        assertThat(updates.get(0)).as("the connection").isGreaterThan(16 << 20);

        int total = (4 << 20) - INITIAL_BYTES;
        for (int stream = 0; stream < 8; stream++) {
            total += growthOfBusyStream();
        }
        assertThat(total).isLessThanOrEqualTo(UNFINISHED_BYTES / 2);

        for (int stream = 1; stream <= lastStream; stream += 2) {
            write(Http2FrameTypes.RST_STREAM, 0, stream, new byte[Integer.BYTES]);
        }
        assertThat(INITIAL_BYTES + growthOfBusyStream()).isEqualTo(4 << 20);
    }

    @Test
    void shouldLetACopySendWholeRequestsAndBoundWhatItsConnectionLeavesUnread() throws Exception {
        greet(0);
        begin("CopyBatches");
        sync();
        sync();
        assertThat(initialWindow).isEqualTo(16 << 20);
        write(Http2FrameTypes.SETTINGS, ACK, 0, new byte[0]);

        send(begin("ProduceStream"), UNFINISHED_BYTES - INITIAL_BYTES);
        assertThatIOException().isThrownBy(() -> {
            send(begin("ProduceStream"), 2 * INITIAL_BYTES);
            sync();
        });
    }

    private void greet(int roundTripMillis) throws IOException {
        socket.getOutputStream().write(ByteBufUtil.getBytes(Http2CodecUtil.connectionPrefaceBuf()));
        sync();
        nanos = TimeUnit.MILLISECONDS.toNanos(roundTripMillis);
        write(Http2FrameTypes.SETTINGS, ACK, 0, new byte[0]);
    }

    private int growthOfBusyStream() throws Exception {
        int stream = begin("ProduceStream");
        send(stream, INITIAL_BYTES);
        return updates.getOrDefault(stream, 0);
    }

    private int begin(String method) throws Exception {
        lastStream += 2;
        var headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority("thalweg")
                .path("/" + ProduceServiceGrpc.SERVICE_NAME + "/" + method)
                .add("content-type", "application/grpc")
                .add("te", "trailers");
        ByteBuf block = Unpooled.buffer();
        try (var encoder = new DefaultHttp2HeadersEncoder()) {
            encoder.encodeHeaders(lastStream, headers, block);
        }
        write(Http2FrameTypes.HEADERS, END_HEADERS, lastStream, ByteBufUtil.getBytes(block));
        return lastStream;
    }

    private void send(int stream, int bytes) throws IOException {
        for (int sent = 0; sent < bytes; sent += FRAME_BYTES) {
            write(Http2FrameTypes.DATA, 0, stream, new byte[FRAME_BYTES]);
        }
        sync();
    }

    private void write(byte type, int flags, int stream, byte[] payload) throws IOException {
        ByteBuf frame = Unpooled.buffer();
        frame.writeMedium(payload.length)
                .writeByte(type)
                .writeByte(flags)
                .writeInt(stream)
                .writeBytes(payload);
        socket.getOutputStream().write(ByteBufUtil.getBytes(frame));
    }

    /** Returns when the port has handled all earlier frames, and has run the tasks that they caused. */
    private void sync() throws IOException {
        write(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
        var in = new DataInputStream(socket.getInputStream());
        for (boolean acknowledged = false; !acknowledged; ) {
            int lengthAndType = in.readInt();
            byte type = (byte) lengthAndType;
            acknowledged = in.readByte() == ACK && type == Http2FrameTypes.SETTINGS;
            int stream = in.readInt();
            var payload = ByteBuffer.wrap(in.readNBytes(lengthAndType >>> 8));
            if (type == Http2FrameTypes.WINDOW_UPDATE) {
                updates.merge(stream, payload.getInt(), Integer::sum);
            } else if (type == Http2FrameTypes.SETTINGS
                    && !acknowledged
                    && payload.getChar() == Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE) {
                initialWindow = payload.getInt();
            }
        }
        loops.drained().join();
        loops.drained().join();
    }

    private static final class Paused extends ProduceServiceGrpc.ProduceServiceImplBase {
        @Override
        public StreamObserver<ProduceRequest> produceStream(StreamObserver<ProduceResponse> client) {
            ((ServerCallStreamObserver<ProduceResponse>) client).disableAutoRequest();
            return new GrpcPortsTest.Ignored<>();
        }
    }
}
