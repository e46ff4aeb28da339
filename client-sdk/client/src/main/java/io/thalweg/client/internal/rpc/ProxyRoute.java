package io.thalweg.client.internal.rpc;

import io.grpc.HttpConnectProxiedSocketAddress;
import io.grpc.NameResolver;
import io.grpc.ProxiedSocketAddress;
import io.grpc.ProxyDetector;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.internal.retry.BrokerError;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Whether one broker is reached through the JVM's HTTP proxy. The broker's gRPC channel and its direct streams ask the
 * same detector, and errors name the proxy that it chose last. Thread-safe.
 */
final class ProxyRoute implements ProxyDetector {
    /** Passes the route to the channel's name resolver, which gRPC creates while it builds the channel. */
    static final NameResolver.Args.Key<ProxyRoute> KEY = NameResolver.Args.Key.create("thalweg-proxy-route");

    private static final String REMEDY = "to connect directly, add the host to -Dhttp.nonProxyHosts, call"
            + " useProxy(false) on the client's builder, or set THALWEG_USE_PROXY=false for the command line";

    /** Netty reports the protocol, the authentication scheme, the proxy, the destination and the response. */
    private static final Pattern REJECTION =
            Pattern.compile("ProxyConnectException: http, \\w+, /?(\\S+) => \\S+, (?:status: )?(.*)");

    private volatile ProxyDetector detector = target -> null;
    private volatile @Nullable String proxy;

    /** Adopts the detector of the gRPC channel. */
    ProxyRoute detectedBy(ProxyDetector ofChannel) {
        detector = ofChannel;
        return this;
    }

    /** May block, because it looks up the name of the proxy. */
    @Override
    public @Nullable ProxiedSocketAddress proxyFor(SocketAddress target) throws IOException {
        try {
            ProxiedSocketAddress found = detector.proxyFor(target);
            proxy = found instanceof HttpConnectProxiedSocketAddress http
                            && http.getProxyAddress() instanceof InetSocketAddress address
                    ? address.getHostString() + ":" + address.getPort()
                    : null;
            return found;
        } catch (IOException e) {
            proxy = "(" + e.getMessage() + ")";
            throw e;
        }
    }

    /** Adds the proxy and the remedy to a failure of the connection, if a proxy is in use. */
    BrokerError explain(BrokerError error) {
        String through = proxy;
        boolean ofConnection = error.reason() == ErrorReason.UNREACHABLE
                || error.reason() == ErrorReason.CONNECTION_LOST
                || error.reason() == ErrorReason.TLS_FAILED
                || error.details().containsKey("cause");
        if (through == null || !ofConnection || error.message().endsWith(REMEDY)) {
            return error;
        }
        String message = error.message() + "; the connection uses the JVM's proxy " + through + "; " + REMEDY;
        return new BrokerError(error.reason(), message, error.details());
    }

    /** Returns the error for a tunnel that a proxy did not open, or null if the cause is something else. */
    static @Nullable BrokerError rejection(@Nullable Throwable cause) {
        Matcher rejection = REJECTION.matcher(String.valueOf(cause));
        return rejection.find()
                ? BrokerError.of(
                        ErrorReason.UNREACHABLE,
                        "the JVM's proxy " + rejection.group(1) + " did not connect to the broker ("
                                + rejection.group(2) + "); " + REMEDY)
                : null;
    }
}
