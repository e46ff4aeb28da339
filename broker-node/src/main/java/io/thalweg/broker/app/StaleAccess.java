package io.thalweg.broker.app;

import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.metadata.model.access.AccessMode;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Suspends the reads of a secured broker that has been cut off from the metadata leader for minutes, because it may
 * have missed a revocation. Every other way to records needs the lease itself. Writes continue: an isolated broker
 * cannot replicate them, and nothing can be revoked in a cluster without a quorum.
 *
 * <p>One timer thread checks; any thread may ask.
 */
final class StaleAccess {

    static final Duration MAX_AGE = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(StaleAccess.class);

    private final Supplier<LeaseState> lease;
    private final Supplier<AccessMode> mode;
    private final LongSupplier nanos;
    private long confirmedNanos;
    private volatile boolean suspended;

    StaleAccess(Supplier<LeaseState> lease, Supplier<AccessMode> mode, LongSupplier nanos) {
        this.lease = lease;
        this.mode = mode;
        this.nanos = nanos;
        this.confirmedNanos = nanos.getAsLong();
    }

    void start(ScheduledExecutorService timer) {
        timer.scheduleWithFixedDelay(this::check, 1, 1, TimeUnit.SECONDS);
    }

    void check() {
        long now = nanos.getAsLong();
        if (lease.get() != LeaseState.NONE) {
            confirmedNanos = now;
        }
        boolean stale = now - confirmedNanos >= MAX_AGE.toNanos() && mode.get() != AccessMode.OPEN;
        if (stale && !suspended) {
            LOG.warn(
                    "This broker has had no lease from the metadata leader for {} minutes, so its users and ACLs may"
                            + " be outdated. It rejects reads without one. Restore its network, or the metadata quorum",
                    MAX_AGE.toMinutes());
        }
        suspended = stale;
    }

    boolean suspendsReads() {
        return suspended && lease.get() == LeaseState.NONE;
    }
}
