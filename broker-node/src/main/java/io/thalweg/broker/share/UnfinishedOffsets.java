package io.thalweg.broker.share;

import java.util.BitSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Looks up the unfinished records below the read position of a saved state. Decodes pages on demand. Thread-safe. */
public final class UnfinishedOffsets {
    private final SavedState state;
    private final Map<Long, BitSet> blocks = new ConcurrentHashMap<>();
    private final NavigableSet<Long> bases = new TreeSet<>();

    public UnfinishedOffsets(SavedState state) {
        this.state = state;
        for (long page : state.pages().keySet()) {
            if (DeferredBlock.isPage(page)) {
                bases.add(DeferredBlock.baseOfPage(page));
            } else if (page < SavedState.HOLD_PAGE) {
                bases.add(DeferredBlock.baseOf(SharePages.firstOffsetOf(page)));
            }
        }
    }

    /** Whether there is one from {@code first} to below {@code end}. */
    public boolean overlaps(long first, long end) {
        for (long base : bases.subSet(DeferredBlock.baseOf(first), end)) {
            BitSet open = blocks.computeIfAbsent(base, unused -> StateCopies.openBits(state, base));
            int position = open.nextSetBit((int) Math.max(0, first - base));
            if (position >= 0) {
                return base + position < Math.min(end, state.readPosition());
            }
        }
        return false;
    }
}
