package io.thalweg.broker.net;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Stands between a client and a port; connections that were cut stay open, and nothing gets through them any more. */
final class CutProxy implements AutoCloseable {

    private final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final int target;
    private final List<Pipe> pipes = new CopyOnWriteArrayList<>();

    private static final class Pipe {
        private final Socket near;
        private final Socket far;
        private volatile boolean cut;

        Pipe(Socket near, Socket far) {
            this.near = near;
            this.far = far;
        }

        void pump(InputStream from, OutputStream to) {
            byte[] bytes = new byte[8192];
            try {
                for (int read = from.read(bytes); read >= 0; read = from.read(bytes)) {
                    if (!cut) {
                        to.write(bytes, 0, read);
                    }
                }
            } catch (IOException e) {
                cut = true;
            }
        }
    }

    CutProxy(int target) throws IOException {
        this.target = target;
        start(this::accept);
    }

    int port() {
        return socket.getLocalPort();
    }

    /** How many connections there were. */
    int connections() {
        return pipes.size();
    }

    /** Cuts the connections that there are; new ones work. */
    void cut() {
        pipes.forEach(pipe -> pipe.cut = true);
    }

    private void accept() {
        try {
            while (!socket.isClosed()) {
                Socket near = socket.accept();
                Pipe pipe = new Pipe(near, new Socket(InetAddress.getLoopbackAddress(), target));
                pipes.add(pipe);
                InputStream requests = pipe.near.getInputStream();
                InputStream answers = pipe.far.getInputStream();
                OutputStream out = pipe.far.getOutputStream();
                OutputStream back = pipe.near.getOutputStream();
                start(() -> pipe.pump(requests, out));
                start(() -> pipe.pump(answers, back));
            }
        } catch (IOException e) {
            cut();
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "cut-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        socket.close();
        for (Pipe pipe : pipes) {
            pipe.near.close();
            pipe.far.close();
        }
    }
}
