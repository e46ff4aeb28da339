package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.thalweg.broker.security.audit.JsonAuditLog;
import io.thalweg.broker.security.authorization.Authorizer;
import io.thalweg.broker.security.quota.Direction;
import io.thalweg.broker.security.quota.Quotas;
import io.thalweg.metadata.model.access.AccessMode;
import java.util.Locale;

/** Meters of rules, quotas and the audit log. No label names a user, topic or group: anybody may read the page. */
public final class AuthorizationMeters {
    private static final double NANOS_PER_SECOND = 1e9;

    private AuthorizationMeters() {}

    /** Registers the meters; the caller keeps the three sources alive. */
    public static void register(MetricsRegistry metrics, Authorizer authorizer, Quotas quotas, JsonAuditLog audit) {
        MeterRegistry registry = metrics.meters();
        for (AccessMode mode : AccessMode.values()) {
            Gauge.builder("thalweg.access.mode", () -> authorizer.policy().mode() == mode ? 1 : 0)
                    .description("1 for the access mode of this broker: open, observe or enforce")
                    .tag("mode", mode.name().toLowerCase(Locale.ROOT))
                    .register(registry);
        }
        FunctionCounter.builder("thalweg.authorization.refused", authorizer, Authorizer::refusedCount)
                .description("Requests denied for lack of a permission")
                .register(registry);
        FunctionCounter.builder("thalweg.authorization.observed", authorizer, Authorizer::observedCount)
                .description("Requests that observe mode allowed and enforce mode would deny")
                .register(registry);
        for (Direction direction : Direction.values()) {
            FunctionCounter.builder(
                            "thalweg.quota.throttled",
                            quotas,
                            all -> (double) all.pausedNanos(direction) / NANOS_PER_SECOND)
                    .baseUnit("seconds")
                    .description("Time for which user quotas throttled requests, by direction: produce or fetch")
                    .tag("direction", direction.name().toLowerCase(Locale.ROOT))
                    .register(registry);
        }
        FunctionCounter.builder("thalweg.quota.connections.refused", quotas, Quotas::refusedCalls)
                .description("Requests rejected because the user had too many connections")
                .register(registry);
        FunctionCounter.builder("thalweg.audit.dropped", audit, JsonAuditLog::dropped)
                .description("Audit events dropped because the log did not keep up")
                .register(registry);
        MemoryMeters.register(metrics, "throttled", quotas::heldBytes, Quotas.MOST_WAITING_BYTES);
    }
}
