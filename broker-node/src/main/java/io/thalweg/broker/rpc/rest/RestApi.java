package io.thalweg.broker.rpc.rest;

import io.grpc.MethodDescriptor;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authentication.CallOrigin;
import io.thalweg.broker.rpc.authentication.ConnectionLogins;
import io.thalweg.broker.rpc.authentication.LoginStep;
import io.thalweg.broker.rpc.local.LocalCalls;
import io.thalweg.broker.security.authentication.sasl.SaslMechanism;
import io.thalweg.proto.v1.ErrorReason;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates each request, and serves it as that user. A proxy may send the requests of several users over one
 * connection, so a connection has no login. Thread-safe, never blocks.
 */
public final class RestApi {
    private static final Logger LOG = LoggerFactory.getLogger(RestApi.class);

    /** Shorter than the 30 s after which many HTTP clients give up, so that they see the error. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(25);

    /** An empty user and password, which Confluent's Python client sends if it has no credential. */
    private static final String EMPTY_BASIC = "Basic Og==";

    private final RouteTable routes = new RouteTable();
    private final ConnectionLogins logins;
    private final LocalCalls calls;
    private final Executor threads;

    /** @param threads reads and writes JSON */
    public RestApi(ConnectionLogins logins, LocalCalls calls, Executor threads) {
        this.logins = logins;
        this.calls = calls;
        this.threads = threads;
    }

    /** Returns the response, also for an error. */
    public CompletableFuture<RestResponse> serve(RestRequest request) {
        return CompletableFuture.completedFuture(request)
                .thenCompose(this::logIn)
                .thenComposeAsync(step -> routes.dispatch(request, service(request, step)), threads)
                .thenApply(body -> new RestResponse(200, body))
                .exceptionallyAsync(problem -> explain(problem).response(), threads);
    }

    /** Returns the response to a request that the port has rejected. */
    public CompletableFuture<RestResponse> reject(RestException error) {
        return CompletableFuture.supplyAsync(error::response, threads);
    }

    /** Basic and Bearer are checked as their SASL equivalents, with the same delays, cache and audit events. */
    private CompletableFuture<LoginStep> logIn(RestRequest request) {
        CallOrigin origin = CallOrigin.of(request.from(), request.tls() != null, "SchemaRegistry");
        String header = request.header().apply("authorization");
        if (header.isEmpty() || header.equals(EMPTY_BASIC)) {
            return CompletableFuture.completedFuture(logins.withoutSasl(request.tls(), origin));
        }
        String[] parts = header.split(" +", 2);
        boolean bearer = parts.length == 2 && parts[0].equalsIgnoreCase("Bearer");
        String message = bearer ? "n,,\1auth=Bearer " + parts[1] + "\1\1" : plainMessage(parts);
        return logins.begin(bearer ? SaslMechanism.OAUTHBEARER : SaslMechanism.PLAIN, origin, false)
                .next(message.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns an empty message, which the login rejects and audits, unless the header is valid Basic. */
    private static String plainMessage(String[] header) {
        if (header.length != 2 || !header[0].equalsIgnoreCase("Basic")) {
            return "";
        }
        try {
            return "\0"
                    + new String(Base64.getDecoder().decode(header[1]), StandardCharsets.UTF_8).replaceFirst(":", "\0");
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    private RestCall.Service service(RestRequest request, LoginStep login) {
        if (login instanceof LoginStep.Refused refused) {
            throw refused.failure().reason() == ErrorReason.ERROR_REASON_INVALID_REQUEST
                    ? new RestException(
                            RestException.UNAUTHENTICATED,
                            "The Authorization header must be Basic with a user and a password, or Bearer with a token.")
                    : RestException.of(refused.failure());
        }
        var client = new LocalCalls.Client(
                ((LoginStep.Admitted) login).principal(),
                request.from(),
                request.header().apply("user-agent"));
        return new RestCall.Service() {
            @Override
            public <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q message) {
                // The service may respond on the thread that applies metadata, which must not write JSON.
                return calls.call(client, method, message, CALL_TIMEOUT).thenApplyAsync(response -> response, threads);
            }
        };
    }

    private static RestException explain(Throwable problem) {
        Throwable cause = problem instanceof CompletionException ? problem.getCause() : problem;
        if (cause instanceof RestException error) {
            return error;
        }
        if (cause instanceof RejectedException rejected) {
            return RestException.of(rejected.failure());
        }
        LOG.error("A request to the schema registry failed. This is a bug.", cause);
        return new RestException(RestException.INTERNAL, "Internal error; see the broker's log.");
    }
}
