package io.thalweg.client.internal.rpc;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.thalweg.client.api.BrokerAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.concurrent.Executor;

/**
 * Gives channels to brokers their {@link NameLookup}: gRPC finds it by the scheme of a channel's target. Has no state.
 */
final class NameLookups extends NameResolverProvider {
    private static final String SCHEME = "thalweg";

    static {
        NameResolverRegistry.getDefaultRegistry().register(new NameLookups());
    }

    private NameLookups() {}

    /** What a channel to that broker has as its target. */
    static String target(BrokerAddress broker) {
        try {
            return new URI(SCHEME, "", "/" + broker, null).toString();
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("invalid broker address: " + broker, e);
        }
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        String authority = target.getPath().substring(1);
        BrokerAddress broker = BrokerAddress.parse(authority);
        Executor executor = args.getOffloadExecutor();
        // Null if the channel belongs to a copy of these classes in another class loader, which shares gRPC's registry.
        ProxyRoute route = args.getArg(ProxyRoute.KEY);
        return new NameLookup(
                InetSocketAddress.createUnresolved(broker.host(), broker.port()),
                authority,
                route == null ? args.getProxyDetector() : route.detectedBy(args.getProxyDetector()),
                executor == null ? task -> new Thread(task, "thalweg-names").start() : executor);
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    /** Below that of DNS, so that no other target gets here. */
    @Override
    protected int priority() {
        return 1;
    }
}
