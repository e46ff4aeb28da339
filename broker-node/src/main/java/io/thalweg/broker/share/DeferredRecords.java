package io.thalweg.broker.share;

import io.thalweg.broker.record.KeyHash;
import io.thalweg.broker.share.DeferredBlock.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished records that were never delivered, and wait for their time or for an earlier record of their key.
 * Their keys and times are in the log, so the state has only one bit for each. A block is indexed when one of its
 * records is due. The index also links the deferred records of each key, so all blocks with keys are indexed and linked
 * in offset order. Without a {@link KeyFilter}, no record is added until then.
 */
final class DeferredRecords {
    private static final int BYTES_PER_BLOCK = 1_200;
    private static final int BYTES_PER_BUCKET = 150;

    /** A removal from more blocks discards the index, instead of holding up the thread to update it. */
    private static final int MAX_UNLINKED_BLOCKS = 64;

    private final IndexSpace space;
    private final boolean ordered;
    private final KeyTails tails;
    private final NavigableMap<Long, DeferredBlock> blocks = new TreeMap<>();
    private final NavigableMap<Long, DeferredBlock> unlinked = new TreeMap<>();
    private final NavigableSet<DeferredBlock> byDue =
            new TreeSet<>(Comparator.<DeferredBlock>comparingLong(block -> block.earliestMillis)
                    .thenComparingLong(block -> block.base));
    private final KeyFilter filter;
    private final DeferredPages pages;

    /**
     * By key, the offset of its first deferred record, if that is due and waits for the key's ranges. The due time of a
     * block omits parked records. They need not be stored, because indexing includes the first record of every key.
     */
    private final NavigableMap<Long, Long> parked = new TreeMap<>();

    /** Saves a search for consecutive offsets. */
    private @Nullable DeferredBlock recent;

    private long records;
    /** An upper bound for all blocks. */
    private long longestDelayMillis;

    DeferredRecords(ShareState state, IndexSpace space, KeyFilter filter) {
        this.filter = filter;
        pages = new DeferredPages(blocks, filter);
        this.space = space;
        ordered = state.settings().orderedByKey();
        tails = new KeyTails(space);
        for (Map.Entry<Long, byte[]> page : state.pages().entrySet()) {
            if (DeferredBlock.isPage(page.getKey())) {
                DeferredBlock block = new DeferredBlock(DeferredBlock.baseOfPage(page.getKey()), space, ordered);
                block.decode(page.getValue(), state.readPosition().orElse(0));
                if (!filter.isLoaded()) {
                    block.forgetHeads();
                }
                blocks.put(block.base, block);
                byDue.add(block);
                track(block);
                records += block.bits.cardinality();
                longestDelayMillis = Math.max(longestDelayMillis, block.longestDelayMillis);
            }
        }
    }

    long records() {
        return records;
    }

    int blocks() {
        return blocks.size();
    }

    long estimatedBytes() {
        return (long) blocks.size() * BYTES_PER_BLOCK
                + (long) tails.buckets() * BYTES_PER_BUCKET
                + filter.loadedBytes();
    }

    /** Returns the first deferred offset at or after this one; {@code Long.MAX_VALUE} if there is none. */
    long next(long offset) {
        if (records > 0) {
            for (DeferredBlock block :
                    blocks.tailMap(DeferredBlock.baseOf(offset), true).values()) {
                long next = block.next(offset);
                if (next != Long.MAX_VALUE) {
                    return next;
                }
            }
        }
        return Long.MAX_VALUE;
    }

    /** Counts a block in which only some records are due as if none were. */
    long notDueAt(long millis) {
        return blocks.values().stream()
                .filter(block -> Math.max(block.earliestMillis, block.latestMillis) > millis)
                .mapToLong(block -> block.bits.cardinality())
                .sum();
    }

    long earliestMillis() {
        return byDue.isEmpty() ? Long.MAX_VALUE : byDue.first().earliestMillis;
    }

    long longestDelayMillis() {
        return blocks.values().stream()
                .mapToLong(block -> block.longestOfAllMillis)
                .max()
                .orElse(0);
    }

