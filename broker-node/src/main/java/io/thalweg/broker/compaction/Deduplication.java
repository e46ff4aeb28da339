package io.thalweg.broker.compaction;

import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import java.nio.ByteBuffer;

/**
 * Finds the records that a dirty record of the same key supersedes, in bounded memory and for any number of keys.
 *
 * <p>If the dirty keys do not fit the {@link KeyMap}, they are processed in slices of their hash. Each slice takes one
 * pass over the log and leaves one bit per superseded record. The last slice needs no bits: its map is still there when
 * the survivors are copied. If the bits outgrow their memory too, only the first half of the dirty records is
 * deduplicated, and the next cleaning continues from there. Use once, on one thread.
 *
 * <p>With a 512 MiB heap, a slice holds about a million 16-byte keys, and the bits cover 230 million records.
 */
final class Deduplication {

    /** The share of the map that a slice is sized to fill. The rest absorbs the variance between slices. */
    private static final double TARGET_FILL = 0.9;

    /** Bound on the factor between the widths of two consecutive slices. */
    private static final double MAX_RESIZE = 8;

    private enum Pass {
        COMPLETE,
        MAP_FULL,
        BITS_FULL
    }

    private final LogScan scan;
    private final CleaningRules rules;
    private final long seed;
    private final long dirtyFrom;
    private final SupersededRecords superseded = new SupersededRecords();
    private final SupersededRecords supersededElsewhere = new SupersededRecords();
    private KeySlice slice;
    private KeyMap newest;
    private Pass pass = Pass.COMPLETE;

    /** Batches that begin at or above this offset stay dirty. */
    private long limit;

    /** The batch boundary at which the deduplicated records end. */
    private long end;

    private long passBegan;
    private long passReached;

    /** The number of keys with which the map was full. */
    private int capacity;

    /** All dirty batches below this offset are known to be readable, unless {@link #anyUnreadable}. */
    private long checkedTo;

    private boolean anyUnreadable;

    /**
     * @param cleanableEnd as {@link LogicalLog#cleanableEnd}
     * @param seed any number that producers cannot know
     */
    Deduplication(LogScan scan, CleaningRules rules, long cleanableEnd, long seed) {
        this.scan = scan;
        this.rules = rules;
        this.seed = seed;
        this.dirtyFrom = scan.directory().cleanedTo();
        this.limit = cleanableEnd;
        this.end = cleanableEnd;
        this.slice = KeySlice.all(seed);
        this.newest = new KeyMap(rules.settings().keyMapBytes(), seed);
    }

    /** Reads the log. Returns the batch boundary up to which the dirty records are deduplicated. */
    long run() {
        readSlice();
        while (pass != Pass.COMPLETE || !slice.isLast()) {
            slice = switch (pass) {
                case COMPLETE -> slice.next(Math.min(MAX_RESIZE, TARGET_FILL * capacity / (newest.size() + 0.5)));
                case MAP_FULL -> narrow();
                case BITS_FULL -> startOverWithHalf();
            };
            newest = new KeyMap(rules.settings().keyMapBytes(), seed);
            readSlice();
        }
        return end;
    }

    /** The base offset of the last batch that was deduplicated, or 0. Valid after {@link #run}. */
    long lastBatchOffset() {
        return passReached;
    }

    /** Whether a newer record has the key of the record at this position. Valid after {@link #run}. */
    boolean isSuperseded(ByteBuffer key, long position) {
        return supersededElsewhere.contains(position)
                || (slice.contains(key) ? newest.get(key) > position : superseded.contains(position));
    }

    boolean isSupersededElsewhere(long position) {
        return supersededElsewhere.contains(position);
    }

    /** Adds a record that has a successor in another partition. */
    void supersede(long position) {
        supersededElsewhere.add(position);
    }

    private void readSlice() {
        pass = Pass.COMPLETE;
        passBegan = -1;
        scan.visit(dirtyFrom, end, this::mapDirty);
        if (pass == Pass.COMPLETE && !slice.isLast() && newest.size() > 0) {
            scan.visit(0, dirtyFrom, this::markClean);
        }
    }

    /** The bits of the incomplete pass stay, because each of them is true. */
    private KeySlice narrow() {
        if (slice.isMinimal()) {
            throw new CleaningAborted("the number of keys with the same hash exceeds the capacity of the key map");
        }
        capacity = newest.size();
        double progress = (double) (passReached - passBegan) / (end - passBegan);
        return slice.narrowed(Math.max(1 / MAX_RESIZE, TARGET_FILL * progress));
    }

    private KeySlice startOverWithHalf() {
        limit = passBegan + Math.max(1, (Math.min(limit, end) - passBegan) / 2);
        superseded.clear();
        return KeySlice.all(seed);
    }

    private boolean mapDirty(RecordBatch batch, long firstPosition) {
        if (batch.baseOffset() >= limit || rules.isYoung(batch.appendTimeMillis())) {
            end = batch.baseOffset();
            return false;
        }
        passBegan = passBegan < 0 ? batch.baseOffset() : passBegan;
        passReached = batch.baseOffset();
        if (!isReadable(batch)) {
            return true;
        }
        long from = Math.max(dirtyFrom, scan.logStart());
        try (RecordWalk walk = RecordWalk.of(batch)) {
            for (long position = firstPosition; walk.next(); position++) {
                ByteBuffer key = walk.key();
                if (key != null && walk.offset() >= from && slice.contains(key) && !map(key, position)) {
                    pass = Pass.MAP_FULL;
                    return false;
                }
            }
        }
        return bitsFit();
    }

    /** Returns false if the map is full. */
    private boolean map(ByteBuffer key, long position) {
        long replaced = newest.put(key, position);
        if (replaced >= 0 && !slice.isLast()) {
            superseded.add(replaced);
        }
        return replaced != KeyMap.FULL;
    }

    private boolean markClean(RecordBatch batch, long firstPosition) {
        try (RecordWalk walk = RecordWalk.of(batch)) {
            for (long position = firstPosition; walk.next(); position++) {
                ByteBuffer key = walk.key();
                if (key != null && slice.contains(key) && newest.get(key) > position) {
                    superseded.add(position);
                }
            }
        } catch (MalformedBatchException unreadable) {
            // The batch is kept whole, so its bits do not matter.
        }
        return bitsFit();
    }

    /** A single dirty batch is always deduplicated, so that every cleaning makes progress. */
    private boolean bitsFit() {
        if (passReached > passBegan && superseded.exceeds(rules.settings().keyMapBytes())) {
            pass = Pass.BITS_FULL;
        }
        return pass == Pass.COMPLETE;
    }

    /** The check unpacks the batch, so only the first pass makes it. */
    private boolean isReadable(RecordBatch batch) {
        if (batch.nextOffset() <= checkedTo && !anyUnreadable) {
            return true;
        }
        boolean readable = BatchFilter.isReadable(batch);
        anyUnreadable |= !readable;
        checkedTo = Math.max(checkedTo, batch.nextOffset());
        return readable;
    }
}
