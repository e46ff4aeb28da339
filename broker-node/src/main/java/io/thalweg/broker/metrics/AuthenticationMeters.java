package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.thalweg.broker.security.authentication.AuthenticationListener;
import io.thalweg.broker.security.authentication.CredentialKind;
import io.thalweg.broker.security.authentication.Verdict;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/** Meters of authentication. No label names a user. Thread-safe. */
public final class AuthenticationMeters implements AuthenticationListener {

    private record Judged(CredentialKind kind, Verdict.Outcome outcome) {}

    private final MetricsRegistry metrics;
    private final Map<Judged, Counter> verdicts = new ConcurrentHashMap<>();
    private final Counter overloaded;

    /** The counters of authentication attempts appear when they first count. */
    public AuthenticationMeters(MetricsRegistry metrics) {
        this.metrics = metrics;
        this.overloaded = Counter.builder("thalweg.authentication.overloaded")
                .description("Requests and logins rejected without a check because the authentication queue was full")
                .register(metrics.meters());
        endedStreams(metrics, Verdict.Outcome.INVALID);
        endedStreams(metrics, Verdict.Outcome.EXPIRED);
    }

    /** Registers whether the broker warns that it is not secured. */
    public void insecure(BooleanSupplier insecure) {
        Gauge.builder("thalweg.insecure", () -> insecure.getAsBoolean() ? 1 : 0)
                .description(
                        "1 if this broker is unsecured, is reachable from other hosts, and does not have insecure ="
                                + " true")
                .register(metrics.meters());
    }

    /** Registers the state of the admin secret. */
    public void adminSecret(BooleanSupplier usable) {
        Gauge.builder("thalweg.admin.secret.usable", () -> usable.getAsBoolean() ? 1 : 0)
                .description("1 while admin.secret.file contains a usable secret")
                .register(metrics.meters());
    }

    /** Registers the state of the keys that sign the JWTs of the issuer {@code oidc} or {@code sso}. */
    public void issuerKeys(String issuer, IntSupplier keys, LongSupplier ageSeconds) {
        Gauge.builder("thalweg." + issuer + ".keys", keys::getAsInt)
                .description("Cached issuer keys for verifying JWTs")
                .register(metrics.meters());
        Gauge.builder("thalweg." + issuer + ".keys.age.seconds", ageSeconds::getAsLong)
                .description("Time since the issuer keys were last read successfully, or since startup")
                .register(metrics.meters());
    }

    @Override
    public void onVerdict(CredentialKind kind, Verdict.Outcome outcome) {
        verdicts.computeIfAbsent(new Judged(kind, outcome), this::counter).increment();
    }

    private Counter counter(Judged judged) {
        return Counter.builder("thalweg.authentications")
                .description("Authentication attempts, by outcome: accepted, missing, invalid, expired or unavailable")
                .tag("credential", judged.kind().label())
                .tag("outcome", judged.outcome().label())
                .register(metrics.meters());
    }

    @Override
    public void onStreamEnded(Verdict.Outcome outcome) {
        endedStreams(metrics, outcome).increment();
    }

    private static Counter endedStreams(MetricsRegistry metrics, Verdict.Outcome outcome) {
        return Counter.builder("thalweg.authentication.streams.ended")
                .description("Streams closed because their credential became invalid")
                .tag("cause", outcome.label())
                .register(metrics.meters());
    }

    @Override
    public void onOverloaded() {
        overloaded.increment();
    }
}