    /** Returns when a deferred record is due; a later time if it is not indexed. */
    long dueMillis(long offset) {
        DeferredBlock block = blockAt(offset);
        return block.hasEntry(offset) ? block.recordAt(block.entryOf(offset)).dueMillis() : block.latestMillis;
    }

    @Nullable
    DeferredBlock firstDueBy(long millis) {
        return earliestMillis() <= millis ? byDue.first() : null;
    }

    @Nullable
    DeferredBlock firstDelayedBeyond(long millis) {
        if (longestDelayMillis > millis) {
            for (DeferredBlock block : blocks.values()) {
                if (block.longestDelayMillis > millis) {
                    return block;
                }
            }
            longestDelayMillis = millis;
        }
        return null;
    }

    KeyFilter filter() {
        return filter;
    }

    /** Returns the first record that is not in the list of its key; {@code Long.MAX_VALUE} if there is none. */
    long nextUnlinked() {
        var first = unlinked.firstEntry();
        return first == null ? Long.MAX_VALUE : first.getValue().nextUnlinked();
    }

    /** Returns the first record whose key {@link #hasKey} would miss; {@code Long.MAX_VALUE} if there is none. */
    long nextUnknownKey() {
        return filter.isLoaded() && !unlinked.isEmpty() ? next(filter.coveredEnd()) : nextUnlinked();
    }

    boolean hasSpace() {
        return space.reserve();
    }

    boolean hasParked() {
        return !parked.isEmpty();
    }

    /** For a record that {@link #take} is testing. */
    void park(DueRecord record) {
        parked.put(record.keyHash(), record.offset());
    }

    void unpark(long keyHash) {
        Long offset = parked.remove(keyHash);
        if (offset != null) {
            DeferredBlock block = blockAt(offset);
            include(block, block.recordAt(block.entryOf(offset)));
        }
    }

    void unparkAll() {
        while (hasParked()) {
            unpark(parked.firstKey());
        }
    }

    /** Only valid if all keys are known. Until they are all linked, it can be true for an absent key. */
    boolean hasKey(long keyHash) {
        return keyHash != KeyHash.NONE && (unlinked.isEmpty() ? tails.contains(keyHash) : filter.mayContain(keyHash));
    }

    /**
     * Adds a record above all others, while all keys are known.
     *
     * @param soon whether the record will soon be due, so that it should not have to be read again
     */
    void add(DueRecord record, boolean soon) {
        DeferredBlock block = blockAt(record.offset());
        boolean indexed = block.isIndexed();
        boolean linked = unlinked.isEmpty();
        if (linked) {
            filter.unload();
        }
        block.setHead(record.offset(), !hasKey(record.keyHash()));
        mark(block, record);
        filter.added(record, records);
        if (indexed && (soon || block.keyed || block.entries() > 0) && space.reserve()) {
            addEntry(block, record);
            if (linked && block.keyed) {
                linkToKey(block, record.offset());
            }
        } else {
            include(block, record);
        }
        track(block);
    }

    /** Adds a record at any offset, after {@link #forgetKeys}. */
    void addUnindexed(DueRecord record) {
        DeferredBlock block = blockAt(record.offset());
        block.setHead(record.offset(), record.keyHash() == KeyHash.NONE);
        mark(block, record);
        include(block, record);
        track(block);
    }

    private DeferredBlock blockAt(long offset) {
        long base = DeferredBlock.baseOf(offset);
        DeferredBlock block = recent != null && recent.base == base ? recent : blocks.get(base);
        if (block == null) {
            block = new DeferredBlock(base, space, ordered);
            blocks.put(base, block);
            byDue.add(block);
        }
        recent = block;
        return block;
    }

    private void mark(DeferredBlock block, DueRecord record) {
        block.bits.set((int) (record.offset() - block.base));
        block.keyed |= record.keyHash() != KeyHash.NONE;
        block.widen(record);
        records++;
        pages.changed(block);
    }

    private void addEntry(DeferredBlock block, DueRecord record) {
        block.addEntry(record, block.keyed ? record.keyHash() : KeyHash.NONE);
        if (block.isHead(record.offset())) {
            markHead(block, record);
        }
    }

