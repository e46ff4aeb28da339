package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.tier.TierFailure;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.Copying;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.SourceBatch;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.objectstore.ObjectStoreException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The keys that were erased after the state that a restore writes. Their marks are in the store's later backups, in its
 * newest cut, and in the target if that is the source cluster. Only indexed topics are read, each from where the
 * preceding state ends. As in a broker, a mark erases only the records that precede it in its own log. Thread-safe.
 */
public final class LaterErasures {
    private static final String UNKNOWN = "ERASURES_UNKNOWN";

    /** It contains no batch, so a read passes every open transaction. */
    private static final ClusterCut EMPTY_CUT = new ClusterCut(0, Map.of(), Map.of(), Map.of(), Map.of());

    private final Backups backups;
    private final Copying copying;
    private final boolean skipDamaged;
    private final Consumer<String> notes;
    private final Map<UUID, TopicShape> topics = new HashMap<>();

    /** Has exactly the restored logs. */
    private final Map<LogName, Long> readTo = new ConcurrentHashMap<>();

    private final Map<LogName, ErasureFilter> filters = new ConcurrentHashMap<>();

    private LaterErasures(
            Backups backups, Manifest restored, Copying copying, boolean skipDamaged, Consumer<String> notes) {
        this.backups = backups;
        this.copying = copying;
        this.skipDamaged = skipDamaged;
        this.notes = notes;
        restored.topics().forEach(topic -> topics.put(topic.shape().id(), topic.shape()));
        // A mark can be among the batches that the state stores but excludes.
        restored.logs().forEach(log -> readTo.put(log.name(), new LogCut(log.end(), log.excluded()).prefixEnd()));
    }

    /**
     * Fails if it cannot read a later state of a topic that is known to be indexed.
     *
     * @param restored the selected topics of the source
     * @param skipDamaged whether a note replaces that failure
     */
    public static LaterErasures find(
            RestoreSource source,
            Manifest restored,
            ThalwegClient target,
            boolean skipDamaged,
            Consumer<String> notes) {
        var found = new LaterErasures(source.backups(), restored, target.copying(), skipDamaged, notes);
        boolean indexed = found.topics.values().stream().anyMatch(TopicShape::isIndexed);
        found.attempt("the later backups", indexed, () -> found.readBackups(restored, indexed));
        found.attempt("the tier", indexed, () -> found.readTiers(source));
        found.attempt("the target", indexed, () -> found.readLive(new SourceCluster(target)));
        return found;
    }

    private void attempt(String place, boolean indexed, Runnable read) {
        try {
            read.run();
        } catch (CommandFailure | ObjectStoreException | ThalwegException | TierFailure e) {
            if (e instanceof CommandFailure nested && nested.reason().equals(UNKNOWN)) {
                throw nested;
            }
            String cause = "cannot search " + place + " for erased keys: " + e.getMessage();
            String remedy = "erase again any key that was erased after the restored state";
            if (indexed && !skipDamaged) {
                throw new CommandFailure(
                        ExitCode.FAILED,
                        UNKNOWN,
                        cause,
                        "remove the cause and run the command again; or add --skip-damaged, and then " + remedy);
            }
            notes.accept(cause + "; " + remedy);
        }
    }

    /** Compaction can have removed a mark from the newest backup. */
    private void readBackups(Manifest restored, boolean indexed) {
        Instant since = Backups.ID.matcher(restored.id()).matches() ? Backups.timeOf(restored.id()) : restored.began();
        for (String id : backups.ids()) {
            if (Backups.timeOf(id).getEpochSecond() >= since.getEpochSecond()) {
                attempt("backup " + id, indexed, () -> readBackup(id));
            }
        }
    }

    private void readBackup(String id) {
        Manifest later = backups.manifest(id);
        readState(
                unread(later).stream().anyMatch(Manifest.Log::needsTier)
                        ? new SourceFinder(backups, null, _ -> false, _ -> {}).find(id, null)
                        : new RestoreSource(backups, later, null, false));
    }

