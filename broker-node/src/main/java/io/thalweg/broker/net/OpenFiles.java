package io.thalweg.broker.net;

import com.sun.management.UnixOperatingSystemMXBean;
import io.thalweg.broker.config.ListenersSettings.MostConnections;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Divides the files that this process may open, so that clients never take the store's. A quarter is the store's for
 * its tables, a fixed number is for jars, logs and what the broker dials itself, and the rest is for connections.
 *
 * @param limit how many files, sockets included, the process may have open
 */
public record OpenFiles(long limit) {

    private static final int STORE_PART = 4;
    private static final int OTHERS = 320;
    private static final int PEER_PART = 4;
    private static final int FEWEST = 16;

    /** The limit of this process; none where the system does not tell. */
    public static OpenFiles ofProcess() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? new OpenFiles(system.getMaxFileDescriptorCount())
                : new OpenFiles(Long.MAX_VALUE);
    }

    /**
     * Returns the bounds on connections that the limit has room for, at most the wanted ones.
     *
     * @param warnings told when they are lower
     */
    public MostConnections bound(MostConnections wanted, Consumer<String> warnings) {
        long room = Math.max(limit - limit / STORE_PART - OTHERS, 2 * FEWEST);
        long all = (long) wanted.client() + wanted.peer();
        if (all <= room) {
            return wanted;
        }
        int peer = (int) Math.min(wanted.peer(), Math.max(room / PEER_PART, FEWEST));
        int client = (int) Math.min(wanted.client(), room - peer);
        warnings.accept(String.format(
                Locale.ROOT,
                "This process may open %d files, and %d connections are allowed (listener.client.connections and"
                        + " listener.peer.connections). To reserve file descriptors for the store, the limits are"
                        + " lowered to %d client connections and %d peer connections. Allow %d files: LimitNOFILE= in"
                        + " the systemd unit, --ulimit nofile= of a container, or ulimit -n.",
                limit,
                all,
                client,
                peer,
                needed(all)));
        return new MostConnections(client, peer);
    }

    /** The smallest round limit that has room for so many connections. */
    private static long needed(long connections) {
        long files = (connections + OTHERS) * STORE_PART / (STORE_PART - 1) + 1;
        return (files + 999) / 1_000 * 1_000;
    }
}
