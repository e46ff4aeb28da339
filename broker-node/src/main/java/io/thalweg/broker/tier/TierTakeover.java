package io.thalweg.broker.tier;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The bucket's part of a quorum recovery. Only {@link #commit} writes. The constructor and the methods block, and throw
 * {@link TierFailure}. For one thread.
 */
public final class TierTakeover {
    private static final int PAGE_KEYS = 1_000;

    private final TierStore store;
    private final TierKeys keys;
    private final ClusterImage image;
    private final long highestIndex;
    private final boolean takenBefore;

    /** The segments that were uploaded for later roots than those of the image. */
    private final NavigableMap<PartitionUid, List<TierKeys.SegmentName>> newer = new TreeMap<>();

    /** Lists the whole tier of an image that has tiering enabled. */
    public TierTakeover(TierStore store, ClusterImage stored) {
        this.store = store;
        this.keys = new TierKeys(requireNonNull(stored.tiering()).id().toString());
        OwnerMarks marks = marks(stored);
        this.highestIndex = marks.highestIndex();
        this.takenBefore = marks.recoveredAt() > stored.index();
        Catalog catalog =
                Catalog.indexOf(marks.newestCatalog()) > stored.index() ? Catalog.newest(store, keys.tierId()) : null;
        this.image = catalog == null ? stored : catalog.image();
        List<String> page = List.of("");
        do {
            page = store.list(keys.prefix(), page.get(page.size() - 1), PAGE_KEYS);
            page.forEach(this::note);
        } while (page.size() == PAGE_KEYS);
    }

    private OwnerMarks marks(ClusterImage of) {
        return new OwnerMarks(store, of, Catalog.keys(store, keys.tierId()));
    }

    private void note(String key) {
        TierKeys.SegmentName name = keys.parse(key);
        if (name == null || !key.equals(keys.segment(name))) {
            return;
        }
        Partition partition = image.partition(name.uid());
        if (partition == null
                ? name.uid().value() >= image.counters().nextPartitionUid()
                : name.version() > partition.tier().version()) {
            newer.computeIfAbsent(name.uid(), unused -> new ArrayList<>()).add(name);
        }
    }

    /** The given image, or that of the newest catalog if it is later. */
    public ClusterImage image() {
        return image;
    }

    public List<BucketCopy> copies(BucketCopy.Finder finder) {
        return finder.newest(store, image);
    }

    public long highestIndex() {
        return highestIndex;
    }

    /** Whether a recovery that the given image does not know has taken the tier. */
    public boolean wasTakenBefore() {
        return takenBefore;
    }

    public int highestUid() {
        return newer.isEmpty() ? 0 : newer.lastKey().value();
    }

    /** The keep marks of the partitions that have segments, but are not in the recovered image. */
    public List<String> keepMarks(ClusterImage recovered) {
        return newer.keySet().stream()
                .filter(uid -> recovered.partition(uid) == null)
                .map(keys::keepMark)
                .toList();
    }

    /**
     * Returns the partition with a root that includes the later uploads. Those need not have been committed, because a
     * leader uploads only committed records.
     *
     * @param local the survivor's log of the partition
     */
    public Partition extend(Partition partition, LogStore logs, @Nullable StoredLog local) {
        var reader = SegmentReader.of(store, keys, partition);
        Partition extended =
                new RootExtension(partition, reader, logs, local).with(newer.getOrDefault(partition.uid(), List.of()));
        long end = extended.tier().endOffset();
        if (local != null
                && local.state().logStart() > end
                && hasSegmentsBeyond(extended)
                && !hasOnlyOneUpload(partition)) {
            throw new TierFailure(
                    TierFailure.Kind.CORRUPT,
                    "The segment at offset " + end + " under " + keys.partition(partition.uid())
                            + " is missing or unreadable, and this disk no longer has its records. Restore the object. To give up the partition's tiered records instead, move the objects from that offset on out of the bucket.");
        }
        return extended;
    }

    /** Retention can overtake an upload to an empty tier. If it is incomplete, the bucket has lost nothing. */
    private boolean hasOnlyOneUpload(Partition partition) {
        return partition.tier().isEmpty()
                && newer.getOrDefault(partition.uid(), List.of()).stream()
                        .allMatch(name -> name.version() == partition.tier().version() + 1);
    }

    /** Whether the bucket has segments beyond the partition's recovered root, which sweeps will delete. */
    public boolean hasSegmentsBeyond(Partition recovered) {
        return newer.getOrDefault(recovered.uid(), List.of()).stream()
                .anyMatch(name -> name.baseOffset() >= recovered.tier().endOffset());
    }

    /** Whether a cluster has written a heartbeat or a catalog since the listing, and so still has a quorum. */
    public boolean isInUse() {
        return marks(image).highestIndex() > highestIndex;
    }

    /** Takes the tier from the old cluster, and stores the catalog of the recovered image. */
    public void commit(ClusterImage recovered, long nowMillis) {
        keepMarks(recovered).forEach(key -> store.put(key, new byte[0]));
        new OwnerMarks(store, recovered, List.of()).writeRecovery();
        new CatalogWriter(store, 0).write(recovered, List.of(), nowMillis);
    }
}
