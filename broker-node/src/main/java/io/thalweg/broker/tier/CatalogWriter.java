package io.thalweg.broker.tier;

import static java.util.Objects.requireNonNull;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the newest {@link Catalog} up to date. A deposed writer is harmless: readers take the highest index, and a
 * writer deletes only catalogs and registries below its own. One thread at a time may use it.
 */
public final class CatalogWriter {

    private final TierStore store;
    private @Nullable ClusterImage written;
    /** The index of the last changed catalog, until a later catalog records that it was committed. */
    private long unconfirmedIndex = Long.MAX_VALUE;

    public CatalogWriter(TierStore store) {
        this.store = store;
    }

    /**
     * Writes a catalog, unless nothing that a restore needs has changed. On return, the caller may commit the image's
     * index, which permits the deletions that were decided up to that index. Blocks, and throws {@link TierFailure}.
     */
    public void write(ClusterImage image, long nowMillis) {
        boolean unchanged = written != null && restoresAlike(written, image);
        if (unchanged && requireNonNull(image.tiering()).catalogIndex() < unconfirmedIndex) {
            written = image;
            return;
        }
        // A failed request may still store its catalog, which must then be superseded.
        written = null;
        var catalog = new Catalog(requireNonNull(image.tiering()).id().toString(), nowMillis, image);
        List<String> keys = Catalog.keys(store, catalog.tierId());
        requireSameHistory(catalog, keys);
        long revision = image.schemas().revision();
        String schemas =
                CatalogSchemas.key(catalog.tierId(), revision, image.schemas().digest());
        if (revision != 0 && !keys.contains(schemas)) {
            store.put(schemas, new CatalogSchemas(image));
        }
        store.put(catalog.key(), catalog.encode());
        List<String> older =
                keys.stream().filter(key -> key.compareTo(catalog.key()) < 0).toList();
        // The previous catalog stays for a reader that has just listed it.
        older.subList(0, Math.max(0, older.size() - 1)).forEach(store::delete);
        long previousIndex = older.stream().mapToLong(Catalog::indexOf).max().orElse(revision);
        CatalogSchemas.superseded(keys, Math.min(previousIndex, revision)).forEach(store::delete);
        unconfirmedIndex = unchanged ? Long.MAX_VALUE : image.index();
        written = image;
    }

    /**
     * A cluster that was started from disk snapshots would take the original's later segments for garbage. Such a
     * cluster commits no catalog, so it still lacks the original's commits when its own index has caught up.
     * That is why a changed catalog is written once more after its commit.
     */
    private void requireSameHistory(Catalog next, List<String> keys) {
        long committed = committedIndex(next);
        if (keys.stream().allMatch(key -> Catalog.indexOf(key) <= committed)) {
            return;
        }
        Catalog stored;
        try {
            stored = Catalog.newest(store, next.tierId(), Catalog.keys(store, next.tierId()), false);
        } catch (TierFailure e) {
            if (e.kind() == TierFailure.Kind.CORRUPT) {
                throw new TierFailure(
                        e.kind(),
                        e.getMessage() + ". Unless this cluster was started from disk snapshots, delete that object.",
                        e);
            }
            throw e;
        }
        if (stored != null && (stored.image().index() > next.image().index() || committedIndex(stored) > committed)) {
            throw new TierFailure(
                    TierFailure.Kind.UNAVAILABLE,
                    stored.key() + " is newer than this broker's metadata. If this persists, the cluster was started"
                            + " from disk snapshots: stop it, and see docs/operations/tiering.md.");
        }
    }

    private static long committedIndex(Catalog catalog) {
        return requireNonNull(catalog.image().tiering()).catalogIndex();
    }

    private static boolean restoresAlike(ClusterImage before, ClusterImage after) {
        // The uid counter reveals a topic that came and went in between, which another writer's catalog may contain.
        return before.counters().nextPartitionUid() == after.counters().nextPartitionUid()
                && before.access().equals(after.access())
                && before.schemas().revision() == after.schemas().revision()
                && before.groupSettings().equals(after.groupSettings())
                && List.copyOf(before.topics()).equals(List.copyOf(after.topics()))
                && after.partitions().stream()
                        .allMatch(now -> restoresAlike(requireNonNull(before.partition(now.uid())), now));
    }

    private static boolean restoresAlike(Partition before, Partition after) {
        return before.tier().equals(after.tier())
                && before.trimmedTo() == after.trimmedTo()
                && before.replicas().size() == after.replicas().size();
    }
}
