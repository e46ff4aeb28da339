package io.thalweg.broker.app.security;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.credential.CredentialFiles;
import io.thalweg.broker.membership.ProcessClock;
import io.thalweg.broker.metrics.AuthenticationMeters;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.authentication.ConnectionLogins;
import io.thalweg.broker.rpc.authentication.OpenSessions;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/**
 * The security of one broker's client port: who a caller is, what it may do, and the audit log. Built before the first
 * image arrives. The port must let no client in before this broker is in the image, since an empty image is
 * {@code open}.
 */
public final class NodeSecurity implements AutoCloseable {

    /**
     * What it takes from the rest of the broker.
     *
     * @param isBroker tells the certificates of brokers, by their names alone
     * @param timers makes a thread of that name, which the broker ends after {@link #close}
     */
    public record Sources(
            CredentialFiles files,
            ImageView view,
            Predicate<X509Certificate> isBroker,
            MetricsRegistry metrics,
            ProcessClock clock,
            Function<String, ScheduledExecutorService> timers) {}

    private final NodeAuthentication authentication;
    private final NodeAuthorization authorization;

    private NodeSecurity(NodeAuthentication authentication, NodeAuthorization authorization) {
        this.authentication = authentication;
        this.authorization = authorization;
    }

    /** Builds the parts and starts their timers. */
    public static NodeSecurity start(ServerSettings settings, Sources sources) {
        ScheduledExecutorService timer = sources.timers().apply("security");
        NodeAuthorization authorization = new NodeAuthorization(
                settings.node().broker(),
                sources.view(),
                sources.metrics(),
                sources.clock(),
                timer,
                sources.timers().apply("audit"));
        AuthenticationMeters meters = new AuthenticationMeters(sources.metrics());
        NodeAuthentication authentication = new NodeAuthentication(settings, sources, meters, authorization);
        sources.files()
                .storeKeysIn(settings.node().dataDirectory(), sources.clock().wallMillis());
        sources.files().schedule(sources.timers(), meters);
        authentication.schedule(sources.view(), timer);
        InsecureWarning warning = new InsecureWarning(settings, LoggerFactory.getLogger(NodeSecurity.class)::warn);
        meters.insecure(warning::isActive);
        warning.schedule(sources.view(), timer);
        return new NodeSecurity(authentication, authorization);
    }

    /** The innermost interceptors of the client port, the outer one first. They need the caller's address. */
    public List<ServerInterceptor> interceptors() {
        return List.of(authentication.interceptor(), authorization.interceptor());
    }

    /** Its own services on the client port. */
    public List<BindableService> services() {
        return List.of(authentication.login());
    }

    /** The log-ins of the Kafka port. */
    public ConnectionLogins connectionLogins() {
        return authentication.connectionLogins();
    }

    /** What the connections of the Kafka port have proved. */
    public OpenSessions openSessions() {
        return authentication.openSessions();
    }

    /** Whether a token is a JWT that a login would accept now. It records nothing. Not for event loops. */
    public Predicate<String> validJwts() {
        return authentication.validJwts();
    }

    /** Rules, quotas and the audit log. */
    public NodeAuthorization authorization() {
        return authorization;
    }

    @Override
    public void close() {
        authorization.close();
    }
}
