package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierReplay;
import io.thalweg.cli.copy.SchemaSource;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.copy.LogName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a restore reads from a store: a backup, the tier of a cluster, or both. Thread-safe. */
public final class RestoreSource {

    private final Backups backups;
    private final @Nullable TieredCluster tier;
    private final Map<String, Set<String>> omissions = new HashMap<>();
    private final Manifest manifest;

    /** The newer of the backup and the catalog is first. The older may have the schemas of a deleted topic. */
    private final List<SchemaSource> schemas = new ArrayList<>();

    private RestoreSource(Backups backups, @Nullable Manifest backup, @Nullable TieredCluster tier, boolean latest) {
        this.backups = backups;
        this.tier = tier;
        if (backup != null) {
            schemas.add(parts -> backup.schemas().forEach(file -> parts.accept(backups.read(file))));
        }
        if (tier != null && latest) {
            schemas.add(backup != null && backup.began().isAfter(tier.written()) ? 1 : 0, tier::readSchemas);
        }
        if (tier == null) {
            manifest = requireNonNull(backup);
        } else if (backup == null) {
            manifest = tier.manifest();
            manifest.topicNames().forEach(topic -> omit(topic, TierMerge.onlyUploaded(topic)));
        } else {
            var merge = new TierMerge(backup, tier.manifest(), this::omit);
            manifest = latest ? merge.latest() : merge.asBackedUp();
        }
    }

    private void omit(String topic, String note) {
        omissions.computeIfAbsent(topic, name -> new TreeSet<>()).add(note);
    }

