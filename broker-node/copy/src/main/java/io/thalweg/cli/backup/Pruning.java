package io.thalweg.cli.backup;

import io.thalweg.cli.copy.Workers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What may go from a store. An old backup that has the last copy of a topic is not removed, but reduced to such topics,
 * so that it keeps no other records beyond their time.
 *
 * @param kept ids of the backups that stay, whole or reduced
 * @param removed ids of the others
 * @param lastCopies the backups that stay only for their last copies, oldest first
 * @param forgotten names of the topics whose last copy goes
 * @param segments keys and sizes of what no kept backup needs, and no running one
 */
public record Pruning(
        List<String> kept,
        List<String> removed,
        List<LastCopy> lastCopies,
        SortedSet<String> forgotten,
        Map<String, Long> segments) {

    /** How long a reduced backup stays. It counts from the reduction, so a pause of the backups uses none of it. */
    public static final Duration LAST_COPY_TIME = Duration.ofDays(90);

    /** @param changed whether the stored manifest has more */
    public record LastCopy(Manifest manifest, boolean changed) {

        public Instant until() {
            return Objects.requireNonNull(manifest.reducedAt()).plus(LAST_COPY_TIME);
        }
    }

    private static final int BATCH_KEYS = 1_000;

    private static final Pattern SEGMENT_KEY = Pattern.compile(Backups.DATA + "(" + Backups.ID + ")/[^/]+");

    /**
     * Fails if a backup that stays has a damaged manifest, which hides what it needs, or if the newest lacks a segment.
     *
     * @param keep so many of the newest of each cluster stay, at least 1
     * @param keepFrom and all from this time on
     * @param forgets selects, by name, the topics whose last copy may go
     */
    public static Pruning plan(Backups backups, int keep, Instant keepFrom, Predicate<String> forgets, Instant now) {
        List<String> ids = backups.someIds();
        String newest = Collections.max(ids);
        Map<String, Long> unused = unusedUnlessKept(backups, newest);
        var plan = new Pruning(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new TreeSet<>(), unused);
        Set<UUID> inLaterBackups = new HashSet<>();
        Map<String, Integer> counts = new HashMap<>();
        String cluster = "";
        for (String id : ids.reversed()) {
            Manifest manifest = backups.readable(id).orElse(null);
            cluster = manifest == null ? cluster : manifest.clusterId();
            boolean whole = manifest == null || manifest.reducedAt() == null;
            if (whole
                    && (counts.merge(cluster, 1, Integer::sum) <= keep
                            || !Backups.timeOf(id).isBefore(keepFrom))) {
                plan.keep(manifest == null ? backups.manifest(id) : manifest);
            } else if (manifest == null || !plan.keepLastCopies(manifest, inLaterBackups, forgets, now)) {
                plan.removed.addFirst(id);
            }
            if (manifest != null) {
                inLaterBackups.addAll(manifest.topics().stream()
                        .map(topic -> topic.shape().id())
                        .toList());
            }
        }
        return plan;
    }

    /** Returns whether anything stays. A topic that was created again has another id. */
    private boolean keepLastCopies(Manifest old, Set<UUID> inLaterBackups, Predicate<String> forgets, Instant now) {
        boolean expired =
                old.reducedAt() != null && !now.isBefore(old.reducedAt().plus(LAST_COPY_TIME));
        Set<String> names = new HashSet<>();
        for (Manifest.Topic topic : old.topics()) {
            String name = topic.shape().name();
            if (!inLaterBackups.contains(topic.shape().id())) {
                (expired || forgets.test(name) ? forgotten : names).add(name);
            }
        }
        if (!names.isEmpty()) {
            Manifest reduced = old.reducedTo(names, now);
            lastCopies.addFirst(new LastCopy(
                    reduced,
                    old.reducedAt() == null || names.size() < old.topics().size()));
            keep(reduced);
        }
        return !names.isEmpty();
    }

    private void keep(Manifest manifest) {
        kept.addFirst(manifest.id());
        manifest.schemas().forEach(file -> segments.remove(file.key()));
        manifest.logs().forEach(log -> log.segments().forEach(each -> segments.remove(log.key(each))));
    }

    private static Map<String, Long> unusedUnlessKept(Backups backups, String newest) {
        Backups.Inventory inventory = backups.inventory();
        inventory.require(backups.manifest(newest));
        Map<String, Long> unused = new HashMap<>(inventory.sizes());
        unused.keySet().removeIf(key -> {
            Matcher ours = SEGMENT_KEY.matcher(key);
            return !ours.matches() || ours.group(1).compareTo(newest) > 0;
        });
        return unused;
    }

    public long bytes() {
        return segments.values().stream().mapToLong(size -> size).sum();
    }

    /** Manifests first: wherever this is interrupted, every backup that is left has all that it lists. */
    public void apply(Backups backups) {
        removed.forEach(id -> backups.store().delete(Backups.keyOf(id)));
        lastCopies.stream()
                .filter(LastCopy::changed)
                .map(LastCopy::manifest)
                .forEach(manifest -> backups.store().put(Backups.keyOf(manifest.id()), ManifestJson.write(manifest)));
        List<String> keys = List.copyOf(segments.keySet());
        List<List<String>> batches = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += BATCH_KEYS) {
            batches.add(keys.subList(from, Math.min(keys.size(), from + BATCH_KEYS)));
        }
        Workers.each(batches, batch -> backups.store().deleteAll(batch, () -> {}));
    }
}
