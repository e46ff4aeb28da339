package io.thalweg.broker.share;

import io.thalweg.broker.record.KeyHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The offset of the last deferred record of each key, in an {@link IndexSpace}. Each bucket is a table with linear
 * probing for a range of hashes. A full bucket is split at its median, so no insertion rehashes more than one bucket.
 */
final class KeyTails {
    static final long ABSENT = -1;

    private static final int MIN_SLOTS = 128;
    private static final int MAX_SLOTS = 2_048;

    private final IndexSpace space;

    /** The lowest hash of each bucket, ascending. */
    private long[] bounds = {};

    private final List<Bucket> buckets = new ArrayList<>();

    KeyTails(IndexSpace space) {
        this.space = space;
    }

    int buckets() {
        return buckets.size();
    }

    /** Spreads the hashes of similar keys. It is one-to-one, and maps 0 to 0. Stored filters depend on it. */
    static long mix(long keyHash) {
        long product = (keyHash ^ (keyHash >>> 32)) * 0x9e3779b97f4a7c15L;
        return product ^ (product >>> 32);
    }

    /** Returns the results of {@link #mix} from {@code first} to {@code last}, for all keys. */
    long[] mixedHashes(long first, long last) {
        LongStream.Builder found = LongStream.builder();
        for (Bucket bucket : buckets.isEmpty() ? buckets : buckets.subList(bucketOf(first), bucketOf(last) + 1)) {
            for (int slot = 0; slot < bucket.slots; slot++) {
                long hash = bucket.hashAt(slot);
                if (hash != KeyHash.NONE && hash >= first && hash <= last) {
                    found.add(hash);
                }
            }
        }
        return found.build().toArray();
    }

    boolean contains(long keyHash) {
        long hash = mix(keyHash);
        if (buckets.isEmpty()) {
            return false;
        }
        Bucket bucket = buckets.get(bucketOf(hash));
        return bucket.hashAt(bucket.find(hash)) != KeyHash.NONE;
    }

    /** Returns the previous offset, or {@link #ABSENT}. Only a new key needs space. */
    long put(long keyHash, long offset) {
        long hash = mix(keyHash);
        if (buckets.isEmpty()) {
            bounds = new long[] {Long.MIN_VALUE};
            buckets.add(new Bucket(space, MIN_SLOTS));
        }
        int index = bucketOf(hash);
        Bucket bucket = buckets.get(index);
        long previous = bucket.put(hash, offset);
        if (bucket.keys > bucket.slots / 4 * 3) {
            grow(index);
        }
        return previous;
    }

    /** Removes a key that is present. */
    void remove(long keyHash) {
        long hash = mix(keyHash);
        buckets.get(bucketOf(hash)).remove(hash);
    }

    void clear() {
        buckets.forEach(bucket -> bucket.table.clear());
        buckets.clear();
    }

    private int bucketOf(long hash) {
        int index = Arrays.binarySearch(bounds, hash);
        return index >= 0 ? index : -index - 2;
    }

    private void grow(int index) {
        Bucket full = buckets.get(index);
        Bucket low = new Bucket(space, Math.min(2 * full.slots, MAX_SLOTS));
        Bucket high = low;
        long median = full.sampleMedian();
        buckets.set(index, low);
        if (full.slots == MAX_SLOTS) {
            high = new Bucket(space, MAX_SLOTS);
            buckets.add(index + 1, high);
            bounds = Arrays.copyOf(bounds, bounds.length + 1);
            System.arraycopy(bounds, index + 1, bounds, index + 2, bounds.length - index - 2);
            bounds[index + 1] = median;
        }
        for (int slot = 0; slot < full.slots; slot++) {
            long hash = full.hashAt(slot);
            if (hash != KeyHash.NONE) {
                (hash < median ? low : high).put(hash, full.offsetAt(slot));
            }
        }
        full.table.clear();
    }

    private static final class Bucket {
        final IndexSpace.Longs table;
        final int slots;
        int keys;

        Bucket(IndexSpace space, int slots) {
            this.slots = slots;
            table = space.newList();
            table.addZeros(2 * slots);
        }

        long hashAt(int slot) {
            return table.get(2 * slot);
        }

        long offsetAt(int slot) {
            return table.get(2 * slot + 1);
        }

        void set(int slot, long hash, long offset) {
            table.set(2 * slot, hash);
            table.set(2 * slot + 1, offset);
        }

        int wrap(int slot) {
            return slot & (slots - 1);
        }

        int homeOf(long hash) {
            return wrap((int) (((hash ^ (hash >>> 32)) * 0x9e3779b97f4a7c15L) >>> 48));
        }

        /** Returns the slot of the hash, or else the free slot for it. */
        int find(long hash) {
            int slot = homeOf(hash);
            long found;
            while ((found = hashAt(slot)) != hash && found != KeyHash.NONE) {
                slot = wrap(slot + 1);
            }
            return slot;
        }

        long put(long hash, long offset) {
            int slot = find(hash);
            long previous = hashAt(slot) == hash ? offsetAt(slot) : ABSENT;
            keys += previous == ABSENT ? 1 : 0;
            set(slot, hash, offset);
            return previous;
        }

        /** Shifts later entries back, so that the table needs no tombstones. */
        void remove(long hash) {
            int hole = find(hash);
            for (int slot = wrap(hole + 1); hashAt(slot) != KeyHash.NONE; slot = wrap(slot + 1)) {
                if (wrap(slot - homeOf(hashAt(slot))) >= wrap(slot - hole)) {
                    set(hole, hashAt(slot), offsetAt(slot));
                    hole = slot;
                }
            }
            set(hole, KeyHash.NONE, ABSENT);
            keys--;
        }

        long sampleMedian() {
            long[] sample = IntStream.range(0, slots)
                    .mapToLong(this::hashAt)
                    .filter(hash -> hash != KeyHash.NONE)
                    .limit(MIN_SLOTS)
                    .sorted()
                    .toArray();
            return sample[sample.length / 2];
        }
    }
}
