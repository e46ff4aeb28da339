package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.metadata.model.TopicNames;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects what a command reads from a store, and fails if the store leaves a choice between clusters.
 *
 * @param tierId limits the choice to one cluster
 * @param selected tests the name of a topic
 */
public record SourceFinder(
        Backups backups, @Nullable String tierId, Predicate<String> selected, Consumer<String> notes) {

    /** The cluster into which the source is restored. */
    public interface Target {

        /** The target may tier to the same store, and is the source only if no other cluster is. */
        boolean hasId(String clusterId);

        /** The id of the source of an interrupted restore with the same options. */
        Optional<String> interrupted();
    }

    /**
     * Finds a source by its id, or the latest state.
     *
     * @param id a backup, a cut, or {@code tier-ID} for a tier without its cuts
     * @param target null if the source is only verified
     */
    public RestoreSource find(@Nullable String id, @Nullable Target target) {
        if (id == null) {
            return latest(target);
        }
        Optional<CutId> cut = CutId.parse(id);
        if (cut.isPresent()) {
            return cutAmong(ids -> cut.filter(ids::contains), id);
        }
        if (id.startsWith(TieredCluster.ID_PREFIX)) {
            String named = id.substring(TieredCluster.ID_PREFIX.length());
            Manifest backup = TieredCluster.find(backups, named).stream()
                    .findFirst()
                    .map(tier -> backups.newestOf(tier.clusterId()))
                    .orElse(null);
            // The catalog must be no older than the backup.
            return uploads(only(TieredCluster.find(backups, named), named), backup);
        }
        Manifest backup = backups.manifest(id);
        if (tierId == null && !backup.needsTier()) {
            return new RestoreSource(backups, backup, null, false);
        }
        TieredCluster tier = only(
                TieredCluster.find(backups, tierId).stream()
                        .filter(each -> each.made(backup))
                        .toList(),
                tierId);
        notes.accept("reading " + tier + " and backup " + id);
        return new RestoreSource(backups, backup, tier, false);
    }

    /** Finds the last cut at or before a time. */
    public RestoreSource asOf(Instant time) {
        return cutAmong(ids -> StoredCuts.asOf(ids, time), "at or before " + time);
    }

    private RestoreSource latest(@Nullable Target target) {
        // The backup is read first, so the catalog is no older than the one that the backup relies on.
        Manifest newest = backups.ids().isEmpty() ? null : backups.manifest(null);
        List<TieredCluster> all = TieredCluster.find(backups, tierId);
        List<TieredCluster> tiers = tierId == null ? candidates(all, newest, target) : all;
        if (tiers.isEmpty() && tierId == null && (newest == null || !newest.needsTier())) {
            return new RestoreSource(backups, newest == null ? backups.manifest(null) : newest, null, false);
        }
        TieredCluster tier = only(tiers, tierId);
        if (tierId == null && newest != null && !tier.made(newest)) {
            throw severalClusters(tiers + ", and backup " + newest.id() + " of cluster " + newest.clusterId());
        }
        noteOthers(all, tier);
        return latest(tier, tier.made(newest) ? newest : backups.newestOf(tier.clusterId()), target);
    }

    private void noteOthers(List<TieredCluster> all, TieredCluster chosen) {
        all.stream()
                .filter(other -> !other.id().equals(chosen.id()))
                .forEach(other -> notes.accept("ignoring " + other + ", which --tier selects"));
    }

    private static List<TieredCluster> candidates(
            List<TieredCluster> tiers, @Nullable Manifest newest, @Nullable Target target) {
        // A scheduled verification is about the backup just made, and not about the cluster's predecessors.
        Predicate<TieredCluster> competes = target == null
                ? each -> newest == null || each.written().isAfter(newest.began())
                : each -> !target.hasId(each.clusterId());
        List<TieredCluster> found = tiers.stream()
                .filter(each -> each.made(newest) || competes.test(each))
                .toList();
        return found.isEmpty() && newest == null ? tiers : found;
    }

    private RestoreSource latest(TieredCluster tier, @Nullable Manifest backup, @Nullable Target target) {
        List<CutId> ids = TieredCluster.ids(tier.cuts());
        if (ids.isEmpty()) {
            return uploads(tier, backup);
        }
        // A later cut may have a transaction that the restored logs have replaced with a gap.
        String resumed = target == null ? "" : target.interrupted().orElse("");
        CutId id = CutId.parse(resumed).orElse(ids.get(ids.size() - 1));
        if (id.toString().equals(resumed)) {
            if (!ids.contains(id)) {
                throw new CommandFailure(
                        ExitCode.NOT_FOUND,
                        Backups.NOT_FOUND,
                        "an interrupted restore needs the cut of " + id.time() + ", which " + tier + " does not have",
                        "if that cut has expired, restore a later one under other names with --prefix");
            }
            notes.accept("resuming an interrupted restore; to restore a later cut beside it, use --prefix");
        } else if (resumed.equals(TieredCluster.ID_PREFIX + tier.id())
                || (backup != null && supersedes(backup, tier, id))) {
            notes.accept("ignoring the continuous backup, which --as-of " + id.time() + " selects");
            return uploads(tier, backup);
        }
        RestoreSource source = cut(tier, id, backup);
        source.omitLater(tier);
        return source;
    }

    /** Whether a backup is newer than a cut, and has all of its topics that still exist. */
    private static boolean supersedes(Manifest backup, TieredCluster tier, CutId id) {
        if (!backup.began().isAfter(id.time())) {
            return false;
        }
        Set<UUID> needed = RestoreSource.topicIds(tier.manifest());
        needed.retainAll(
                Backups.unlessDamaged(() -> RestoreSource.topicIds(tier.read(id).manifest()))
                        .orElse(Set.of()));
        return RestoreSource.topicIds(backup).containsAll(needed);
    }

    private RestoreSource uploads(TieredCluster tier, @Nullable Manifest backup) {
        notes.accept("reading " + tier + (backup == null ? "" : " and backup " + backup.id()));
        var source = new RestoreSource(backups, backup, tier, true);
        if (backup == null || !source.beyond(backup).isEmpty()) {
            notes.accept(
                    "each partition of the tier ends at its last upload, so the restore can contain parts of transactions"
                            + (backup == null
                                    ? ""
                                    : "; to restore only the state of the backup, add --id " + backup.id()));
        }
        return source;
    }

    private RestoreSource cutAmong(Function<List<CutId>, Optional<CutId>> choice, String wanted) {
        List<TieredCluster> tiers = new ArrayList<>();
        List<Instant> firstCuts = new ArrayList<>();
        Map<String, Instant> ended = new HashMap<>();
        Map<String, CutId> chosen = new HashMap<>();
        var ranges = new StringBuilder();
        for (TieredCluster tier : TieredCluster.find(backups, tierId)) {
            List<CutId> ids = TieredCluster.ids(tier.cuts());
            choice.apply(ids).ifPresent(id -> {
                tiers.add(tier);
                chosen.put(tier.id(), id);
                if (!id.equals(ids.get(ids.size() - 1))) {
                    firstCuts.add(ids.get(0).time());
                } else {
                    ended.put(tier.id(), id.time());
                }
            });
            ranges.append(ids.isEmpty() ? "" : "; " + range(tier, ids));
        }
        if (chosen.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    Backups.NOT_FOUND,
                    backups.store() + " has no cut " + wanted + ranges,
                    "cuts need `thalweg backup enable`, and expire after tier.deletion.delay; select another time, a backup with --id, or uploaded records with --deleted-since");
        }
        // The last cut of a lost predecessor stays, and precedes every later time.
        TieredCluster tier = only(
                tiers.stream()
                        .filter(each ->
                                firstCuts.stream().noneMatch(ended.getOrDefault(each.id(), Instant.MAX)::isBefore))
                        .toList(),
                tierId);
        noteOthers(tiers, tier);
        RestoreSource source = cut(tier, requireNonNull(chosen.get(tier.id())), null);
        source.findExpiring(tier);
        return source;
    }

    private RestoreSource cut(TieredCluster tier, CutId id, @Nullable Manifest backup) {
        notes.accept("reading the cut of " + id.time() + " in the continuous backup of cluster " + tier.clusterId()
                + "; --as-of selects another"
                + (backup == null ? "" : ", and --id " + backup.id() + " the last backup"));
        var stored = tier.read(id);
        if (stored.catalog().image().topics().stream().anyMatch(topic -> TopicNames.stagedFor(topic.name()) != null)) {
            notes.accept(
                    "that cluster was a standby that was not promoted, so the cut can contain a part of a mirrored transaction");
        }
        return new RestoreSource(backups, backup, tier.cuts(), stored, selected);
    }

    private static String range(TieredCluster tier, List<CutId> ids) {
        return "tier " + tier.id() + " has " + Amount.of(ids.size(), "cut") + " from "
                + ids.get(0).time() + " to " + ids.get(ids.size() - 1).time();
    }

    /**
     * Describes each tier in a note, and returns whether there is one.
     *
     * @param cuts receives the id of each tier's newest cut, and the cut unless it is unreadable
     */
    public boolean describeTiers(BiConsumer<String, Optional<RestoreSource>> cuts) {
        List<TieredCluster> tiers = TieredCluster.find(backups, tierId);
        for (TieredCluster tier : tiers) {
            notes.accept("the store contains " + tier);
            List<CutId> ids = TieredCluster.ids(tier.cuts());
            if (!ids.isEmpty()) {
                notes.accept(range(tier, ids) + "; `restore --as-of TIME` selects one, and only the newest is listed");
                CutId id = ids.get(ids.size() - 1);
                cuts.accept(
                        id.toString(),
                        Backups.unlessDamaged(
                                () -> new RestoreSource(backups, null, tier.cuts(), tier.read(id), selected)));
            }
        }
        return !tiers.isEmpty();
    }

    private TieredCluster only(List<TieredCluster> tiers, @Nullable String named) {
        if (tiers.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    Backups.NOT_FOUND,
                    backups.store() + " has no catalog of "
                            + (named == null ? "the tier that the backup needs" : "tier " + named),
                    "use the location that was given to `thalweg cluster tiering enable`; `thalweg backup list` shows its tiers");
        }
        if (tiers.size() > 1) {
            throw severalClusters(tiers.toString());
        }
        tiers.get(0).checkMove(notes);
        return tiers.get(0);
    }

    private CommandFailure severalClusters(String found) {
        return new CommandFailure(
                ExitCode.REFUSED,
                "WRONG_CLUSTER",
                backups.store() + " has data of several clusters: " + found,
                "select a tier with --tier, or a backup with --id");
    }
}
