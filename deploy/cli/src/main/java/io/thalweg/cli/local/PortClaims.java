package io.thalweg.cli.local;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ranges of ports on which brokers are about to listen. While a cluster starts, its ports look free to others that
 * start at the same moment; the last port of its first hundred, which no broker uses, is held until then.
 */
final class PortClaims implements AutoCloseable {
    private static final int LAST = 99;

    private final List<ServerSocket> held = new ArrayList<>();

    /** Whether nobody else has claimed the range of this base port. */
    boolean take(int basePort) {
        try {
            ServerSocket claim = new ServerSocket();
            held.add(claim);
            claim.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), basePort + LAST));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        for (ServerSocket claim : held) {
            try {
                claim.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
