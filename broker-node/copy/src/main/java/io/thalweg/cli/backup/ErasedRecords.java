package io.thalweg.cli.backup;

import io.thalweg.client.api.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the backups and cuts of a store that may contain the records of an erased key. It reads no record, so it also
 * names those that were made before the key was first written.
 *
 * @param offset that of the erasure's tombstone
 * @param removed when the last replica lost the records; null if one still has them
 * @param fences for each other partition that may have had the key, the offset below which it had the records
 */
public record ErasedRecords(
        TopicPartition partition,
        UUID topicId,
        long offset,
        @Nullable Instant removed,
        Map<Integer, Long> fences) {
    /**
     * One backup, or consecutive cuts of a continuous backup.
     *
     * @param time when the newest of them began
     */
    public record Holder(String id, int cuts, Instant time) {}

    public List<Holder> in(Backups backups) {
        List<Holder> holders = new ArrayList<>();
        Map<String, Instant> began = new HashMap<>();
        List<TieredCluster> tiers = TieredCluster.find(backups, null);
        for (String id : tiers.isEmpty() ? backups.someIds() : backups.ids()) {
            Optional<Manifest> backup = backups.readable(id);
            backup.ifPresent(manifest -> began.put(id, manifest.began()));
            if (backup.map(manifest -> holds(manifest, began)).orElse(true)) {
                holders.add(new Holder(id, 0, Backups.timeOf(id)));
            }
        }
        for (TieredCluster tier : tiers) {
            List<CutId> ids = TieredCluster.ids(tier.cuts());
            int count = countWhile(ids, id -> holds(tier.read(id), id));
            if (count > 0) {
                holders.add(new Holder(
                        TieredCluster.ID_PREFIX + tier.id(),
                        count,
                        ids.get(count - 1).time()));
            }
        }
        return holders;
    }

    /** @param began by backup; the id of a pruned one has its time, rounded down to a second */
    private boolean holds(Manifest backup, Map<String, Instant> began) {
        return has(
                backup,
                log -> log.segments().stream()
                        .anyMatch(segment -> segment.from() < endIn(log)
                                && isBeforeRemoval(began.computeIfAbsent(segment.backup(), Backups::timeOf))));
    }

    private boolean holds(StoredCut cut, CutId id) {
        return has(cut.manifest(), log -> {
            StoredCut.Tail tail = cut.tails().get(log.name());
            return log.start() < endIn(log)
                    && (tail == null || tail.cleanedEnd() <= endIn(log) || isBeforeRemoval(id.time()));
        });
    }

    /** An earlier topic of the same name may have had the key too, at any offset. */
    private boolean has(Manifest manifest, Predicate<Manifest.Log> holds) {
        return manifest.logs().stream()
                .anyMatch(log -> log.name().topicId().equals(topicId)
                        ? endIn(log) > 0 && holds.test(log)
                        : log.name().partition().topic().equals(partition.topic()));
    }

    /** The offset below which a log of the topic may have had the records. */
    private long endIn(Manifest.Log log) {
        int index = log.name().partition().partition();
        return index == partition.partition() ? offset : fences.getOrDefault(index, 0L);
    }

    private boolean isBeforeRemoval(Instant time) {
        return removed == null || time.isBefore(removed);
    }

    /** Cuts lose the records once, and for good. */
    private static int countWhile(List<CutId> ids, Predicate<CutId> holds) {
        int low = 0;
        int high = ids.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (holds.test(ids.get(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
