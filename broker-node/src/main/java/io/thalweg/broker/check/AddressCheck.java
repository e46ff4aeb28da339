package io.thalweg.broker.check;

import io.thalweg.broker.config.HostPort;
import io.thalweg.broker.config.ListenerSettings;
import io.thalweg.broker.config.ListenersSettings;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.VoterSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tries the ports of a broker, and looks up the names that it tells and dials. Connects to nobody. */
public final class AddressCheck {

    private AddressCheck() {}

    /** @param running the broker runs, so ports that are taken are probably its own */
    public static List<Finding> ports(ServerSettings settings, boolean running) {
        List<Finding> findings = new ArrayList<>();
        List<Integer> taken = new ArrayList<>();
        List<HostPort> earlier = new ArrayList<>();
        for (ListenerSettings listener : listeners(settings)) {
            HostPort bind = listener.bind();
            String key = listener.bindKey();
            String noAddress = failure(bind, 0);
            String noPort = failure(bind, bind.port());
            if (noAddress != null) {
                findings.add(Finding.problem(
                        "ports",
                        key + " = " + bind + ": " + noAddress,
                        "Specify an address of this host, or 0.0.0.0."));
            } else if (earlier.stream().anyMatch(other -> overlap(bind, other))) {
                findings.add(Finding.problem(
                        "ports", key + " = " + bind + " is used by two listeners", "Give each listener its own port."));
            } else if (noPort != null && running) {
                taken.add(bind.port());
            } else if (noPort != null) {
                boolean needed = !listener.name().equals("raft")
                        || settings.quorum().voter(settings.node().broker()).isPresent();
                findings.add(new Finding(
                        needed && !settings.listeners().isOptional(listener)
                                ? Finding.Level.PROBLEM
                                : Finding.Level.WARNING,
                        "ports",
                        key + " = " + bind + ": " + noPort,
                        "Stop the process that uses the port, or choose another port."));
            }
            earlier.add(bind);
        }
        String fine =
                taken.isEmpty() ? "all are free" : taken + " are in use, which is expected while the broker is running";
        return findings.isEmpty() ? List.of(Finding.ok("ports", fine)) : findings;
    }

    /** @param resolves says whether a host name has an address */
    public static Finding names(ServerSettings settings, Predicate<String> resolves) {
        List<String> unknown = Stream.concat(
                        Stream.of(
                                        settings.listeners().client(),
                                        settings.listeners().peer())
                                .map(listener -> listener.advertised().host()),
                        settings.quorum().voters().stream().map(VoterSettings::host))
                .distinct()
                .filter(resolves.negate())
                .toList();
        return unknown.isEmpty()
                ? Finding.ok("names", "the voters and the advertised hosts resolve")
                : Finding.warning(
                        "names",
                        "cannot resolve " + String.join(", ", unknown),
                        "Correct metadata.voters and the advertised addresses, or add the names to the DNS.");
    }

    /** Asks the resolver of the system. */
    public static boolean resolves(String host) {
        return !new InetSocketAddress(host, 0).isUnresolved();
    }

    private static List<ListenerSettings> listeners(ServerSettings settings) {
        ListenersSettings all = settings.listeners();
        return Stream.concat(all.forClients().stream(), Stream.of(all.peer(), all.raft(), all.http()))
                .toList();
    }

    private static boolean overlap(HostPort one, HostPort other) {
        return one.port() != 0
                && one.port() == other.port()
                && (one.isWildcard() || other.isWildcard() || one.equals(other));
    }

    /** Why the port cannot be bound on that host; null if it can. The socket never listens. */
    private static @Nullable String failure(HostPort bind, int port) {
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(bind.isWildcard() ? new InetSocketAddress(port) : new InetSocketAddress(bind.host(), port));
            return null;
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
