package io.thalweg.cli.health;

import io.thalweg.client.api.admin.BrokerDescription;
import io.thalweg.client.api.admin.BrokerState;
import io.thalweg.client.api.admin.ClusterDescription;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Whether the brokers can be reached where clients are sent. The brokers know each other by other addresses, so only a
 * client can tell: a leader behind a wrong one serves nobody, and the cluster finds it well.
 */
final class ClientAddresses {
    private static final int CONNECT_MILLIS = 3_000;

    private ClientAddresses() {}

    /**
     * What a look from here found.
     *
     * @param problems a sentence with its remedy for each broker that counts as alive and does not take a connection
     * @param notes what says more of the place of the caller than of the cluster
     */
    record Findings(List<String> problems, List<String> notes) {}

    private record Silent(BrokerDescription broker, String why) {}

    /**
     * Connects to each broker that counts as alive. A broker has answered the caller before: if none can be reached
     * where clients are sent, not even that one, the caller came by a way that the addresses are not made for, such as
     * a forwarded port.
     */
    static Findings look(ClusterDescription cluster) {
        List<BrokerDescription> alive = cluster.brokers().stream()
                .filter(broker -> broker.state() != BrokerState.FENCED)
                .toList();
        List<Silent> silent = silent(alive);
        if (!silent.isEmpty() && silent.size() == alive.size()) {
            return new Findings(List.of(), List.of(note(silent.get(0))));
        }
        return new Findings(silent.stream().map(ClientAddresses::problem).toList(), List.of());
    }

    private static List<Silent> silent(List<BrokerDescription> brokers) {
        List<CompletableFuture<@Nullable Silent>> answers = new ArrayList<>();
        for (BrokerDescription broker : brokers) {
            answers.add(CompletableFuture.supplyAsync(() -> dial(broker), Thread::startVirtualThread));
        }
        return answers.stream()
                .map(CompletableFuture::join)
                .filter(Objects::nonNull)
                .toList();
    }

    private static @Nullable Silent dial(BrokerDescription broker) {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            broker.address().host(), broker.address().port()),
                    CONNECT_MILLIS);
            return null;
        } catch (IOException e) {
            return new Silent(broker, String.valueOf(e.getMessage()));
        }
    }

    private static String problem(Silent silent) {
        BrokerDescription broker = silent.broker();
        return "broker " + broker.id() + " is active, but is unreachable from this host at "
                + broker.address()
                + " ("
                + silent.why() + "), and it leads " + broker.leaders()
                + " partitions: check that it is running, then check its listener.client.advertised and firewalls";
    }

    private static String note(Silent first) {
        return "no broker is reachable from this host at its advertised address, for example broker "
                + first.broker().id() + " at " + first.broker().address() + " (" + first.why()
                + "), so this host cannot produce or consume; run the check where your clients run, and if the result"
                + " is the same, check the brokers' listener.client.advertised";
    }
}