    /**
     * Selects the source, and fails if the store leaves a choice between clusters.
     *
     * @param id a backup, or null for the latest state
     * @param isTarget tests a cluster id. The target may tier to the same store, and is the source only if no other is
     */
    public static RestoreSource find(
            Backups backups,
            @Nullable String id,
            @Nullable String tierId,
            Predicate<String> isTarget,
            Consumer<String> notes) {
        // The backup is read first, so the catalog is no older than the one that the backup relies on.
        Manifest backup = id == null && backups.ids().isEmpty() ? null : backups.manifest(id);
        if (id != null && tierId == null && !requireNonNull(backup).needsTier()) {
            return new RestoreSource(backups, backup, null, false);
        }
        Predicate<TieredCluster> backedUp =
                each -> backup != null && each.clusterId().equals(backup.clusterId());
        List<TieredCluster> tiers = TieredCluster.find(backups, tierId);
        if (id != null) {
            tiers = tiers.stream().filter(backedUp).toList();
        } else if (tierId == null
                && (backup != null || tiers.stream().anyMatch(each -> !isTarget.test(each.clusterId())))) {
            tiers = tiers.stream()
                    .filter(backedUp.or(each -> !isTarget.test(each.clusterId())))
                    .toList();
        }
        if (tiers.isEmpty()) {
            if (tierId != null || (backup != null && backup.needsTier())) {
                throw new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "BACKUP_NOT_FOUND",
                        backups.store() + " has no catalog of "
                                + (tierId == null ? "the tier that the backup needs" : "tier " + tierId),
                        "use the location that was given to `thalweg cluster tiering enable`; `thalweg backup list` shows its tiers");
            }
            return new RestoreSource(backups, backup == null ? backups.manifest(null) : backup, null, false);
        }
        TieredCluster tier = tiers.get(0);
        Manifest matching = backedUp.test(tier) ? backup : backups.newestOf(tier.clusterId());
        if (tiers.size() > 1 || (tierId == null && backup != null && !backedUp.test(tier))) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "WRONG_CLUSTER",
                    backups.store() + " has data of several clusters: " + tiers
                            + (backup == null
                                    ? ""
                                    : ", and backup " + backup.id() + " of cluster " + backup.clusterId()),
                    "select a tier with --tier, or a backup with --id");
        }
        notes.accept("reading " + tier + (matching == null ? "" : " and backup " + matching.id()));
        var source = new RestoreSource(backups, matching, tier, id == null);
        if (id == null && (matching == null || source.exceeds(matching))) {
            notes.accept(
                    "each partition of the tier ends at its last upload, so the restore can contain parts of transactions"
                            + (matching == null
                                    ? ""
                                    : "; to restore only the state of the backup, add --id " + matching.id()));
        }
        return source;
    }

    private boolean exceeds(Manifest backup) {
        Map<LogName, Long> ends =
                backup.logs().stream().collect(Collectors.toMap(Manifest.Log::name, Manifest.Log::end));
        return manifest.logs().stream().anyMatch(log -> log.end() > ends.getOrDefault(log.name(), 0L));
    }

    /** The selected topics of a tier, with the records that were deleted since a time. Backups are not used. */
    public static RestoreSource withDeleted(
            Backups backups,
            @Nullable String tierId,
            Instant since,
            Predicate<String> selected,
            Consumer<String> notes) {
        List<TieredCluster> tiers = TieredCluster.find(backups, tierId);
        if (tiers.size() != 1) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "BACKUP_NOT_FOUND",
                    "--deleted-since needs one tier, but " + backups.store() + " has "
                            + (tiers.isEmpty() ? "no such catalog" : tiers),
                    "use the location of `thalweg cluster tiering status`, and its id with --tier");
        }
        TieredCluster tier = tiers.get(0).withDeleted(since, selected, notes);
        Instant oldest = Instant.ofEpochMilli(tier.history().first().writtenMillis());
        notes.accept("reading " + tier + " back to " + oldest
                + (oldest.isAfter(since) ? "; earlier deletions cannot be undone" : ""));
        var source = new RestoreSource(backups, null, tier, true);
        source.omissions.replaceAll((topic, unused) -> new TreeSet<>(
                Set.of("topic " + topic + " has only the records that were uploaded, and no group offsets or queues")));
        source.manifest.logs().forEach(source::omitGaps);
        return source;
    }

    private void omitGaps(Manifest.Log log) {
        long end = Long.MAX_VALUE;
        for (TierReplay replay : replays(log)) {
            if (replay.completeFrom() > end) {
                omit(
                        log.name().partition().topic(),
                        "offsets " + end + " to " + (replay.completeFrom() - 1) + " of " + log.name()
                                + " were deleted before a catalog had them");
            }
            end = replay.endOffset();
        }
    }

    /** Describes each tier in a store. */
    public static List<String> tiers(Backups backups) {
        return TieredCluster.find(backups, null).stream()
                .map(TieredCluster::toString)
                .toList();
    }

    public Manifest manifest() {
        return manifest;
    }

    public SchemaSource schemas() {
        return parts -> schemas.forEach(source -> source.read(parts));
    }

    Backups backups() {
        return backups;
    }

    /** What the selected topics are known to lack. */
    public List<String> omissions(Manifest selected) {
        return selected.topicNames().stream()
                .flatMap(topic -> omissions.getOrDefault(topic, Set.of()).stream())
                .toList();
    }

    /** The size of the selected topics. Records that are in several sources or roots may count twice. */
    public long bytes(Manifest selected) {
        return selected.bytes()
                + selected.logs().stream()
                        .filter(Manifest.Log::needsTier)
                        .flatMap(log -> replays(log).stream())
                        .mapToLong(TierReplay::bytes)
                        .sum();
    }

    /** Reads every record that a restore would read, and reports the number of bytes so far. */
    public void verify(LongConsumer progress) {
        backups.verify(manifest, progress);
        var bytes = new AtomicLong(manifest.bytes());
        Workers.each(
                manifest.logs(),
                log -> readTier(
                        log,
                        log.tieredFrom(),
                        log.start(),
                        batches -> progress.accept(bytes.addAndGet(batches.length)),
                        null));
    }

    /**
     * Reads a range of a log's tiered records. The last chunk may extend beyond the range.
     *
     * @param skipped receives a note for each damaged range; if null, damage is a failure
     */
    void readTier(Manifest.Log log, long from, long to, Consumer<byte[]> chunks, @Nullable Consumer<String> skipped) {
        if (from >= to) {
            return;
        }
        long offset = from;
        for (TierReplay replay : replays(log)) {
            offset = read(
                    log,
                    replay,
                    Math.max(offset, replay.startOffset()),
                    Math.min(to, replay.endOffset()),
                    chunks,
                    skipped);
        }
    }

    /** Returns the offset after the last chunk. */
    private static long read(
            Manifest.Log log,
            TierReplay replay,
            long from,
            long to,
            Consumer<byte[]> chunks,
            @Nullable Consumer<String> skipped) {
        long offset = from;
        while (offset < to) {
            try {
                TierReplay.Chunk chunk = replay.read(offset);
                chunks.accept(chunk.batches().array());
                offset = chunk.nextOffset();
            } catch (TierFailure e) {
                TieredCluster.rethrowOutage(e);
                long next = Math.min(to, replay.offsetAfterDamage(offset));
                String loss = "offsets " + offset + " to " + (next - 1) + " of " + log.name() + " cannot be read: "
                        + e.getMessage();
                if (skipped == null) {
                    throw new CommandFailure(
                            ExitCode.FAILED,
                            Backups.DAMAGED,
                            loss,
                            "if the source cluster is running, the records may have just expired, so run the command again; otherwise put the object back, or restore the other records with --skip-damaged");
                }
                skipped.accept(loss);
                offset = next;
            }
        }
        return offset;
    }

    private List<TierReplay> replays(Manifest.Log log) {
        return requireNonNull(tier).replays(log.name());
    }
}
