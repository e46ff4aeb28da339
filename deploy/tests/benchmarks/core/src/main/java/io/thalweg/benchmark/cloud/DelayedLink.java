package io.thalweg.benchmark.cloud;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A proxy on loopback that delays each direction by half a round trip. TCP ends at the proxy, so only the windows of
 * the application limit the rate. Thread-safe.
 */
public final class DelayedLink implements AutoCloseable {
    private static final int CHUNK_BYTES = 256 << 10;
    private static final int MAX_CHUNKS = 4_096;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<ServerSocket> listeners = new ArrayList<>();
    private final AtomicLong delivered = new AtomicLong();
    private volatile long delayNanos;

    /** An empty chunk ends the stream. */
    private static final class Chunk {
        final long dueNanos;
        final byte[] bytes;

        Chunk(long dueNanos, byte[] bytes) {
            this.dueNanos = dueNanos;
            this.bytes = bytes;
        }
    }

    private interface Transfer {
        void run() throws IOException, InterruptedException;
    }

    public void roundTrip(Duration time) {
        delayNanos = time.toNanos() / 2;
    }

    /** Returns the sum of both directions. */
    long deliveredBytes() {
        return delivered.get();
    }

    /** Returns a new port that leads to the given one. */
    public synchronized int forward(int port) throws IOException {
        ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        listeners.add(listener);
        start(() -> {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                start(() -> connect(client, port));
            }
        });
        return listener.getLocalPort();
    }

    private void connect(Socket client, int port) throws IOException, InterruptedException {
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
            start(() -> relay(server, client));
            relay(client, server);
        }
    }

    private void relay(Socket from, Socket to) throws IOException, InterruptedException {
        BlockingQueue<Chunk> line = new LinkedBlockingQueue<>(MAX_CHUNKS);
        start(() -> receive(from, line));
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (Chunk chunk = line.take(); chunk.bytes.length > 0; chunk = line.take()) {
                while (System.nanoTime() < chunk.dueNanos) {
                    LockSupport.parkNanos(chunk.dueNanos - System.nanoTime());
                }
                delivered.addAndGet(chunk.bytes.length);
                to.getOutputStream().write(chunk.bytes);
            }
        } finally {
            line.clear();
        }
    }

    private void receive(Socket from, BlockingQueue<Chunk> line) throws IOException, InterruptedException {
        byte[] buffer = new byte[CHUNK_BYTES];
        try {
            InputStream input = from.getInputStream();
            for (int count = input.read(buffer); count > 0; count = input.read(buffer)) {
                line.put(new Chunk(System.nanoTime() + delayNanos, Arrays.copyOf(buffer, count)));
            }
        } finally {
            line.put(new Chunk(0, new byte[0]));
        }
    }

    private void start(Transfer transfer) {
        threads.execute(() -> {
            try {
                transfer.run();
            } catch (IOException closed) {
                // Both ends see their connection close.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    @Override
    public synchronized void close() throws IOException {
        for (ServerSocket listener : listeners) {
            listener.close();
        }
        threads.shutdownNow();
    }
}
