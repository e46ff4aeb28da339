package io.thalweg.broker.share;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** The pages of a queue's state, for the tests of other packages. */
public final class StoredPages {
    private StoredPages() {}

    /** The state that feature level 3 stored for scheduled records with the keys k0, k1 and so on. */
    public static SavedState scheduledRanges(int records, long dueMillis) {
        var ranges = new UnfinishedRanges();
        for (long offset = 0; offset < records; offset++) {
            var range = new UnfinishedRange(offset, offset, dueMillis);
            range.state = UnfinishedRange.State.SCHEDULED;
            range.keyHash = SharePartition.hashKey(StandardCharsets.UTF_8.encode("k" + offset));
            ranges.add(range);
        }
        Map<Long, byte[]> pages = new TreeMap<>();
        for (long page = 0; page <= SharePages.pageOf(records - 1); page++) {
            pages.put(page, SharePages.encode(page, ranges));
        }
        return new SavedState(0, records, 0, records, pages);
    }

    public static boolean isKeyFilter(long page) {
        return KeyFilter.isPage(page);
    }
}
