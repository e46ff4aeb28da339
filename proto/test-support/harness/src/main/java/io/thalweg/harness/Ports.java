package io.thalweg.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;

/** For fixtures that restart a server on the same port. */
public final class Ports {
    private Ports() {}

    /**
     * Waits until a loopback port can be bound. NIO closes a listening socket at the next pass of its selector, which
     * can be after gRPC reports that the server has terminated.
     */
    public static void awaitFree(int port) {
        awaitFree(port, Leftovers.TIMEOUT);
    }

    static void awaitFree(int port, Duration timeout) {
        List<String> errors = Leftovers.await(timeout, () -> bindErrors(port));
        if (!errors.isEmpty()) {
            throw new AssertionError("Port " + port + " cannot be bound: " + errors.get(0));
        }
    }

    private static List<String> bindErrors(int port) {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return List.of();
        } catch (IOException e) {
            return List.of(e.toString());
        }
    }
}
