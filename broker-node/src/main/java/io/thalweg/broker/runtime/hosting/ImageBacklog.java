package io.thalweg.broker.runtime.hosting;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.model.BrokerIdentity;
import java.util.ArrayDeque;

/** The images that one loop has not begun to apply. Bounded, because a loop may be blocked for hours. Thread-safe. */
final class ImageBacklog {
    static final int MAX_ENTRIES = 16;

    /** @param firstIndex the index of the oldest image whose changes are included */
    record Entry(long firstIndex, ClusterImage image, ImageChanges changes, BrokerIdentity identity) {}

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();

    /** Returns false if the image was merged into the last entry, and so needs no {@link #take} of its own. */
    synchronized boolean add(ClusterImage image, ImageChanges changes, BrokerIdentity identity) {
        if (entries.size() < MAX_ENTRIES) {
            entries.add(new Entry(image.index(), image, changes, identity));
            return true;
        }
        Entry last = entries.removeLast();
        entries.add(new Entry(last.firstIndex(), image, last.changes().then(changes), identity));
        return false;
    }

    synchronized Entry take() {
        return entries.remove();
    }
}
