package io.thalweg.broker.runtime.tier;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.DamagedSegment;
import io.thalweg.broker.tier.MissingSegments;
import io.thalweg.broker.tier.MoveMarks;
import io.thalweg.broker.tier.ObjectCopies;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies the objects of a tier that another location lacks, in short steps. It never deletes, and stores no progress:
 * a new instance finds it in the listings. For one thread. Methods block, and throw {@link TierFailure}.
 */
final class TierCopy {

    private static final int PAGE_KEYS = 1_000;
    private static final int STEP_OBJECTS = 32;

    private final TierStore from;
    private final TierStore to;
    private final TierKeys keys;
    private final ObjectCopies copies;
    private final Deque<String> prefixes = new ArrayDeque<>();
    private final List<String> missing = new ArrayList<>();
    private final AtomicLong copiedBytes = new AtomicLong();
    private String afterKey = "";
    private int verifiedUid;
    private boolean marked;

    TierCopy(TierStore from, TierStore to, String tierId, ObjectCopies copies) {
        this.from = from;
        this.to = to;
        this.keys = new TierKeys(tierId);
        this.copies = copies;
        // A listing after that of the referring objects has what they refer to, also for a concurrent `backup create`.
        var all =
                List.of(Catalog.prefix(tierId), "continuous/" + tierId + "/", keys.prefix(), "manifests/", "segments/");
        // The short second round finds what a stale listing has omitted, and the backups that were made in the first.
        prefixes.addAll(all);
        prefixes.addAll(all);
    }

    long copiedBytes() {
        return copiedBytes.get();
    }

    /** Returns whether the copy is complete. */
    boolean step(ClusterImage image) throws InterruptedException {
        if (!marked) {
            new MoveMarks(to, keys.tierId())
                    .distinguish(from, requireNonNull(image.tiering()).location());
            marked = true;
        }
        if (!missing.isEmpty()) {
            List<String> next = missing.subList(0, Math.min(missing.size(), STEP_OBJECTS));
            Set<String> done = ConcurrentHashMap.newKeySet();
            try {
                copies.copy(from, to, next, (key, bytes) -> {
                    done.add(key);
                    copiedBytes.addAndGet(bytes);
                });
            } finally {
                next.removeAll(done);
            }
            return false;
        }
        if (!prefixes.isEmpty()) {
            compare(prefixes.getFirst());
            return false;
        }
        for (Partition partition :
                tiered(image).filter(each -> each.uid().value() > verifiedUid).toList()) {
            DamagedSegment damage = damage(to, partition);
            DamagedSegment lost = damage == null ? null : damage(from, partition);
            if (damage != null && (lost == null || lost.nextOffset() < damage.nextOffset())) {
                prefixes.add(keys.partition(partition.uid()));
                throw new TierFailure(damage.kind(), damage.problem(), damage);
            }
            verifiedUid = partition.uid().value();
        }
        return true;
    }

    private void compare(String prefix) {
        List<String> page = from.list(prefix, afterKey, PAGE_KEYS);

        String last = page.isEmpty() ? "" : page.get(page.size() - 1);
        Set<String> present = new HashSet<>(list(to, prefix, afterKey, last));
        present.addAll(new MoveMarks(to, keys.tierId()).keys());
        page.stream()
                .filter(key -> !present.contains(key) && !key.contains(".draft-"))
                .forEach(missing::add);
        afterKey = page.size() < PAGE_KEYS ? "" : last;
        if (afterKey.isEmpty()) {
            prefixes.removeFirst();
        }
    }

    /** A directory that is not mounted must not count as copied. */
    void requireSource() {
        if (from.list(Catalog.prefix(keys.tierId()), "", 1).isEmpty()) {
            throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "the old location has no catalog of this cluster");
        }
    }

    /** Empty if the new location has a catalog, the newest cut and all referenced segments without any copying. */
    Optional<String> lack(ClusterImage image) {
        var marks = new MoveMarks(to, keys.tierId());
        String cut = requireNonNull(image.tiering()).backup().cut().name();
        if (!marks.isComplete() || !marks.hasCatalog()) {
            return Optional.of("it is not the same bucket. If the old one is lost for good, create it again with the"
                    + " empty object " + Catalog.prefix(keys.tierId()) + "mounted");
        }
        if (!cut.isEmpty()
                && list(to, "continuous/" + keys.tierId() + "/cuts/", "", null).stream()
                        .noneMatch(key -> key.endsWith(cut))) {
            return Optional.of("it lacks the cut " + cut);
        }
        return tiered(image)
                .flatMap(partition -> Stream.ofNullable(damage(to, partition)))
                .map(DamagedSegment::problem)
                .findFirst();
    }

    private static Stream<Partition> tiered(ClusterImage image) {
        return image.partitions().stream()
                .filter(partition -> !partition.tier().isEmpty())
                .sorted(Comparator.comparing(Partition::uid));
    }

    private @Nullable DamagedSegment damage(TierStore store, Partition partition) {
        return new MissingSegments(store, keys, partition.uid(), partition.tier())
                .lastIn("", null, list(store, keys.partition(partition.uid()), "", null));
    }

    /** Lists at least up to the last key, if there is one. */
    private static List<String> list(TierStore store, String prefix, String afterKey, @Nullable String lastKey) {
        List<String> all = new ArrayList<>();
        String after = afterKey;
        while (lastKey == null || after.compareTo(lastKey) < 0) {
            List<String> page = store.list(prefix, after, PAGE_KEYS);
            all.addAll(page);
            if (page.size() < PAGE_KEYS) {
                break;
            }
            after = page.get(PAGE_KEYS - 1);
        }
        return all;
    }
}
