package io.thalweg.system.late;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestUtils;
import org.jspecify.annotations.Nullable;

/**
 * A loopback proxy for one Kafka port. It can hold one request, and deliver it later on its original connection to the
 * broker, which stays open after the client has given up. It hides the broker's features, so that clients use version 1
 * of the transaction protocol.
 */
final class HoldingProxy implements AutoCloseable {
    private static final int PATIENCE_SECONDS = 60;

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable ApiKeys> toHold = new AtomicReference<>();
    private final int brokerPort;
    private volatile @Nullable Held held;

    private record Held(Socket broker, ByteBuffer frame) {}

    HoldingProxy(int brokerPort) throws IOException {
        this.brokerPort = brokerPort;
        threads.execute(this::accept);
    }

    String address() {
        return server.getInetAddress().getHostAddress() + ":" + server.getLocalPort();
    }

    /** Holds the next request of this kind. Nothing else passes on its connection. */
    void holdNext(ApiKeys api) {
        toHold.set(api);
    }

    /** Delivers the held request, and waits until the broker responds or closes the connection. Returns its version. */
    short deliver() throws IOException {
        Held late = held;
        if (late == null) {
            throw new IllegalStateException("no request was held");
        }
        late.broker().setSoTimeout((int) TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS));
        byte[] frame = new byte[late.frame().remaining()];
        late.frame().get(0, frame);
        write(late.broker(), frame);
        int first = late.broker().getInputStream().read();
        System.out.println(first < 0 ? "the broker closed the connection" : "the broker responded");
        return late.frame().getShort(Short.BYTES);
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket client = server.accept();
                sockets.add(client);
                threads.execute(() -> relay(client));
            } catch (IOException closed) {
                return;
            }
        }
    }

    /** Passes one request and its response at a time; the clients of the test expect a response to each. */
    private void relay(Socket client) {
        try (client) {
            var broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort);
            sockets.add(broker);
            while (!server.isClosed()) {
                byte[] request = read(client);
                ByteBuffer header = ByteBuffer.wrap(request);
                ApiKeys api = ApiKeys.forId(header.getShort());
                if (toHold.compareAndSet(api, null)) {
                    held = new Held(broker, ByteBuffer.wrap(request));
                    client.getInputStream().readAllBytes(); // Until the client's request timeout closes the socket.
                    return;
                }
                write(broker, request);
                byte[] response = read(broker);
                write(client, api == ApiKeys.API_VERSIONS ? withoutFeatures(response, header.getShort()) : response);
            }
        } catch (IOException closed) {
            // One side has closed its connection. The client connects again.
        }
    }

    private static byte[] withoutFeatures(byte[] response, short version) {
        var in = new ByteBufferAccessor(ByteBuffer.wrap(response));
        var header = new ResponseHeaderData(in, (short) 0);
        if (in.buffer().getShort(in.buffer().position()) != 0) {
            return response; // An error has another layout.
        }
        var body = new ApiVersionsResponseData(in, version);
        body.finalizedFeatures().clear();
        ByteBuffer out = RequestUtils.serialize(header, (short) 0, body, version);
        byte[] bytes = new byte[out.remaining()];
        out.get(bytes);
        return bytes;
    }

    private static byte[] read(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    private static void write(Socket socket, byte[] frame) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + frame.length)
                        .putInt(frame.length)
                        .put(frame)
                        .array());
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdown();
    }
}
