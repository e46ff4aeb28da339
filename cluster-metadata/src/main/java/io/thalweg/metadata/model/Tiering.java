package io.thalweg.metadata.model;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's object storage tier. Its id never changes.
 *
 * @param id random, and part of every key, so that two clusters never share an object
 * @param catalogIndex the index of the newest image that the catalog in the bucket reflects; 0 for none
 */
public record Tiering(
        TierLocation location,
        UUID id,
        long catalogIndex,
        BackupState backup,
        @Nullable TierMove move) {

    public Tiering {
        Require.atLeast(catalogIndex, 0, "catalog index");
    }

    public Tiering(TierLocation location, UUID id, long catalogIndex) {
        this(location, id, catalogIndex, BackupState.NONE, null);
    }

    /** Whether the continuous backup is on. */
    public boolean backsUp() {
        return backup.mode() == BackupState.Mode.ON;
    }

    /** The location to which the tier is being copied, or null. */
    public @Nullable TierLocation target() {
        return move == null || move.switched() ? null : move.other();
    }

    public Tiering withCatalogIndex(long index) {
        return new Tiering(location, id, index, backup, move);
    }

    public Tiering withBackup(BackupState next) {
        return new Tiering(location, id, catalogIndex, next, move);
    }

    public Tiering withMove(TierLocation at, @Nullable TierMove next) {
        return new Tiering(at, id, catalogIndex, backup, next);
    }

    /** With the term of the backup's writer ended. */
    public Tiering withoutWriter(long index) {
        return backup.mode() == BackupState.Mode.OFF
                ? this
                : withBackup(backup.withWriter(BackupState.Writer.NONE, backup.problem(), index));
    }

    /** The index of the newest image by which segments may be deleted: the newest catalog and cut stay restorable. */
    public long deletableIndex() {
        return backsUp() ? Math.min(catalogIndex, backup.cut().imageIndex()) : catalogIndex;
    }
}
