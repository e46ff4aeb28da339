package io.thalweg.cli.backup;

import io.thalweg.broker.rpc.access.AccessExport;
import io.thalweg.broker.rpc.cluster.ImageAnswers;
import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.CatalogHistory;
import io.thalweg.broker.tier.MoveMarks;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierReplay;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.SchemaSource;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.codec.SchemaExport;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.objectstore.ObjectStoreException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster as the newest catalog of its tier describes it, with the topics of a history. Thread-safe. */
record TieredCluster(TierStore store, Catalog catalog, CatalogHistory history) {

    /** Precedes the tier id in the id of {@link #manifest}. */
    static final String ID_PREFIX = "tier-";

    private static final int MAX_CATALOG_READS = 5;

    TieredCluster(TierStore store, Catalog catalog) {
        this(store, catalog, new CatalogHistory(store, catalog));
    }

    /** @param tierId null for all clusters that tier to the store */
    static List<TieredCluster> find(Backups backups, @Nullable String tierId) {
        TierStore store = backups.tiers();
        try {
            return Catalog.tierIds(store).stream()
                    .filter(id -> tierId == null || id.equals(tierId))
                    .flatMap(id -> Stream.ofNullable(newest(store, id)))
                    .map(catalog -> new TieredCluster(store, catalog))
                    .toList();
        } catch (TierFailure e) {
            throw unreadable(e);
        }
    }

    /** Without a deletion delay, a running cluster may replace a catalog between its listing and its read. */
    private static @Nullable Catalog newest(TierStore store, String tierId) {
        for (int attempt = 1; ; attempt++) {
            try {
                return Catalog.newest(store, tierId);
            } catch (TierFailure e) {
                if (e.kind() != TierFailure.Kind.MISSING || attempt == MAX_CATALOG_READS) {
                    throw e;
                }
            }
        }
    }

    String id() {
        return catalog.tierId();
    }

    boolean made(@Nullable Manifest backup) {
        return backup != null && backup.clusterId().equals(clusterId());
    }

    /** Fails if a move has yet to fill this location, and notes if the tier has left it. */
    void checkMove(Consumer<String> notes) {
        var marks = new MoveMarks(store, id());
        try {
            marks.requireComplete();
            TierLocation next = marks.movedTo();
            if (next != null) {
                notes.accept("the tier has moved to " + next + "; this location lacks everything since then");
            }
        } catch (TierFailure e) {
            throw e.getCause() instanceof ObjectStoreException cause
                    ? cause
                    : new CommandFailure(
                            ExitCode.FAILED,
                            Backups.DAMAGED,
                            String.valueOf(e.getMessage()),
                            "if the cluster is running, `thalweg cluster tiering status` shows its location");
        }
    }

    StoredCuts cuts() {
        return new StoredCuts(store, id());
    }

    static List<CutId> ids(StoredCuts cuts) {
        try {
            return cuts.ids();
        } catch (TierFailure e) {
            throw unreadable(e);
        }
    }

    StoredCut read(CutId id) {
        try {
            return cuts().read(id);
        } catch (TierFailure e) {
            rethrowOutage(e);
            throw new CommandFailure(
                    ExitCode.FAILED,
                    Backups.DAMAGED,
                    "cannot read a cut: " + e.getMessage(),
                    "use a command of the cluster's version, or restore the preceding cut with --as-of "
                            + id.time().minusMillis(1));
        }
    }

    /** The selected topics, with the records that were deleted since a time. */
    TieredCluster withDeleted(Instant since, Predicate<String> selected, Consumer<String> notes) {
        try {
            return new TieredCluster(
                    store,
                    catalog,
                    CatalogHistory.since(
                            store,
                            catalog.tierId(),
                            since.toEpochMilli(),
                            selected,
                            damage -> notes.accept("skipping a catalog: " + damage.getMessage())));
        } catch (TierFailure e) {
            throw unreadable(e);
        }
    }

    private static CommandFailure unreadable(TierFailure e) {
        rethrowOutage(e);
        return new CommandFailure(
                ExitCode.FAILED,
                Backups.DAMAGED,
                "cannot read a catalog: " + e.getMessage(),
                "use a command of the cluster's version; if the object is corrupt, move it away to use the previous catalog");
    }

    /** Unless an object is damaged, throws the store's own exception, which has a remedy. */
    static void rethrowOutage(TierFailure failure) {
        if (!failure.isDamage()) {
            throw failure.getCause() instanceof ObjectStoreException cause ? cause : failure;
        }
    }

    String clusterId() {
        return catalog.image().clusterId().toString();
    }

    Instant written() {
        return Instant.ofEpochMilli(catalog.writtenMillis());
    }

    /** Returns null if the catalog has no such partition. */
    @Nullable
    TierReplay replay(LogName log) {
        List<TierReplay> replays = replays(log);
        return replays.isEmpty() ? null : replays.get(replays.size() - 1);
    }

    /** As {@link CatalogHistory#replays}. */
    List<TierReplay> replays(LogName log) {
        return history.replays(
                new PartitionId(new TopicId(log.topicId()), log.partition().partition()));
    }

    /** The catalog in the form of a backup whose records are all in the tier. */
    Manifest manifest() {
        ClusterImage image = catalog.image();
        var access = new ExportedAccess(
                AccessMode.valueOf(image.access().mode().name()),
                Base64.getEncoder().encodeToString(AccessExport.entries(image.access())));
        return new Manifest(
                ID_PREFIX + id(),
                clusterId(),
                written(),
                history.topics().stream().map(this::topic).toList(),
                Map.of(),
                Map.of(),
                access,
                new GroupSettings(image.groupSettings()),
                List.of(),
                image.topicDefaults());
    }

    void readSchemas(Consumer<SchemaSource.Part> parts) {
        readSchemas(catalog.image(), parts);
        // The schemas of a deleted topic may have been deleted with it.
        if (history.first().image().schemas().revision()
                != catalog.image().schemas().revision()) {
            readSchemas(history.first().image(), parts);
        }
    }

    private static void readSchemas(ClusterImage image, Consumer<SchemaSource.Part> parts) {
        if (image.schemas().revision() > 0) {
            SchemaExport.pages(image.schemas()).map(SchemaParts::of).forEachOrdered(parts);
        }
    }

    private Manifest.Topic topic(Topic topic) {
        List<Partition> partitions = history.partitions(topic.id());
        int replicas = partitions.stream()
                .mapToInt(partition -> (partition.reassignment() == null
                                ? partition.replicas()
                                : partition.reassignment().goal())
                        .size())
                .min()
                .orElse(1);
        var shape = new TopicShape(
                        topic.name(),
                        topic.id().value(),
                        partitions.size(),
                        replicas,
                        ImageAnswers.settingsToCopy(topic))
                .withSplitsOf(topic.growth());
        return new Manifest.Topic(shape, shape.logs().stream().map(this::log).toList());
    }

    private Manifest.Log log(LogName name) {
        List<TierReplay> replays = replays(name);
        long end = replays.get(replays.size() - 1).endOffset();
        return new Manifest.Log(name, replays.get(0).startOffset(), end, end, -1, List.of());
    }

    @Override
    public String toString() {
        return "tier " + catalog.tierId() + " of cluster " + clusterId() + " (catalog of " + written() + ")";
    }
}
