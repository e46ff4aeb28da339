package io.thalweg.broker.app.security;

import io.thalweg.broker.membership.ProcessClock;
import io.thalweg.broker.metrics.AuthorizationMeters;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.authorization.AccessGate;
import io.thalweg.broker.security.audit.AuditLog;
import io.thalweg.broker.security.audit.JsonAuditLog;
import io.thalweg.broker.security.authorization.Authorizer;
import io.thalweg.broker.security.quota.ClientActivity;
import io.thalweg.broker.security.quota.Quotas;
import io.thalweg.metadata.model.BrokerId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts rules, quotas and the audit log of one broker together. Built before the first image arrives. */
public final class NodeAuthorization implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAuthorization.class);
    private static final Logger AUDIT = LoggerFactory.getLogger("thalweg.audit");
    private static final Logger CLIENTS = LoggerFactory.getLogger(ClientActivity.class);
    private static final long FLUSH_SECONDS = 1;

    private final Executor auditWriter;
    private final JsonAuditLog audit;
    private final Authorizer authorizer;
    private final AccessGate gate;

    /**
     * @param timer resumes throttled calls; none of its tasks may block
     * @param auditWriter one thread that does nothing else, and outlives {@link #close}
     */
    public NodeAuthorization(
            BrokerId self,
            ImageView view,
            MetricsRegistry metrics,
            ProcessClock clock,
            ScheduledExecutorService timer,
            Executor auditWriter) {
        this.auditWriter = auditWriter;
        this.audit = new JsonAuditLog(self.value(), clock.wallMillis(), auditWriter, AUDIT::info);
        this.authorizer = new Authorizer(view::image, audit, clock.wallMillis());
        Quotas quotas = new Quotas(
                () -> view.image().access(),
                clock.nanos(),
                (nanos, task) -> timer.schedule(task, nanos, TimeUnit.NANOSECONDS));
        this.gate = new AccessGate(authorizer, quotas, audit);
        view.subscribe(authorizer::onImage);
        timer.scheduleWithFixedDelay(audit::endPeriod, 1, 1, TimeUnit.MINUTES);
        timer.scheduleWithFixedDelay(quotas::forgetIdleUsers, 1, 1, TimeUnit.MINUTES);
        timer.scheduleWithFixedDelay(() -> quotas.activity().report(CLIENTS::warn), 1, 1, TimeUnit.SECONDS);
        AuthorizationMeters.register(metrics, authorizer, quotas, audit);
    }

    public ClientActivity activity() {
        return gate.activity();
    }

    public AuditLog audit() {
        return audit;
    }

    public Authorizer authorizer() {
        return authorizer;
    }

    /** The innermost interceptor of the client port: it needs the caller's address and principal. */
    public AccessGate interceptor() {
        return gate;
    }

    /** Gives the audit log a moment to write what it holds. */
    @Override
    public void close() {
        audit.endPeriod();
        try {
            CompletableFuture.runAsync(() -> {}, auditWriter).get(FLUSH_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            LOG.warn("The last lines of the audit log may be missing: the log appender did not accept them in time.");
        }
    }
}
