package io.thalweg.cli.option;

import io.thalweg.cli.connection.Connection;
import io.thalweg.cli.connection.ConnectionOptions;
import io.thalweg.cli.connection.Invocation;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Which cluster, and how long to wait for it; for every command that talks to one. */
public final class ClusterOptions {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration DELIVERY_TIMEOUT = Duration.ofMinutes(2);

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Mixin
    private final ConnectionOptions options = new ConnectionOptions();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "how long to wait for the cluster, such as 5s or 500ms (default:"
                    + " 10s to connect, 30s per request, 2m to deliver a record)")
    private @Nullable Duration timeout;

    private @Nullable Connection connection;
    private @Nullable ThalwegClientBuilder builder;

    /** Connects; the caller closes. Only the first call asks for a password. */
    public ThalwegClient connect(String purpose) {
        return connect(purpose, "");
    }

    /** The same, for a client whose consumers prefer the replicas in a rack. */
    public ThalwegClient connect(String purpose, String rack) {
        if (builder == null) {
            builder = connection().builder(invocation());
        }
        return configured(builder, purpose).rack(rack).connect();
    }

    /** A new builder for the same brokers and TLS settings. */
    public ThalwegClientBuilder withoutCredential(String purpose) {
        return configured(connection().withoutCredential().builder(invocation()), purpose);
    }

    private ThalwegClientBuilder configured(ThalwegClientBuilder client, String purpose) {
        client.clientId("thalweg-cli-" + purpose).requestTimeout(requestTimeout());
        return timeout == null ? client : client.connectTimeout(timeout);
    }

    /** What options, variables and the profile come to. */
    public Connection connection() {
        if (connection == null) {
            connection = options.resolve(invocation());
        }
        return connection;
    }

    public Invocation invocation() {
        return Invocation.of(command);
    }

    /** How long to wait for the cluster, if the user has said it. */
    public @Nullable Duration timeout() {
        return timeout;
    }

    /** How long one request may take. */
    public Duration requestTimeout() {
        return timeout == null ? REQUEST_TIMEOUT : timeout;
    }

    /** How long the delivery of one record may take. */
    public Duration deliveryTimeout() {
        return timeout == null ? DELIVERY_TIMEOUT : timeout;
    }

    /** Waits for an answer, a little longer than the library does. */
    public <T> T await(CompletableFuture<T> answer) {
        try {
            return answer.get(requestTimeout().plusSeconds(5).toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw ThalwegException.from(e);
        } catch (TimeoutException e) {
            throw ThalwegException.of(ErrorReason.TIMED_OUT, "no response within " + Amount.duration(requestTimeout()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ThalwegException.withUnknownOutcome(
                    ErrorReason.INTERRUPTED, "interrupted while waiting for a response", Map.of(), e);
        }
    }
}
