package io.thalweg.cli.mirror;

import io.thalweg.cli.copy.ClusterSchemas;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.TargetSchemas;
import io.thalweg.client.api.RetriableException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Keeps the target's schemas ahead of its records. A <i>sync</i> copies every schema that was registered before it
 * began. Thread-safe, unless a method says otherwise.
 */
final class MirroredSchemas implements SchemaGate.Registry {

    /** Each sync costs the source an entry in its metadata log. */
    private static final Duration MIN_SYNC_INTERVAL = Duration.ofMillis(250);

    private final ClusterSchemas source;
    private final TargetSchemas target;
    private final boolean continuous;
    private final CopyReport report;
    private final Consumer<String> status;

    /** Its holder owns the target. */
    private final Lock copying = new ReentrantLock();

    private final AtomicLong syncsBegun = new AtomicLong();
    private volatile long lastCompletedSync;
    private volatile long nextSyncNanos = System.nanoTime();
    private volatile long copiedRevision;
    private volatile boolean quorumLost;

    /** @param status receives each loss and return of the quorum; the report would omit repetitions */
    MirroredSchemas(
            ClusterSchemas source,
            TargetSchemas target,
            boolean continuous,
            CopyReport report,
            Consumer<String> status) {
        this.source = source;
        this.target = target;
        this.continuous = continuous;
        this.report = report;
        this.status = status;
    }

    /** Copies every schema that was registered before this call. No record may be copied meanwhile. */
    void copy() {
        copy(source.revision(false));
    }

    private void copy(long revision) {
        target.copy(source);
        source.reportHiddenSubjects(report::note);
        copiedRevision = Math.max(copiedRevision, revision);
    }

    /** As {@link #copy()}, while records are copied. Returns false if another thread is copying schemas. */
    boolean tryCopy() {
        return tryExclusively(this::copy);
    }

    @Override
    public boolean mayLack(int id) {
        return target.mayLack(id);
    }

    @Override
    public boolean isQuorumLost() {
        return quorumLost;
    }

    @Override
    public long nextSync() {
        return syncsBegun.get() + 1;
    }

    /** The threads of a continuous mirror do not wait for each other, because they have other logs to copy. */
    @Override
    public boolean trySync(long number) {
        if (!continuous) {
            copying.lock();
            try {
                sync(number);
            } finally {
                copying.unlock();
            }
        } else if (quorumLost || System.nanoTime() - nextSyncNanos >= 0) {
            tryExclusively(() -> sync(number));
        }
        return lastCompletedSync >= number;
    }

    private void sync(long wanted) {
        if (lastCompletedSync < wanted) {
            long number = syncsBegun.incrementAndGet();
            nextSyncNanos = System.nanoTime() + MIN_SYNC_INTERVAL.toNanos();
            long revision = currentRevision();
            if (revision > copiedRevision) {
                copy(revision);
            }
            lastCompletedSync = number;
        }
    }

    /**
     * A source without a metadata quorum registers nothing, and may soon be lost. A continuous mirror then relies on
     * one broker's revision, so that the remaining records are copied.
     */
    private long currentRevision() {
        if (quorumLost) {
            return source.revision(false);
        }
        try {
            return source.revision(true);
        } catch (RetriableException e) {
            if (!continuous) {
                throw e;
            }
            long revision = source.revision(false);
            target.reserveUnseen();
            quorumLost = true;
            status.accept("the source cannot confirm its schemas, so records are copied with the schemas that one of"
                    + " its brokers knows: " + e.getMessage());
            return revision;
        }
    }

    void follow(boolean thorough) {
        if (quorumLost) {
            source.revision(true);
            quorumLost = false;
            status.accept("the source confirms its schemas again");
        }
        if (source.revision(false) > copiedRevision) {
            tryCopy();
        }
        if (thorough) {
            tryExclusively(target::keepImporting);
        }
    }

    /** No record may be copied meanwhile. */
    void endImport() {
        target.endImport();
    }

    private boolean tryExclusively(Runnable work) {
        if (!copying.tryLock()) {
            return false;
        }
        try {
            work.run();
            return true;
        } finally {
            copying.unlock();
        }
    }
}
