package io.thalweg.broker.tier;

import io.thalweg.metadata.image.ClusterImage;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The image of a tier's oldest catalog, whose segments are kept so that a deletion can be undone. Thread-safe. */
public final class OldestCatalog {
    private final TierStore store;
    private final long refreshMillis;

    // Guarded by this.
    private long nextMillis = Long.MIN_VALUE;
    private @Nullable Catalog oldest;

    public OldestCatalog(TierStore store, long refreshMillis) {
        this.store = store;
        this.refreshMillis = refreshMillis;
    }

    /** Returns an empty image if the bucket has no catalog. Blocks, and throws {@link TierFailure}. */
    public synchronized ClusterImage image(ClusterImage current, long nowMillis) {
        if (nowMillis >= nextMillis) {
            String tierId = Objects.requireNonNull(current.tiering()).id().toString();
            List<String> keys = Catalog.among(Catalog.keys(store, tierId));
            if (!keys.isEmpty() && (oldest == null || !oldest.key().equals(keys.get(0)))) {
                oldest = Catalog.read(store, tierId, keys.get(0), false);
            }
            nextMillis = nowMillis + refreshMillis;
        }
        return oldest == null ? ClusterImage.empty(current.clusterId()) : oldest.image();
    }
}
