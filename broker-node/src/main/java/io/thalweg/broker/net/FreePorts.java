package io.thalweg.broker.net;

import io.thalweg.broker.config.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Checks that a port can be bound, and finds ports that can. */
public final class FreePorts {
    private static final PortBlocks BLOCKS = new PortBlocks(10_000, 30_000);

    private FreePorts() {}

    /** Whether {@code thalweg local up --base-port 0} may use this port, which {@link #find} therefore skips. */
    public static boolean isForLocalClusters(int port) {
        return port >= 20_000 && (port % 100 <= 2 || port % 100 >= 80);
    }

    /** Binds the port and gives it back at once; port 0 always works. */
    public static void requireFree(HostPort bind) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(GrpcPorts.address(bind));
        }
    }

    /**
     * Returns so many ports that are free on loopback now, all different. They lie below the range from which outgoing
     * connections get theirs: none of those can take the port of a broker that is down for a moment.
     */
    public static List<Integer> find(int count) {
        try {
            List<Integer> ports = new ArrayList<>();
            while (ports.size() < count) {
                ports.add(BLOCKS.take());
            }
            return List.copyOf(ports);
        } catch (IOException e) {
            throw new UncheckedIOException("no free ports on the loopback interface", e);
        }
    }
}
