package io.thalweg.cli.mirror;

import io.thalweg.cli.copy.ClusterSchemas;
import io.thalweg.cli.copy.TargetSchemas;
import java.util.concurrent.atomic.AtomicBoolean;

/** Keeps the target's schemas ahead of its records. {@link #coverRead} is for any thread, the rest for one thread. */
final class MirroredSchemas {

    private final ClusterSchemas source;
    private final TargetSchemas target;

    /** The thread that has set this flag owns the target. */
    private final AtomicBoolean copying = new AtomicBoolean();

    private volatile long copiedRevision;

    MirroredSchemas(ClusterSchemas source, TargetSchemas target) {
        this.source = source;
        this.target = target;
    }

    /** Copies every schema that was registered before this call. No record may be copied meanwhile. */
    void copy() {
        long revision = source.revision();
        target.copy(source);
        copiedRevision = Math.max(copiedRevision, revision);
    }

    /** As {@link #copy}, while records are copied. Returns false if another thread is copying schemas. */
    boolean tryCopy() {
        return tryExclusively(this::copy);
    }

    /** Copies the schemas of records that were just read. Returns false if another thread is still doing so. */
    boolean coverRead() {
        // A mirror without schemas does not pay for a further call. The next round finds the first schema.
        return copiedRevision == 0 || copyChanges();
    }

    void follow(boolean thorough) {
        copyChanges();
        if (thorough) {
            tryExclusively(target::keepImporting);
        }
    }

    void endImport() {
        target.endImport();
    }

    private boolean copyChanges() {
        return source.revision() <= copiedRevision || tryCopy();
    }

    private boolean tryExclusively(Runnable work) {
        if (!copying.compareAndSet(false, true)) {
            return false;
        }
        try {
            work.run();
            return true;
        } finally {
            copying.set(false);
        }
    }
}
