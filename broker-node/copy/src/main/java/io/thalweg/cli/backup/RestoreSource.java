package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierReplay;
import io.thalweg.cli.copy.SchemaSource;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What a restore reads from a store: a cut of the continuous backup, or a backup, a tier or both. Thread-safe. */
public final class RestoreSource {

    private final Backups backups;
    private final @Nullable TieredCluster tier;
    private final @Nullable Manifest backup;
    private final @Nullable CutTails tails;
    private final @Nullable StoredCut cut;
    private final Map<String, Set<String>> omissions = new TreeMap<>();
    private final Set<LogName> expiring = new HashSet<>();
    private final Manifest manifest;

    /** The newer of the backup and the catalog is first. The older may have the schemas of a deleted topic. */
    private final List<SchemaSource> schemas = new ArrayList<>();

    /** @param backup the cluster's newest backup, which is only verified */
    RestoreSource(
            Backups backups, @Nullable Manifest backup, StoredCuts cuts, StoredCut cut, Predicate<String> selected) {
        this.backups = backups;
        this.backup = backup;
        this.tier = new TieredCluster(cuts.store(), cut.catalog());
        this.cut = cut;
        this.manifest = cut.manifest();
        this.tails = new CutTails(cuts, cut, selected);
        schemas.add(tails::readSchemas);
        CutCoverage.describe(cut, this::omit);
    }

