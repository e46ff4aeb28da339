package io.thalweg.metadata.consensus;

import io.thalweg.metadata.model.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last steps of a Raft server, each of them bounded. */
final class ServerEnd {

    /** Takes well under a second unless something hangs. */
    static final Duration LONGEST_CLOSE = Duration.ofSeconds(8);

    static final long TRANSFER_TIMEOUT_MILLIS = 1_500;

    private static final int MAX_PORT_CHECKS = 1_000;
    private static final long PORT_CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final Logger LOG = LoggerFactory.getLogger(ServerEnd.class);

    private ServerEnd() {}

    /** Tries the followers in order of their commit index, so that a dead one does not use the time up. */
    static void handOver(RaftServer.Division division, Proposals proposals) {
        try {
            for (RaftPeerId target : followers(division)) {
                RaftClientReply reply = proposals
                        .transferLeadership(target, TRANSFER_TIMEOUT_MILLIS)
                        .get(2 * TRANSFER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
                if (reply.isSuccess()) {
                    LOG.info("Transferred the metadata leadership to {}", target);
                    return;
                }
            }
            LOG.warn("No voter took over the metadata leadership before shutdown");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | ExecutionException | TimeoutException e) {
            LOG.warn("Could not transfer the metadata leadership before shutdown", e);
        }
    }

    private static List<RaftPeerId> followers(RaftServer.Division division) {
        return division.getCommitInfos().stream()
                .sorted(Comparator.comparingLong(CommitInfoProto::getCommitIndex)
                        .reversed())
                .map(info -> RaftPeerId.valueOf(info.getServer().getId()))
                .filter(peer -> !peer.equals(division.getId()))
                .toList();
    }

    /**
     * Closes the server. Ratis waits for its own threads without a bound, so it does that on a thread of its own;
     * whatever it acknowledged is on the disk, so a process may end without it. An interrupt does not end the wait,
     * because the caller may reuse or delete the directory next.
     *
     * @return whether it closed within {@link #LONGEST_CLOSE}
     */
    static boolean close(RaftServer server) {
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        Thread closer = new Thread(
                () -> {
                    try {
                        server.close();
                    } catch (IOException | RuntimeException e) {
                        LOG.warn("The Raft server did not close cleanly", e);
                    } finally {
                        closed.complete(true);
                    }
                },
                "metadata-close");
        closer.setDaemon(true);
        closer.start();
        if (closed.completeOnTimeout(false, LONGEST_CLOSE.toMillis(), TimeUnit.MILLISECONDS)
                .join()) {
            return true;
        }
        LOG.warn(
                "The Raft server did not close within {} s and is abandoned. It is blocked at {}",
                LONGEST_CLOSE.toSeconds(),
                Arrays.stream(closer.getStackTrace())
                        .map(StackTraceElement::toString)
                        .collect(Collectors.joining(" < ")));
        return false;
    }

    /**
     * Waits about two seconds at most until the port of a closed server can be bound again. NIO closes a listening
     * socket at the next pass of its selector, which can be after gRPC reports that the server has terminated.
     */
    static void awaitPortReleased(Endpoint bind) {
        InetSocketAddress address = bind.host().equals("*")
                ? new InetSocketAddress(bind.port())
                : new InetSocketAddress(bind.host(), bind.port());
        boolean interrupted = false;
        boolean released = canBind(address);
        for (int check = 1; !released && check < MAX_PORT_CHECKS; check++) {
            interrupted |= Thread.interrupted();
            LockSupport.parkNanos(PORT_CHECK_INTERVAL_NANOS);
            released = canBind(address);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        if (!released) {
            LOG.warn("The Raft port {} is still in use after the server has closed", bind);
        }
    }

    /** The probe does not listen, so other voters never mistake it for a running server. */
    private static boolean canBind(InetSocketAddress address) {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