    /** Appends an indexed record to the list of its key, after all earlier records. */
    private void linkToKey(DeferredBlock block, long offset) {
        long keyHash = block.get(block.entryOf(offset), Field.KEY);
        long previous = keyHash == KeyHash.NONE ? KeyTails.ABSENT : tails.put(keyHash, offset);
        block.setLinked(offset);
        if (previous != KeyTails.ABSENT) {
            link(previous, Field.NEXT, offset);
        }
        if (previous != KeyTails.ABSENT || !block.isHead(offset)) {
            link(offset, Field.PREVIOUS, previous);
        }
    }

    private void markHead(DeferredBlock block, DueRecord record) {
        if (filter.isStored() && !block.isHead(record.offset())) {
            pages.changed(block);
        }
        block.setHead(record.offset(), true);
        include(block, record);
    }

    private void link(long offset, Field field, long neighbor) {
        DeferredBlock block = blockAt(offset);
        int entry = block.entryOf(offset);
        block.set(entry, field, neighbor);
        if (field == Field.PREVIOUS && neighbor == KeyTails.ABSENT) {
            markHead(block, block.recordAt(entry));
        }
    }

    /** Widens the bounds of a block. The highest time is kept for a block in which all records wait for their keys. */
    private void include(DeferredBlock block, DueRecord record) {
        long dueMillis = Math.min(record.dueMillis(), Long.MAX_VALUE - 1);
        setBounds(
                block,
                Math.min(block.earliestMillis, dueMillis),
                Math.max(block.longestDelayMillis, record.delayMillis()));
    }

    private void setBounds(DeferredBlock block, long earliestMillis, long delayMillis) {
        if (earliestMillis != block.earliestMillis) {
            byDue.remove(block);
            block.earliestMillis = earliestMillis;
            byDue.add(block);
            pages.changed(block);
        }
        if (delayMillis != block.longestDelayMillis) {
            block.longestDelayMillis = delayMillis;
            longestDelayMillis = Math.max(longestDelayMillis, delayMillis);
            pages.changed(block);
        }
    }

    private void track(DeferredBlock block) {
        if (block.keyed && block.nextUnlinked() != Long.MAX_VALUE) {
            unlinked.put(block.base, block);
        } else {
            unlinked.remove(block.base);
        }
    }

    /** See {@link Schedule#index}. */
    boolean index(long first, long end, List<DueRecord> found) {
        int position = 0;
        for (DeferredBlock block : blocksOf(first, end - 1)) {
            if (block.nextUnindexed() < first) {
                continue;
            }
            for (long offset = block.nextUnindexed(); offset < end; offset = block.nextUnindexed()) {
                while (position < found.size() && found.get(position).offset() < offset) {
                    position++;
                }
                if (position == found.size() || found.get(position).offset() > offset) {
                    remove(block, offset);
                } else if (space.reserve()) {
                    addEntry(block, found.get(position));
                } else {
                    track(block);
                    return false;
                }
            }
            track(block);
        }
        for (long offset = nextUnlinked(); offset < end && offset >= first; offset = nextUnlinked()) {
            DeferredBlock block = blockAt(offset);
            for (; offset < end && space.reserve(); offset = block.nextUnlinked()) {
                linkToKey(block, offset);
            }
            track(block);
            if (offset < end) {
                return false;
            }
        }
        if (unlinked.isEmpty()) {
            filter.unload();
        } else if (filter.isLoaded()) {
            for (long at = nextUnknownKey(); at < end && blockAt(at).hasEntry(at); at = nextUnknownKey()) {
                filter.cover(blockAt(at).recordAt(blockAt(at).entryOf(at)));
            }
        }
        return true;
    }

    /** Returns where a read must begin for {@link #index} to process a deferred record. */
    long readStart(long offset) {
        return Math.min(offset, blockAt(offset).nextUnindexed());
    }

    private List<DeferredBlock> blocksOf(long first, long last) {
        return first > last
                ? List.of()
                : List.copyOf(blocks.subMap(DeferredBlock.baseOf(first), true, last, true)
                        .values());
    }

