package io.thalweg.broker.share;

import java.nio.ByteBuffer;
import java.util.Map;

/**
 * The stored effect of a reset to a time. Due times are not in offset order, so an offset alone cannot express it: the
 * group also skips the records below {@code endOffset} that were due before {@code timeMillis}.
 */
public record ResetFilter(long endOffset, long timeMillis) {
    static final long PAGE = Long.MAX_VALUE - 1;

    private static final byte VERSION = 1;
    private static final int BYTES = 1 + 2 * Long.BYTES;

    /** Returns the pages of a state that was just reset. */
    public Map<Long, byte[]> pages() {
        return Map.of(
                PAGE,
                ByteBuffer.allocate(BYTES)
                        .put(VERSION)
                        .putLong(endOffset)
                        .putLong(timeMillis)
                        .array());
    }

    static ResetFilter of(ShareState state) {
        byte[] page = state.pages().get(PAGE);
        if (page == null) {
            return new ResetFilter(0, 0);
        }
        ByteBuffer in = ByteBuffer.wrap(page);
        SharePages.require(page.length == BYTES && in.get() == VERSION, "its format is unknown");
        return new ResetFilter(in.getLong(), in.getLong());
    }

    boolean skips(long offset, long dueMillis) {
        return offset < endOffset && dueMillis < timeMillis;
    }
}
