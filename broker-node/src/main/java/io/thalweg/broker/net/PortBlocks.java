package io.thalweg.broker.net;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Hands out free ports from blocks that this process has to itself. A port is unbound between being found and being
 * used, and while its broker is down; a process beside this one must not find it then. The claim on a block is a
 * UDP socket at its first port, which ends with the process.
 */
final class PortBlocks {
    private static final int BLOCK_PORTS = 200;
    private static final int MOST_CLAIMS = 8;

    private final int first;
    private final int blocks;
    private final Queue<DatagramSocket> claims = new ArrayDeque<>();
    private int next;
    private int end;

    PortBlocks(int first, int endExclusive) {
        this.first = first;
        this.blocks = (endExclusive - first) / BLOCK_PORTS;
    }

    synchronized int take() throws IOException {
        BindException last = new BindException();
        for (int tries = 0; tries < blocks * BLOCK_PORTS; tries++) {
            try {
                if (next == end) {
                    claim(first + BLOCK_PORTS * ThreadLocalRandom.current().nextInt(blocks));
                }
                int port = next++;
                if (FreePorts.isForLocalClusters(port)) {
                    continue;
                }
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
                return port;
            } catch (BindException taken) {
                last = taken;
            }
        }
        throw last;
    }

    private void claim(int start) throws IOException {
        claims.add(new DatagramSocket(start, InetAddress.getLoopbackAddress()));
        next = start;
        end = start + BLOCK_PORTS;
        if (claims.size() > MOST_CLAIMS) {
            claims.remove().close();
        }
    }
}
