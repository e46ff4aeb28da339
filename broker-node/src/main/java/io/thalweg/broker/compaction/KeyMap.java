package io.thalweg.broker.compaction;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A hash table of the newest position of each key, in bounded memory that grows as it is needed. Keys of up to 32 bytes
 * are held as they are, longer ones by their SHA-256. The hash of the table only says where to look, so its collisions
 * lose no key. Not thread-safe.
 */
final class KeyMap {

    static final long ABSENT = -1;
    static final long FULL = -2;

    private static final int MOST_PLAIN_BYTES = 32;
    private static final int DIGEST_TAG = MOST_PLAIN_BYTES + 1;
    private static final int PAGE_BITS = 16;
    private static final int PAGE_BYTES = 1 << PAGE_BITS;
    private static final int FIRST_SLOTS = 64;

    private final long mostBytes;
    private final long seed;
    private final MessageDigest sha256 = sha256();

    /** Entries: the length of the key or {@link #DIGEST_TAG} (1), key or digest, position (8). */
    private final List<ByteBuffer> pages = new ArrayList<>();

    /** The key in question, as an entry begins. */
    private final byte[] probe = new byte[1 + MOST_PLAIN_BYTES];

    private int probeBytes;

    /** The place of an entry plus one, or 0. */
    private int[] slots = new int[FIRST_SLOTS];

    private int size;
    private long usedBytes;

    /** @param seed unknown to producers, so that none can choose keys that all fall on one slot */
    KeyMap(long mostBytes, long seed) {
        this.mostBytes = Math.min(mostBytes, Integer.MAX_VALUE / 2);
        this.seed = seed;
    }

    /**
     * Returns the position that the key had, or {@link #ABSENT}. Returns {@link #FULL} if the key is new and there is
     * no room for it; there always is for the first.
     */
    long put(ByteBuffer key, long position) {
        int slot = find(key);
        if (slots[slot] != 0) {
            ByteBuffer page = pageOf(slots[slot]);
            long replaced = page.getLong(indexOf(slots[slot]) + probeBytes);
            page.putLong(indexOf(slots[slot]) + probeBytes, position);
            return replaced;
        }
        boolean grows = size + 1 > slots.length / 4 * 3;
        long slotBytes = (long) Integer.BYTES * slots.length * (grows ? 3 : 1);
        if (size > 0 && usedBytes + probeBytes + Long.BYTES + slotBytes > mostBytes) {
            return FULL;
        }
        slots[slot] = store(position);
        size++;
        if (grows) {
            grow();
        }
        return ABSENT;
    }

    int size() {
        return size;
    }

    /** @return {@link #ABSENT} for a key that was not put */
    long get(ByteBuffer key) {
        int place = slots[find(key)];
        return place == 0 ? ABSENT : pageOf(place).getLong(indexOf(place) + probeBytes);
    }

    /** The slot that has the key, or the free one where it belongs. */
    private int find(ByteBuffer key) {
        int length = key.remaining();
        if (length <= MOST_PLAIN_BYTES) {
            probe[0] = (byte) length;
            key.get(key.position(), probe, 1, length);
        } else {
            sha256.update(key.duplicate());
            probe[0] = DIGEST_TAG;
            System.arraycopy(sha256.digest(), 0, probe, 1, MOST_PLAIN_BYTES);
        }
        probeBytes = keyBytes(probe[0]);
        int slot = hash(probe, 0) & (slots.length - 1);
        while (slots[slot] != 0 && !isProbe(slots[slot])) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private boolean isProbe(int place) {
        byte[] page = pageOf(place).array();
        int at = indexOf(place);
        return page[at] == probe[0] && Arrays.equals(page, at, at + probeBytes, probe, 0, probeBytes);
    }

    private int store(long position) {
        if (pages.isEmpty() || pages.get(pages.size() - 1).remaining() < probeBytes + Long.BYTES) {
            pages.add(ByteBuffer.allocate(PAGE_BYTES));
        }
        ByteBuffer page = pages.get(pages.size() - 1);
        int place = ((pages.size() - 1) << PAGE_BITS) + page.position() + 1;
        page.put(probe, 0, probeBytes).putLong(position);
        usedBytes += probeBytes + Long.BYTES;
        return place;
    }

    private void grow() {
        int[] larger = new int[slots.length * 2];
        for (int place : slots) {
            if (place != 0) {
                int slot = hash(pageOf(place).array(), indexOf(place)) & (larger.length - 1);
                while (larger[slot] != 0) {
                    slot = (slot + 1) & (larger.length - 1);
                }
                larger[slot] = place;
            }
        }
        slots = larger;
    }

    private int hash(byte[] entries, int at) {
        long hash = seed;
        for (int index = at + keyBytes(entries[at]) - 1; index >= at; index--) {
            hash = (hash ^ entries[index]) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return (int) hash;
    }

    private static int keyBytes(byte tag) {
        return 1 + Math.min(tag, MOST_PLAIN_BYTES);
    }

    private ByteBuffer pageOf(int place) {
        return pages.get((place - 1) >>> PAGE_BITS);
    }

    private static int indexOf(int place) {
        return (place - 1) & (PAGE_BYTES - 1);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
