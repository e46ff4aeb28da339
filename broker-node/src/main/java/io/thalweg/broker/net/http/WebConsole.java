package io.thalweg.broker.net.http;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.rpc.authentication.CallOrigin;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The web console, as the HTTP port sees it. It is a client of the cluster, so it lives beside the command line, and a
 * broker finds it as a service when the first browser asks. Thread-safe.
 */
public interface WebConsole extends AutoCloseable {
    /** May wait for the cluster. */
    Answer answer(Request request);

    @Override
    void close();

    /** The service. */
    interface Provider {
        WebConsole open(Site site);
    }

    /**
     * All that the console is told by its broker. No credential is among it.
     *
     * @param clientPort as it was bound
     * @param enforcing whether clients need a credential now
     * @param validJwts whether the broker would accept a JWT now; only to give its calls priority
     * @param topicDefaults the settings of a topic that was created without any
     */
    record Site(
            ServerSettings settings,
            int clientPort,
            BooleanSupplier enforcing,
            Predicate<String> validJwts,
            Map<String, String> topicDefaults) {
        public int brokerId() {
            return settings.node().broker().value();
        }
    }

    /**
     * A whole request.
     *
     * @param headers by their names in lower case
     * @param peer the other end of the connection
     * @param encrypted whether the connection has TLS
     */
    record Request(
            String method,
            String path,
            Map<String, String> headers,
            ByteBuffer body,
            InetAddress peer,
            boolean encrypted) {
        /** Empty if there is none. */
        public String header(String name) {
            return headers.getOrDefault(name, "");
        }

        /** Whether the connection started on this machine. */
        public boolean hasLocalPeer() {
            return CallOrigin.isLocal(peer);
        }

        /** Headers may hold secrets. */
        @Override
        public String toString() {
            return method + " " + path;
        }
    }
}
