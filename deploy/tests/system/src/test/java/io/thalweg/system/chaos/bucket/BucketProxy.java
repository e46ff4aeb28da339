package io.thalweg.system.chaos.bucket;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** A TCP proxy in front of a loopback port. A fault also affects open connections. Thread-safe. */
public final class BucketProxy implements AutoCloseable {

    /** What happens to the bytes. */
    public enum Fault {
        NONE,
        /** Every connection breaks. */
        OUTAGE,
        /** Nothing is forwarded until the fault ends, so a request can arrive after its timeout. */
        HANG,
        /** The server executes each PUT, but the connection breaks before the response. */
        LOST_RESPONSES
    }

    private interface Gate {
        boolean passes(byte[] bytes) throws InterruptedException;
    }

    private final ServerSocket listener = new ServerSocket(0, 128, InetAddress.getByName("127.0.0.1"));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
    private final int serverPort;
    private Fault fault = Fault.NONE;
    private int hits;

    public BucketProxy(int serverPort) throws IOException {
        this.serverPort = serverPort;
        threads.execute(this::accept);
    }

    public String endpoint() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    public synchronized void inject(Fault next) {
        fault = next;
        hits = 0;
        notifyAll();
    }

    /** The number of transfers that the current fault has affected. */
    public synchronized int hits() {
        return hits;
    }

    private void accept() {
        try {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                clients.add(client);
                threads.execute(() -> serve(client));
            }
        } catch (IOException | RejectedExecutionException e) {
            // The proxy is closed.
        }
    }

    private void serve(Socket client) {
        try (client;
                var server = new Socket(listener.getInetAddress(), serverPort)) {
            var putting = new AtomicBoolean();
            threads.execute(() -> forward(server, client, bytes -> passes(putting.getAndSet(false))));
            forward(client, server, bytes -> {
                putting.compareAndSet(false, new String(bytes, 0, 5, StandardCharsets.US_ASCII).equals("PUT /"));
                return passes(false);
            });
        } catch (IOException | RejectedExecutionException e) {
            // The client sees a broken connection.
        } finally {
            clients.remove(client);
        }
    }

    private void forward(Socket from, Socket to, Gate gate) {
        var buffer = new byte[256 << 10];
        try (to) {
            to.setTcpNoDelay(true);
            int count = from.getInputStream().read(buffer);
            while (count >= 0 && gate.passes(buffer)) {
                to.getOutputStream().write(buffer, 0, count);
                count = from.getInputStream().read(buffer);
            }
        } catch (IOException e) {
            // One side has closed the connection.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean passes(boolean putResponse) throws InterruptedException {
        if (fault == Fault.NONE || (fault == Fault.LOST_RESPONSES && !putResponse)) {
            return true;
        }
        hits++;
        while (fault == Fault.HANG) {
            wait();
        }
        return fault == Fault.NONE;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
        for (Socket client : clients) {
            client.close();
        }
    }
}
