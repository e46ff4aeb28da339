package io.thalweg.broker.storage.rocksdb;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is live in a table, as its list and the log starts said when it was last counted. It can only be too high.
 *
 * @param liveBytes 0 only if the table is dead
 * @param liveExtents their number
 * @param witness an extent that was live, or null; while it stays live, the table cannot be dead
 * @param expiring whether most live bytes are about to expire
 * @param longLived whether most live bytes are expected to stay for an hour or more
 */
record TableUsage(
        DataTable table,
        ExtentLists.Header header,
        long liveBytes,
        int liveExtents,
        @Nullable Extent witness,
        boolean expiring,
        boolean longLived) {

    static TableUsage count(
            DataTable table, ExtentLists.Header header, List<Extent> extents, Heads heads, Lifetimes lifetimes) {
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
                witness = extent;
                expiring += lifetimes.expiresSoon(extent) ? bytes : 0;
                shortLived += lifetimes.of(extent.log()) == Lifetimes.Lifetime.SHORT ? bytes : 0;
            }
        }
        return new TableUsage(table, header, live, liveExtents, witness, 2 * expiring > live, 2 * shortLived < live);
    }

    boolean isDead() {
        return witness == null;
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