    /** Removes matching records from an indexed block, each key's in offset order, and makes its bounds exact. */
    List<DueRecord> take(DeferredBlock block, Predicate<DueRecord> matches, int maxRecords) {
        List<DueRecord> taken = new ArrayList<>();
        long earliestMillis = Long.MAX_VALUE;
        long delayMillis = 0;
        for (int entry = 0; entry < block.entries(); entry++) {
            if (block.isFirstOfKey(entry)) {
                DueRecord record = block.recordAt(entry);
                if (taken.size() < maxRecords && matches.test(record)) {
                    taken.add(record);
                    remove(block, record.offset());
                } else {
                    if (!hasParked() || !parked.containsKey(record.keyHash())) {
                        earliestMillis = Math.min(earliestMillis, record.dueMillis());
                    }
                    delayMillis = Math.max(delayMillis, record.delayMillis());
                }
            }
        }
        track(block);
        if (!block.bits.isEmpty()) {
            setBounds(block, earliestMillis, delayMillis);
            block.narrowLatest();
        }
        return taken;
    }

    /** Removes the records from {@code first} to {@code last}, and returns their number. */
    long remove(long first, long last) {
        long before = records;
        List<DeferredBlock> affected = blocksOf(first, last);
        if (affected.size() > MAX_UNLINKED_BLOCKS) {
            dropIndex();
        }
        for (DeferredBlock block : affected) {
            for (long offset = block.next(first); offset <= last; offset = block.next(offset + 1)) {
                remove(block, offset);
            }
            track(block);
            if (block.isIndexed()) {
                take(block, record -> false, 0);
            } else if (!block.keyed) {
                // The bounds may describe the removed records. An unknown delay has the block indexed.
                setBounds(block, block.earliestMillis, Long.MAX_VALUE);
            }
        }
        return before - records;
    }

    /** Removes the records from {@code first} to below {@code end} that do not match. */
    void retain(long first, long end, LongPredicate matches) {
        for (DeferredBlock block : blocksOf(first, end - 1)) {
            for (long offset = block.next(first); offset < end; offset = block.next(offset + 1)) {
                if (!matches.test(offset)) {
                    remove(block, offset);
                }
            }
            track(block);
            if (block.isIndexed()) {
                take(block, record -> false, 0);
            }
        }
    }

    private void remove(DeferredBlock block, long offset) {
        if (block.keyed && block.hasEntry(offset)) {
            int entry = block.entryOf(offset);
            parked.remove(block.get(entry, Field.KEY), offset);
            if (block.isLinked(offset)) {
                unlink(block, entry);
            }
        }
        block.bits.clear((int) (offset - block.base));
        pages.changed(block);
        if (block.bits.isEmpty()) {
            block.dropIndex();
            blocks.remove(block.base);
            byDue.remove(block);
            recent = null;
        }
        if (--records == 0) {
            tails.clear();
        }
    }

    private void unlink(DeferredBlock block, int entry) {
        long keyHash = block.get(entry, Field.KEY);
        long previous = block.get(entry, Field.PREVIOUS);
        long next = block.get(entry, Field.NEXT);
        if (previous != KeyTails.ABSENT) {
            link(previous, Field.NEXT, next);
        }
        if (next != KeyTails.ABSENT) {
            link(next, Field.PREVIOUS, previous);
        } else if (previous != KeyTails.ABSENT) {
            tails.put(keyHash, previous);
        } else if (keyHash != KeyHash.NONE) {
            tails.remove(keyHash);
        }
    }

    /** For a change after which an offset may have another key, or a record may have a new predecessor. */
    void forgetKeys() {
        filter.delete();
        blocks.values().forEach(DeferredBlock::forgetHeads);
        dropIndex();
    }

    void dropIndex() {
        parked.clear();
        tails.clear();
        for (DeferredBlock block : blocks.values()) {
            block.dropIndex();
            track(block);
        }
    }

    private @Nullable KeyTails allKeys() {
        return unlinked.isEmpty() && tails.buckets() > 0 ? tails : null;
    }

    boolean hasChangedPages() {
        return pages.hasChanges(allKeys(), records);
    }

    void takeChangedPages(long readPosition, BiConsumer<Long, byte[]> changes) {
        pages.take(allKeys(), records, readPosition, changes);
    }
}
