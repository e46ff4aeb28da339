package io.thalweg.client;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.observe.Interceptor;
import io.thalweg.client.api.observe.StateListener;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Profile;
import io.thalweg.client.api.security.Tls;
import io.thalweg.client.internal.runtime.cluster.ClientSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Builds a client. Not thread-safe. */
public final class ThalwegClientBuilder {
    private static final int MAX_RACK_CHARS = 256;

    private List<BrokerAddress> bootstrap = List.of(new BrokerAddress("127.0.0.1", BrokerAddress.DEFAULT_PORT));
    private String clientId = "thalweg-java";
    private String rack = "";
    private Duration connectTimeout = Duration.ofSeconds(10);
    private Duration requestTimeout = Duration.ofSeconds(30);
    private @Nullable Tls tls;
    private @Nullable Credentials credentials;
    private @Nullable Duration closeTimeout;
    private boolean connectInBackground;
    private boolean useProxy = true;
    private InstantSource clock = InstantSource.system();
    private final List<Interceptor> interceptors = new ArrayList<>();
    private final List<StateListener> stateListeners = new ArrayList<>();

    ThalwegClientBuilder() {}

    /**
     * Sets the bootstrap brokers, as {@code HOST:PORT[,HOST:PORT]}. One reachable broker is enough. Default
     * {@code 127.0.0.1:7400}.
     */
    public ThalwegClientBuilder bootstrap(String addresses) {
        bootstrap = BrokerAddress.parseList(addresses);
        return this;
    }

    /** Sets the bootstrap brokers. One reachable broker is enough. */
    public ThalwegClientBuilder bootstrap(List<BrokerAddress> addresses) {
        bootstrap = List.copyOf(addresses);
        return this;
    }

    /** Encrypts all connections. Default: plaintext. */
    public ThalwegClientBuilder tls(Tls value) {
        tls = Objects.requireNonNull(value, "tls must not be null");
        return this;
    }

    /**
     * Sets the credentials for authentication. Requires {@link #tls} unless all brokers are on loopback. Default: none.
     */
    public ThalwegClientBuilder credentials(Credentials value) {
        credentials = Objects.requireNonNull(value, "credentials must not be null");
        return this;
    }

    /** Applies the brokers, TLS settings and credentials that the profile contains. Later calls override them. */
    public ThalwegClientBuilder profile(Profile profile) {
        if (!profile.bootstrap().isEmpty()) {
            bootstrap = profile.bootstrap();
        }
        profile.tls().ifPresent(this::tls);
        profile.credentials().ifPresent(this::credentials);
        return this;
    }

    /** Applies the profile with this name, as listed by {@code thalweg profile list}. */
    public ThalwegClientBuilder profile(String name) {
        return profile(Profile.named(name));
    }

    /** Applies the profile in this file. */
    public ThalwegClientBuilder profile(Path file) {
        return profile(Profile.read(file));
    }

    /** Sets the name that identifies this client in the cluster's tools and logs. Default {@code thalweg-java}. */
    public ThalwegClientBuilder clientId(String name) {
        clientId = name;
        return this;
    }

    /**
     * Sets the rack or availability zone in which this client runs. Its consumers and listeners then read from an
     * in-sync replica on a broker with the same {@code broker.rack}, and from the leader while there is none. Default:
     * empty, which means no rack.
     */
    public ThalwegClientBuilder rack(String name) {
        if (Objects.requireNonNull(name, "rack must not be null").length() > MAX_RACK_CHARS) {
            throw new IllegalArgumentException("rack must have at most " + MAX_RACK_CHARS + " characters");
        }
        rack = name.strip();
        return this;
    }

    /**
     * Sets whether connections to brokers use the JVM's HTTP proxy, which {@code https.proxyHost} or the default
     * {@link java.net.ProxySelector} selects. With false, the client connects directly. Default true.
     */
    public ThalwegClientBuilder useProxy(boolean value) {
        useProxy = value;
        return this;
    }

    /**
     * Sets how long {@link #connect()} waits for a broker, measured from the first connection attempt. Default 10 s.
     */
    public ThalwegClientBuilder connectTimeout(Duration value) {
        connectTimeout = value;
        return this;
    }

    /**
     * Sets the timeout of an admin or consumer request, including retries, and of each attempt to send a batch. Default
     * 30 s.
     */
    public ThalwegClientBuilder requestTimeout(Duration value) {
        requestTimeout = value;
        return this;
    }

    /**
     * Sets the timeout of {@code close()} for the client and for everything created from it. If it is not set, the
     * timeout is 10 s, except that a producer waits for its delivery timeout and a listener adds its drain timeout.
     */
    public ThalwegClientBuilder closeTimeout(Duration value) {
        if (Objects.requireNonNull(value, "closeTimeout must not be null").isNegative()) {
            throw new IllegalArgumentException("closeTimeout must not be negative, but is " + value);
        }
        closeTimeout = value;
        return this;
    }

    /**
     * Makes {@link #connect()} return immediately, so that a service can start while the cluster is unavailable. Sends,
     * polls and requests wait for the connection, each until its own deadline. {@link ThalwegClient#state()} reports
     * the progress. Default off.
     */
    public ThalwegClientBuilder connectInBackground() {
        connectInBackground = true;
        return this;
    }

    /** Adds a listener that is notified of every state, starting with {@code CONNECTING}. Default none. */
    public ThalwegClientBuilder onStateChange(StateListener listener) {
        stateListeners.add(Objects.requireNonNull(listener, "the listener must not be null"));
        return this;
    }

    /** Adds an interceptor, which runs after the interceptors added earlier. Default none. */
    public ThalwegClientBuilder intercept(Interceptor interceptor) {
        interceptors.add(Objects.requireNonNull(interceptor, "the interceptor must not be null"));
        return this;
    }

    /** Sets the clock for record timestamps. Timeouts do not use it. Default: the system clock. */
    public ThalwegClientBuilder clock(InstantSource value) {
        clock = Objects.requireNonNull(value, "the clock must not be null");
        return this;
    }

    /**
     * Connects to the cluster. Waits for a broker to respond, unless {@link #connectInBackground()} is set.
     *
     * @throws ThalwegException with {@code UNREACHABLE} if no broker responds within the connect timeout (the message
     *     gives the reason for each address), with {@code TLS_FAILED} or {@code UNAUTHENTICATED} as soon as the brokers
     *     reject the connection, or with {@code INVALID_CONFIG} if a file cannot be used
     */
    public ThalwegClient connect() {
        return start(new ThalwegClient(settings(), tls, credentials));
    }

    /** Like {@link #connect()}, but measures timeouts with this clock. */
    ThalwegClient connect(LongSupplier nanoTime) {
        return start(new ThalwegClient(settings(), tls, credentials, nanoTime));
    }

    private ThalwegClient start(ThalwegClient client) {
        stateListeners.forEach(client::addStateListener);
        if (connectInBackground) {
            client.connectInBackground();
        } else {
            client.connectOrClose();
        }
        return client;
    }

    ClientSettings settings() {
        return new ClientSettings(
                bootstrap, clientId, connectTimeout, requestTimeout, interceptors, closeTimeout, clock, rack, useProxy);
    }
}
