package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.ClusterSchemas;
import io.thalweg.cli.copy.CopyRunner;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.SchemaIndex;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TargetDefaults;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Progress;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.model.TopicDefaults;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes one backup: a cluster is the source of the copy, and the manifest commits its cut. Runs once. */
public final class ClusterBackup {
    private final TransferSizes sizes = new TransferSizes(System::nanoTime);
    private final SourceCluster source;
    private final ClusterSchemas schemas;
    private final Admin admin;
    private final String clusterId;
    private final Backups backups;
    private final Terminal terminal;
    private final Map<LogName, Long> tierEnds = new HashMap<>();

    public ClusterBackup(ThalwegClient client, Backups backups, Terminal terminal) {
        this.source = new SourceCluster(client);
        this.schemas = new ClusterSchemas(client.schemas());
        this.admin = client.admin();
        this.clusterId = client.clusterId();
        this.backups = backups;
        this.terminal = terminal;
    }

    /** Omits the records that the store's newest catalog covers. Later catalogs cover them until they are deleted. */
    public void omitTiered() {
        List<TieredCluster> tiers = TieredCluster.find(backups, null).stream()
                .filter(tier -> tier.clusterId().equals(clusterId))
                .toList();
        if (tiers.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "BACKUP_NOT_FOUND",
                    "--without-tiered needs a catalog of cluster " + clusterId + ", and " + backups.store()
                            + " has none",
                    "back up to the location that `thalweg cluster tiering status` shows; the first catalog is written within a minute");
        }
        tiers.stream()
                .flatMap(tier -> tier.manifest().logs().stream())
                .filter(Manifest.Log::needsTier)
                .forEach(log -> tierEnds.put(log.name(), log.end()));
    }

    /** The catalog may be that of a copy of this cluster, or from before a rollback. */
    private void limitToOwnUploads(TopicShape shape) {
        if (shape.logs().stream().noneMatch(tierEnds::containsKey)) {
            return;
        }
        try {
            Workers.await(admin.describeTiers(shape.name()))
                    .forEach((index, tiers) -> tierEnds.computeIfPresent(
                            shape.log(index), (log, end) -> Math.min(end, tiers.remoteEnd())));
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.TOPIC_NOT_FOUND) {
                throw e;
            }
        }
    }

    /** @param full take nothing over from the last backup */
    public Manifest run(TopicChoice choice, boolean withAccess, boolean full) throws InterruptedException {
        source.requireLevel();
        Instant began = Instant.now();
        List<String> before = backups.ids();
        String id = Backups.nextId(before, began);
        Manifest previous = newestReadable(before);
        Map<LogName, Manifest.Log> earlier = reusableLogs(previous, before);
        ExportedAccess access = withAccess ? source.access("add --without-access") : null;
        AccessMode mode = access == null ? source.accessMode() : access.mode();
        source.requireVisible(choice, Set.of(), true);
        List<TopicShape> shapes = source.topics(choice);
        List<TopicShape> included = shapes.stream()
                .filter(topic -> BackupSource.includes(choice, topic))
                .toList();
        if (included.isEmpty()) {
            requireOnlyAccessExists(access, previous);
        }
        if (previous != null) {
            noteOmissions(previous, included, withAccess);
        }
        List<Manifest.SchemaFile> reusable = full ? List.of() : reusableSchemas(previous, before);
        var defaults = new TopicDefaults(TargetDefaults.read(admin).stored());
        Backups.Inventory inventory = backups.inventory();
        var bytes = new AtomicLong();
        var made = new AtomicReference<Manifest>();
        List<Manifest.SchemaFile> files = new ArrayList<>();
        try (Progress progress = terminal.progress("backup", -1)) {
            LongConsumer stored = more -> progress.to(bytes.addAndGet(more));
            var cluster = new BackupSource(
                    source,
                    choice,
                    shapes,
                    topic -> logsOf(topic, id, stored, full ? Map.of() : earlier, inventory),
                    () -> files.addAll(copySchemas(id, reusable)),
                    terminal::note);
            CopyRunner.once(cluster, cut -> {
                ReaderPositions at = cut.positions();
                var manifest = new Manifest(
                        id,
                        clusterId,
                        began,
                        cluster.topics(),
                        at.groups(),
                        at.queues(),
                        access,
                        at.settings(),
                        files,
                        defaults,
                        mode,
                        null);
                backups.finish(manifest, before);
                made.set(manifest);
                return true;
            });
            cluster.requireComplete(id);
        }
        return requireNonNull(made.get());
    }

    /** A concurrent pruning spares only the files of the newest backup. */
    private static List<Manifest.SchemaFile> reusableSchemas(@Nullable Manifest last, List<String> ids) {
        return last != null && last.id().equals(Collections.max(ids)) ? last.schemas() : List.of();
    }

    private List<Manifest.SchemaFile> copySchemas(String id, List<Manifest.SchemaFile> earlier) {
        Map<String, Manifest.SchemaFile> stored = new HashMap<>();
        if (!earlier.isEmpty()) {
            earlier.stream().filter(backups.inventory()::has).forEach(file -> stored.put(file.sha256(), file));
        }
        List<Manifest.SchemaFile> files = new ArrayList<>();
        schemas.read(part -> {
            byte[] content = SchemaParts.encode(part);
            files.add(stored.computeIfAbsent(ManifestJson.sha256(content), sha256 -> {
                var file = new Manifest.SchemaFile(id, content.length, sha256);
                backups.store().put(file.key(), content);
                return file;
            }));
        });
        schemas.reportHiddenSubjects(terminal::note);
        return files;
    }

    private @Nullable Manifest newestReadable(List<String> ids) {
        Manifest last = null;
        for (int index = ids.size() - 1; index >= 0 && last == null; index--) {
            last = backups.readable(ids.get(index)).orElse(null);
        }
        if (last == null || last.clusterId().equals(clusterId)) {
            return last;
        }
        requireOwnTier(last);
        return backups.newestOf(clusterId);
    }

    private Map<LogName, Manifest.Log> reusableLogs(@Nullable Manifest last, List<String> ids) {
        if (last != null && last.id().equals(Collections.max(ids))) {
            // A topic that was compacted then may have lost records since, whatever its policy is now.
            return last.topics().stream()
                    .filter(topic -> !topic.shape().isCompacted())
                    .flatMap(topic -> topic.logs().stream())
                    .collect(Collectors.toMap(Manifest.Log::name, log -> log));
        }
        if (!ids.isEmpty()) {
            terminal.note("the last backup is damaged or of another cluster, so everything is copied");
        }
        return Map.of();
    }

    /**
     * An empty backup would become the newest, and pruning would then remove those with records. Only a cluster that
     * has users, ACLs or schemas, but no topics at all, is backed up without topics.
     */
    private void requireOnlyAccessExists(@Nullable ExportedAccess access, @Nullable Manifest previous) {
        if (!source.logs().topics().isEmpty()) {
            throw nothingSelected(
                    "--topic and --exclude select none of the cluster's topics",
                    "check these options, and the topics' setting backup.enable");
        }
        // Subjects outlive their topics, so they must not disable this check after all topics were deleted.
        boolean hadTopics = previous != null && !previous.topics().isEmpty();
        if ((access == null || access.encoded().isEmpty()) && (hadTopics || new SchemaIndex(schemas).isEmpty())) {
            throw nothingSelected(
                    "the cluster has no topics visible to this user",
                    "check the cluster's address and the user's permissions, or create a topic first");
        }
    }

    private static CommandFailure nothingSelected(String cause, String remedy) {
        return new CommandFailure(ExitCode.NOT_FOUND, "NOTHING_SELECTED", cause + ", so no backup was made", remedy);
    }

    private void noteOmissions(Manifest previous, List<TopicShape> topics, boolean withAccess) {
        Omissions.ofBackup(previous, TopicShape.ids(topics).keySet()).ifPresent(terminal::note);
        Omissions.ofReplaced(previous, topics).ifPresent(terminal::note);
        ExportedAccess access = previous.access();
        if (!withAccess && access != null && !access.encoded().isEmpty()) {
            terminal.note("this backup leaves out the previous backup's users, ACLs and quotas; pruning will remove"
                    + " them from the store");
        }
    }

    /** A cluster that was installed again with its predecessor's settings shares that cluster's location. */
    private void requireOwnTier(Manifest last) {
        if (TieredCluster.find(backups, null).stream()
                .noneMatch(tier -> tier.clusterId().equals(clusterId))) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "WRONG_CLUSTER",
                    backups.store() + " contains backups of cluster " + last.clusterId() + ", not of " + clusterId,
                    "use a separate directory or prefix for each cluster");
        }
    }

    private List<LogBackup> logsOf(
            TopicShape topic,
            String id,
            LongConsumer stored,
            Map<LogName, Manifest.Log> earlier,
            Backups.Inventory inventory) {
        limitToOwnUploads(topic);
        List<LogBackup> logs = new ArrayList<>();
        for (LogName name : topic.logs()) {
            LogBackup log = new LogBackup(source.logs(), name, backups.store(), id, stored, terminal::note, sizes)
                    .above(tierEnds.getOrDefault(name, 0L));
            // Earlier segments would keep what was compacted since, and a key whose tombstone has come and gone.
            logs.add(
                    topic.isCompacted()
                            ? log.watchingTombstones(topic.deleteRetentionMillis(), System::currentTimeMillis)
                            : log.after(earlier.get(name), inventory));
        }
        return logs;
    }
}
