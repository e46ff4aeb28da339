package io.thalweg.cli.bundle;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.stream.deadline.BoundedCall;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Decides whether this machine is the host that a bundle was made for. Opens no connection. */
final class HostAddresses {
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(30);

    private HostAddresses() {}

    /** Fails unless the name resolves to an address of this machine. */
    static void requireThisHost(String host) {
        List<InetAddress> resolved;
        List<InetAddress> own;
        try {
            resolved = new BoundedCall(LOOKUP_TIMEOUT).run(() -> List.of(InetAddress.getAllByName(host)), () -> {});
            own = NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .toList();
        } catch (UnknownHostException e) {
            throw wrongHost(host, "that name does not resolve here", "add the name to the DNS or to /etc/hosts");
        } catch (SocketException e) {
            throw wrongHost(host, "this host's addresses cannot be listed: " + e.getMessage(), "check the network");
        } catch (IOException e) {
            throw wrongHost(host, "the lookup of that name failed: " + e.getMessage(), "check the DNS servers");
        }
        // Debian maps a host's own name to 127.0.1.1, which no interface lists.
        if (resolved.stream().noneMatch(address -> address.isLoopbackAddress() || own.contains(address))) {
            throw wrongHost(
                    host,
                    "its address " + text(resolved) + " is not among this host's addresses " + text(own),
                    "install the bundle that was made for this host");
        }
    }

    private static List<String> text(List<InetAddress> addresses) {
        return addresses.stream()
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .map(InetAddress::getHostAddress)
                .toList();
    }

    private static CommandFailure wrongHost(String host, String why, String remedy) {
        return new CommandFailure(
                ExitCode.REFUSED,
                "WRONG_HOST",
                "this bundle is for the host " + host + ", but " + why,
                remedy + "; if this is the right host, for example behind NAT, add --skip-host-check",
                Map.of("host", host));
    }
}
