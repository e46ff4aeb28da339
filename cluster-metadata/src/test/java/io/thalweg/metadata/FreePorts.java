package io.thalweg.metadata;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Ports for voters of a test. */
public final class FreePorts {
    /**
     * Blocks are claimed as by the broker's {@code PortBlocks}, so that no test beside this one finds the same
     * port.
     */
    private static final int BLOCK_PORTS = 200;

    private static final List<DatagramSocket> CLAIMS = new ArrayList<>();
    private static int next;

    private FreePorts() {}

    /**
     * Ports that are free, all different, and below the range from which outgoing connections get theirs: none of those
     * can take the port of a voter that is down for a moment.
     */
    public static List<Integer> find(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < count) {
            ports.add(take());
        }
        return List.copyOf(ports);
    }

    /** Whether a server could listen there now. */
    public static boolean isFree(int port) throws IOException {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (BindException taken) {
            return false;
        }
    }

    private static synchronized int take() throws IOException {
        BindException last = new BindException();
        for (int tries = 0; tries < 1_000; tries++) {
            try {
                if (next % BLOCK_PORTS == 0) {
                    // Local clusters use ports from 20,000.
                    int start =
                            10_000 + BLOCK_PORTS * ThreadLocalRandom.current().nextInt(50);
                    CLAIMS.add(new DatagramSocket(start, InetAddress.getLoopbackAddress()));
                    next = start;
                }
                int port = next++;
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
                return port;
            } catch (BindException taken) {
                last = taken;
            }
        }
        throw last;
    }
}