    private void readTiers(RestoreSource source) {
        Manifest restored = source.manifest();
        TieredCluster known = source.tier();
        List<TieredCluster> tiers = known == null ? TieredCluster.find(backups, null) : List.of(known);
        for (TieredCluster tier : tiers) {
            if (!tier.made(restored)) {
                continue;
            }
            List<CutId> ids = TieredCluster.ids(tier.cuts());
            if (!ids.isEmpty() && !ids.getLast().toString().equals(restored.id())) {
                StoredCut cut = tier.read(ids.getLast());
                Set<String> names = unread(cut.manifest()).stream()
                        .map(log -> log.name().partition().topic())
                        .collect(Collectors.toSet());
                readState(new RestoreSource(backups, null, tier.cuts(), cut, names::contains));
            }
            if (!source.isCut()) {
                readState(new RestoreSource(backups, null, tier, true));
            }
        }
    }

    private boolean mayHaveMarks(TopicShape later) {
        TopicShape restored = topics.get(later.id());
        return restored != null && (restored.isIndexed() || later.isIndexed());
    }

    private List<Manifest.Log> unread(Manifest state) {
        return state.topics().stream()
                .filter(topic -> mayHaveMarks(topic.shape()))
                .flatMap(topic -> topic.logs().stream())
                .filter(log -> readTo.getOrDefault(log.name(), Long.MAX_VALUE) < log.end())
                .toList();
    }

    private void readState(RestoreSource state) {
        Workers.each(
                unread(state.manifest()),
                log -> attempt(log.name() + " in the store", true, () -> readStored(state, log)));
    }

    private void readStored(RestoreSource state, Manifest.Log log) {
        long from = requireNonNull(readTo.get(log.name()));
        Consumer<byte[]> chunks = chunk -> collect(log.name(), from, copying.split(log.name(), chunk));
        state.readTier(log, Math.max(from, log.tieredFrom()), log.start(), chunks, null);
        state.readStored(log, from, Long.MAX_VALUE, chunks, null);
        readTo.put(log.name(), log.end());
    }

    private void readLive(SourceCluster target) {
        List<String> names = copying.topics().stream()
                .filter(topic -> topics.containsKey(topic.topicId()))
                .map(TopicSummary::name)
                .toList();
        List<LogName> logs = target.describe(names).stream()
                .filter(this::mayHaveMarks)
                .flatMap(topic -> topic.logs().stream())
                .filter(readTo::containsKey)
                .toList();
        Workers.each(logs, log -> attempt(log + " in the target", true, () -> readLog(log)));
    }

    private void readLog(LogName log) {
        ListedOffset ends = copying.ends(log);
        long at = Math.max(requireNonNull(readTo.get(log)), ends.logStart());
        while (at < ends.highWatermark()) {
            List<StoredBatch> batches = copying.readCut(EMPTY_CUT, log, at, 0).batches().stream()
                    .map(SourceBatch::batch)
                    .toList();
            if (batches.isEmpty()) {
                throw ThalwegException.of(ErrorReason.OFFSET_OUT_OF_RANGE, "its leader has no batch at offset " + at);
            }
            collect(log, at, batches);
            at = batches.getLast().nextOffset();
        }
    }

    private void collect(LogName log, long from, List<StoredBatch> batches) {
        batches.stream().filter(batch -> batch.offset() >= from).forEach(filterOf(log)::addMark);
    }

    private ErasureFilter filterOf(LogName log) {
        return filters.computeIfAbsent(log, ErasureFilter::new);
    }

    /** The number of erased keys. */
    long countIn(TopicShape topic) {
        return topic.logs().stream()
                .flatMap(log -> filterOf(log).keys())
                .distinct()
                .count();
    }

    /** Returns the batches without the erased records. The other records keep their offsets. */
    List<StoredBatch> filter(Manifest.Log log, List<StoredBatch> batches) {
        return filterOf(log.name()).filter(log.tieredFrom(), batches);
    }
}
