package io.thalweg.cli.backup;

import io.thalweg.cli.copy.Workers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What may go from a store.
 *
 * @param kept ids of the backups that stay
 * @param removed ids of the others
 * @param segments keys and sizes of what no kept backup needs, and no running one
 */
public record Pruning(List<String> kept, List<String> removed, Map<String, Long> segments) {
    private static final int BATCH_KEYS = 1_000;

    private static final Pattern SEGMENT_KEY = Pattern.compile(Backups.DATA + "(" + Backups.ID + ")/[^/]+");

    /**
     * Fails if a backup that stays has a damaged manifest, which hides what it needs, or if the newest lacks a segment.
     *
     * @param keep so many of the newest of each cluster stay, at least 1
     * @param keepFrom and all from this time on
     */
    public static Pruning plan(Backups backups, int keep, Instant keepFrom) {
        List<String> ids = backups.someIds();
        String newest = Collections.max(ids);
        List<String> kept = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        Map<String, Integer> counts = new HashMap<>();
        String cluster = "";
        for (int index = ids.size() - 1; index >= 0; index--) {
            String id = ids.get(index);
            cluster = backups.readable(id).map(Manifest::clusterId).orElse(cluster);
            boolean stays = counts.merge(cluster, 1, Integer::sum) <= keep
                    || !Backups.timeOf(id).isBefore(keepFrom);
            (stays ? kept : removed).add(0, id);
        }
        Backups.Inventory inventory = backups.inventory();
        inventory.require(backups.manifest(newest));
        Map<String, Long> unused = new HashMap<>(inventory.sizes());
        unused.keySet().removeIf(key -> {
            Matcher ours = SEGMENT_KEY.matcher(key);
            return !ours.matches() || ours.group(1).compareTo(newest) > 0;
        });
        for (String id : kept) {
            Manifest manifest = backups.manifest(id);
            manifest.schemas().forEach(file -> unused.remove(file.key()));
            manifest.logs().forEach(log -> log.segments().forEach(each -> unused.remove(log.key(each))));
        }
        return new Pruning(kept, removed, unused);
    }

    public long bytes() {
        return segments.values().stream().mapToLong(size -> size).sum();
    }

    /** Manifests first: wherever this is interrupted, every backup that is left is whole. */
    public void apply(Backups backups) {
        removed.forEach(id -> backups.store().delete(Backups.keyOf(id)));
        List<String> keys = List.copyOf(segments.keySet());
        List<List<String>> batches = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += BATCH_KEYS) {
            batches.add(keys.subList(from, Math.min(keys.size(), from + BATCH_KEYS)));
        }
        Workers.each(batches, batch -> backups.store().deleteAll(batch, () -> {}));
    }
}
