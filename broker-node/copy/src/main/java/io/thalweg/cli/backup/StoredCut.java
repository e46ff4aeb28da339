package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.tier.Catalog;
import io.thalweg.client.api.copy.LogName;
import java.util.List;
import java.util.Map;

/**
 * One cut of the continuous backup. It depends on its packs, its blocks and the tier's segments, but on no other cut.
 *
 * @param manifest its logs have no segments: the offsets from their start to their end are in the tails
 * @param catalog has the tier roots, which were read before the cut was taken, and no schemas
 * @param schemas the parts of the registry by their SHA-256, in the order in which they are imported
 * @param packs those that the pieces reference
 * @param inherited the names of the preceding cut's packs. No cut from this sequence on needs another older pack
 * @param extents those of the runs in the tails
 * @param inheritedExtents the preceding cut's extents. No cut from this sequence on needs another block of an older run
 */
public record StoredCut(
        Manifest manifest,
        Catalog catalog,
        Map<LogName, Tail> tails,
        Map<String, Piece> schemas,
        List<Pack> packs,
        List<String> inherited,
        List<BlockRun.Extent> extents,
        List<BlockRun.Extent> inheritedExtents,
        CutCoverage coverage) {

    /**
     * The part of a log that is not in the tier.
     *
     * @param pieces in the order of their offsets, which may have holes
     * @param runs likewise; they have no offset in common with the pieces
     * @param cleanedEnd the end of the compacted part of the log when the pieces were last read from the log start
     */
    public record Tail(List<Piece> pieces, List<BlockRun> runs, long cleanedEnd, List<Exclusion> exclusions) {}

    /** One of a log's excluded ranges, and the transaction that wrote it. The producer of an aborted one is -1. */
    public record Exclusion(long from, long to, long producerId, long number) {}

    public List<Piece> pieces(LogName log) {
        return requireNonNull(tails.get(log)).pieces();
    }

    public List<BlockRun> runs(LogName log) {
        return requireNonNull(tails.get(log)).runs();
    }
}
