package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.LogId;
import java.util.List;

/**
 * What is live in a table, as its list and the log starts said when it was last counted. It can only be too high.
 *
 * @param liveBytes 0 only if the table is dead
 * @param liveExtents their number
 * @param witnessUid the log of the <i>witness</i>, an extent that was live. While it stays live, the table cannot be
 *     dead
 * @param witnessEnd the end offset of the witness
 * @param expiring whether most live bytes are about to expire
 * @param longLived whether most live bytes are expected to stay for an hour or more
 * @param cutsApplied the generation of {@link CutNotes} that the list reflects
 */
record TableUsage(
        DataTable table,
        ExtentLists.Header header,
        long liveBytes,
        int liveExtents,
        int witnessUid,
        long witnessEnd,
        boolean expiring,
        boolean longLived,
        int cutsApplied) {
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    static TableUsage count(
            DataTable table,
            ExtentLists.Header header,
            List<Extent> extents,
            Heads heads,
            Lifetimes lifetimes,
            int cutsApplied) {
        long live = 0;
        long expiring = 0;
        long shortLived = 0;
        int liveExtents = 0;
        Extent witness = null;
        for (Extent extent : extents) {
            long bytes = extent.liveBytes(heads.head(extent.log()));
            if (bytes > 0) {
                live += bytes;
                liveExtents++;
                witness = witness == null || rank(table, extent) >= rank(table, witness) ? extent : witness;
                expiring += lifetimes.expiresSoon(extent) ? bytes : 0;
                shortLived += lifetimes.of(extent.log()) == Lifetimes.Lifetime.SHORT ? bytes : 0;
            }
        }
        return new TableUsage(
                table,
                header,
                live,
                liveExtents,
                witness == null ? 0 : witness.log().partitionUid(),
                witness == null ? 0 : witness.endOffset(),
                2 * expiring > live,
                2 * shortLived < live,
                cutsApplied);
    }

    /** Each table prefers other logs as its witness, so that the deletion of one log does not concern all tables. */
    private static long rank(DataTable table, Extent extent) {
        long mixed = (table.first() * GOLDEN_RATIO + extent.log().partitionUid()) * GOLDEN_RATIO;
        return (mixed ^ (mixed >>> Integer.SIZE)) * GOLDEN_RATIO;
    }

    long first() {
        return table.first();
    }

    LogId witnessLog() {
        return new LogId(witnessUid);
    }

    boolean isDead() {
        return liveExtents == 0;
    }

    /** Whether the file holds a batch that has been deleted. */
    boolean hasDeadBatches() {
        return header.hadDead() || liveBytes < header.listedBytes();
    }

    /** Bytes that a copy would free: dead batches, and in a table of the journal also the frames around batches. */
    long garbageBytes() {
        return Math.max(0, (table.hasRuns() ? header.listedBytes() : table.bytes()) - liveBytes);
    }

    double garbageShare() {
        return (double) garbageBytes() / (double) table.bytes();
    }
}