    RestoreSource(Backups backups, @Nullable Manifest backup, @Nullable TieredCluster tier, boolean latest) {
        this.backups = backups;
        this.tier = tier;
        this.backup = backup;
        this.tails = null;
        this.cut = null;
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
            Set<String> advanced = beyond(backup);
            backup.topicNames().stream()
                    .filter(advanced::contains)
                    .forEach(topic -> omit(
                            topic,
                            "topic " + topic + " was written after the backup of " + backup.began()
                                    + ", and lacks any later records that were not uploaded"));
        }
    }

    private void omit(String topic, String note) {
        omissions.computeIfAbsent(topic, name -> new TreeSet<>()).add(note);
    }

    /** The topics of which this source has later records than a backup. */
    Set<String> beyond(Manifest earlier) {
        return laterOffsets(earlier, manifest).keySet();
    }

    /** For each topic that ends later in the second state, by how many offsets. */
    private static Map<String, Long> laterOffsets(Manifest earlier, Manifest later) {
        Map<LogName, Long> ends =
                earlier.logs().stream().collect(Collectors.toMap(Manifest.Log::name, Manifest.Log::end));
        Map<String, Long> counts = new HashMap<>();
        later.logs()
                .forEach(log -> counts.merge(
                        log.name().partition().topic(),
                        Math.max(0, log.end() - ends.getOrDefault(log.name(), 0L)),
                        Long::sum));
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    /** Notes what the newest catalog and the newest backup have, and the cut lacks. */
    void omitLater(TieredCluster newest) {
        if (newest.catalog().image().index()
                > requireNonNull(tier).catalog().image().index()) {
            omitOnlyIn(newest.manifest());
        }
        if (backup != null) {
            omitOnlyIn(backup);
        }
    }

    /** Finds the logs whose first segment the newest catalog has dropped. */
    void findExpiring(TieredCluster newest) {
        if (newest.catalog().image().index()
                <= requireNonNull(tier).catalog().image().index()) {
            return;
        }
        for (Manifest.Log log : manifest.logs()) {
            TierReplay now = newest.replay(log.name());
            if (log.needsTier()
                    && (now == null
                            || !Objects.equals(
                                    now.partition().tier().first(),
                                    replays(log).get(0).partition().tier().first()))) {
                expiring.add(log.name());
            }
        }
    }

    /** Whether the source cluster is about to delete segments of this log of an earlier cut. */
    boolean isExpiring(LogName log) {
        return expiring.contains(log);
    }

    private void omitOnlyIn(Manifest other) {
        Set<UUID> ids = topicIds(manifest);
        Map<String, Long> counts = laterOffsets(manifest, other);
        for (Manifest.Topic topic : other.topics()) {
            String name = topic.shape().name();
            String remedy = "; restore what the store has with --id " + other.id() + " and --prefix";
            if (!ids.contains(topic.shape().id())) {
                omit(name, "the topic " + name + " that existed at " + other.began() + " is not in the cut" + remedy);
            } else if (counts.containsKey(name)) {
                omit(name, "topic " + name + " lacks at least " + counts.get(name) + " later offsets" + remedy);
            }
        }
    }

    static Set<UUID> topicIds(Manifest state) {
        return state.topics().stream().map(topic -> topic.shape().id()).collect(Collectors.toCollection(HashSet::new));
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
        tiers.get(0).checkMove(notes);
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

    /** Whether this is a cut of the continuous backup. */
    public boolean isCut() {
        return tails != null;
    }

    /** The source has what was acknowledged before this time, except for its omissions. Empty for only a tier. */
    public Optional<Instant> pointInTime() {
        return Optional.ofNullable(isCut() ? manifest : backup).map(Manifest::began);
    }

    @Nullable
    TieredCluster tier() {
        return tier;
    }

    @Nullable
    Manifest backup() {
        return backup;
    }

    @Nullable
    CutTails tails() {
        return tails;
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
    public List<String> omissions(Predicate<String> selected) {
        return omissions.entrySet().stream()
                .filter(topic -> selected.test(topic.getKey()))
                .flatMap(topic -> topic.getValue().stream())
                .toList();
    }

    /** The size of the selected topics. Records that are in several sources or roots may count twice. */
    public long bytes(Manifest selected) {
        return selected.schemaBytes()
                + selected.logs().stream().mapToLong(this::bytes).sum();
    }

    long bytes(Manifest.Log log) {
        return log.segments().stream().mapToLong(Manifest.Segment::bytes).sum()
                + (tails == null ? 0 : tails.bytes(log.name()))
                + (log.needsTier()
                        ? replays(log).stream().mapToLong(TierReplay::bytes).sum()
                        : 0);
    }

    /** Fails if a cut lacks a pack or a block of these topics. */
    void requireTails(Manifest selected, boolean withSchemas) {
        if (cut != null) {
            Set<String> names = Set.copyOf(selected.topicNames());
            new CutInventory(backups.store(), requireNonNull(tier).cuts(), names::contains, withSchemas).require(cut);
        }
    }

    /**
     * The append time of a log's first readable record, or {@link Long#MAX_VALUE} if it has none. It may be that of a
     * deleted record in the same object.
     */
    long oldestMillis(Manifest.Log log) {
        if (log.tieredFrom() >= log.end()) {
            return Long.MAX_VALUE;
        }
        TierSegment first =
                log.needsTier() ? replays(log).get(0).partition().tier().first() : null;
        if (first != null) {
            return first.times().minAppendMillis();
        }
        TreeMap<Long, List<Supplier<byte[]>>> objects = new TreeMap<>();
        log.segments().forEach(segment -> objects.put(segment.from(), List.of(() -> backups.read(log, segment))));
        if (cut != null) {
            StoredCuts cuts = requireNonNull(tier).cuts();
            cut.pieces(log.name()).forEach(piece -> objects.put(piece.from(), List.of(() -> cuts.read(piece))));
            cut.runs(log.name()).forEach(run -> objects.put(run.from(), blocks(cuts, run)));
        }
        for (Supplier<byte[]> object :
                objects.values().stream().flatMap(List::stream).toList()) {
            for (RecordBatch batch : RecordBatches.of(ByteBuffer.wrap(unlessDamaged(object)))) {
                if (!batch.isControl() && batch.nextOffset() > log.start()) {
                    return batch.appendTimeMillis();
                }
            }
        }
        return Long.MAX_VALUE;
    }

    private static List<Supplier<byte[]>> blocks(StoredCuts cuts, BlockRun run) {
        return IntStream.range(run.first().number(), run.end().number())
                .<Supplier<byte[]>>mapToObj(
                        number -> () -> cuts.blocks().read(run, number).batches())
                .toList();
    }

    /** The restore reports the damage when it gets there. */
    private static byte[] unlessDamaged(Supplier<byte[]> object) {
        try {
            return Backups.unlessDamaged(object).orElse(new byte[0]);
        } catch (TierFailure e) {
            TieredCluster.rethrowOutage(e);
            return new byte[0];
        }
    }

    /** As {@link #readTier}, for the records that a backup or a cut stores itself. Chunks may begin earlier too. */
    void readStored(Manifest.Log log, long from, long to, Consumer<byte[]> chunks, @Nullable Consumer<String> skipped) {
        if (tails != null) {
            tails.read(log.name(), from, to, chunks, skipped);
        }
        log.segments().stream()
                .filter(segment -> segment.to() > from && segment.from() < to)
                .forEachOrdered(segment -> chunks.accept(backups.read(log, segment)));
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
                String loss = loss(log.name(), offset, next, e);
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

    static String loss(LogName log, long from, long to, TierFailure cause) {
        return "offsets " + from + " to " + (to - 1) + " of " + log + " cannot be read: " + cause.getMessage();
    }

    List<TierReplay> replays(Manifest.Log log) {
        return requireNonNull(tier).replays(log.name());
    }
}
