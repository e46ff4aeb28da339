package io.thalweg.broker.compaction;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.KafkaBatchBuilder;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * Decides which records survive a cleaning, for the batches of one pass in offset order. A record goes if a mapped
 * later one has its key, if it is a tombstone whose delay is over, or if it lies below the log start. Not thread-safe.
 */
final class BatchFilter {

    /** A batch with a larger record counts as unreadable, so that what is built always fits a message. */
    private static final int MOST_RECORD_BYTES = 8 << 20;

    /** Survivors are packed in pieces, as a batch may unpack to 64 MiB. */
    static final int PIECE_BYTES = 1 << 20;

    private final BatchSeed seed;
    private final Deduplication duplicates;
    private final long cleanedTo;
    private final long keptEnd;
    private final TombstoneAges ages;
    private final CleaningRules rules;
    private final Erasures erasures;
    private final BitSet survivors = new BitSet();
    private long usedAges;
    private long removedRecords;
    private int unreadableBatches;
    private long heldEnd;
    private long lostTombstones;

    /**
     * @param duplicates has processed all that was dirty below {@code cleanedTo}
     * @param keptEnd the end of the log's last batch that is neither aborted nor open. Its last record stays,
     *     unless another partition has superseded it: the end of the records must not go back, and a mirror notices
     *     removed records by those that follow them
     */
    BatchFilter(
            BatchSeed seed,
            Deduplication duplicates,
            long cleanedTo,
            long keptEnd,
            TombstoneAges ages,
            CleaningRules rules,
            Erasures erasures) {
        this.seed = seed;
        this.duplicates = duplicates;
        this.cleanedTo = cleanedTo;
        this.keptEnd = keptEnd;
        this.ages = ages;
        this.rules = rules;
        this.erasures = erasures;
    }

    /** Whether all records can be read. Every broker and every cleaning must find the same. */
    static boolean isReadable(RecordBatch batch) {
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (walk.next()) {
                if (walk.recordBytes() > MOST_RECORD_BYTES) {
                    return false;
                }
            }
            return true;
        } catch (MalformedBatchException e) {
            return false;
        }
    }

    /** Hands on what is left of a batch: itself if that is all, or if it is unreadable. */
    void filter(RecordBatch batch, long firstPosition, long logStart, Consumer<RecordBatch> kept) {
        if (batch.baseOffset() >= cleanedTo) {
            kept.accept(batch);
        } else if (!choose(batch, firstPosition, logStart)) {
            unreadableBatches++;
            kept.accept(batch);
        } else if (survivors.cardinality() == batch.recordCount()) {
            kept.accept(batch);
        } else {
            removedRecords += batch.recordCount() - survivors.cardinality();
            if (!survivors.isEmpty()) {
                rebuild(batch, seed, survivors, batch.nextOffset() == keptEnd, kept);
            }
        }
    }

    /** @return whether the batch is readable */
    private boolean choose(RecordBatch batch, long firstPosition, long logStart) {
        survivors.clear();
        long usedBefore = usedAges;
        long lostBefore = lostTombstones;
        try (RecordWalk walk = RecordWalk.of(batch)) {
            for (int index = 0; walk.next(); index++) {
                if (walk.recordBytes() > MOST_RECORD_BYTES) {
                    throw new MalformedBatchException("a record of " + walk.recordBytes() + " bytes");
                }
                boolean last = batch.nextOffset() == keptEnd
                        && index == batch.recordCount() - 1
                        && !duplicates.isSupersededElsewhere(firstPosition + index);
                survivors.set(
                        index,
                        last
                                || (walk.offset() >= logStart
                                        && survives(walk, firstPosition + index, batch.isErasure())));
            }
            return true;
        } catch (MalformedBatchException e) {
            usedAges = usedBefore;
            lostTombstones = lostBefore;
            return false;
        }
    }

    /** @param mark whether it erases its key. Copies need it even if the key has been written again */
    private boolean survives(RecordWalk walk, long position, boolean mark) {
        ByteBuffer key = walk.key();
        long offset = walk.offset();
        if ((key == null && !mark) || offset >= cleanedTo) {
            return true;
        }
        if (key != null && !mark && duplicates.isSuperseded(key, position)) {
            return false;
        }
        // Behind an unreadable batch tombstones stay: it may hold a value that one of them deletes.
        if (walk.hasValue() || unreadableBatches > 0) {
            return true;
        }
        boolean pending = (mark && offset >= erasures.removedBelow()) || offset >= rules.absorbedTo();
        if (!pending && ages.isExpired(offset, rules.nowMillis(), rules.config().deleteRetentionMillis())) {
            if (offset < rules.tombstonesFrom()) {
                lostTombstones += offset >= rules.unreadFrom() ? 1 : 0;
                return false;
            }
            heldEnd = offset + 1;
        }
        usedAges |= 1L << ages.indexOf(offset);
        return true;
    }

    /** @param survivors by index in the batch */
    static void rebuild(
            RecordBatch batch, BatchSeed seed, BitSet survivors, boolean keepsEnd, Consumer<RecordBatch> kept) {
        KafkaBatchBuilder piece = null;
        try (RecordWalk walk = RecordWalk.of(batch)) {
            for (int index = 0; index < survivors.length() && walk.next(); index++) {
                if (!survivors.get(index)) {
                    continue;
                }
                if (piece != null && piece.sectionBytes() + walk.recordBytes() > PIECE_BYTES) {
                    kept.accept(piece.build());
                    piece = null;
                }
                piece = (piece == null ? KafkaBatchBuilder.inPlaceOf(batch, seed, walk.offset()) : piece).add(walk);
            }
        }
        if (piece != null) {
            kept.accept(keepsEnd ? piece.build(batch.lastOffset()) : piece.build());
        }
    }

    /** The ages of the tombstones that are left, for a cleaning that ends at this time. */
    TombstoneAges agesLeft(long cleanedMillis) {
        return ages.next(usedAges, new TombstoneAges.Span(Math.min(cleanedTo, rules.absorbedTo()), cleanedMillis));
    }

    Cleaning.Result result() {
        return new Cleaning.Result(removedRecords, unreadableBatches, heldEnd, lostTombstones);
    }
}
