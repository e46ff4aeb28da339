package io.thalweg.cli.backup.continuous;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.cli.backup.BlockRun;
import io.thalweg.cli.backup.CutCoverage;
import io.thalweg.cli.backup.Manifest;
import io.thalweg.cli.backup.Pack;
import io.thalweg.cli.backup.Piece;
import io.thalweg.cli.backup.StoredCut;
import io.thalweg.cli.backup.StoredCuts;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierRoot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The pieces of the next cut: those of the last committed cut, and the changes since. For one thread. */
final class CutContent {
    /** Each kind of rewrite may take this long between two cuts. */
    private static final long REWRITE_MILLIS = 4_000;

    private static final int WARNING_PERCENT = 50;
    private static final String REMEDY = "let large topics upload, or increase the brokers' heap";
    private static final int REWRITTEN_PACKS = 4;
    private static final int REWRITTEN_BYTES_PER_NEW_BYTE = 3;

    private final StoredCuts cuts;
    private final BackupHost host;
    private final CutSettings settings;
    private final TailReader reader;
    private final PackWriter packs;
    private final BlockWriter blocks;
    private final Map<LogName, TailCopy> tails = new LinkedHashMap<>();
    private final Set<LogName> cleaningTurns = new LinkedHashSet<>();
    private final Set<LogName> mergeTurns = new LinkedHashSet<>();
    private final Set<LogName> tidyTurns = new LinkedHashSet<>();
    private Map<String, Piece> schemas = new LinkedHashMap<>();
    private long schemaRevision = -1;
    private List<String> inherited = List.of();
    private List<BlockRun.Extent> inheritedExtents = List.of();
    private long rewrittenToBytes;
    private @Nullable StoredCut last;

    /** Filled on demand. */
    private final Map<LogName, Manifest.Log> lastLogs = new HashMap<>();

    private final Set<UUID> transactional = new HashSet<>();

    /** The logs whose read has failed since the last commit. For any thread. */
    private final Set<LogName> failed = ConcurrentHashMap.newKeySet();

    CutContent(StoredCuts cuts, BackupHost host, CutSettings settings, TailReader reader, LongSupplier random) {
        this.cuts = cuts;
        this.host = host;
        this.settings = settings;
        this.reader = reader;
        this.packs = new PackWriter(cuts, settings.packBytes(), host::wallMillis, random);
        this.blocks = new BlockWriter(cuts.blocks(), settings.blockBytes(), packs::newName);
    }

    void resume(StoredCut cut) {
        cut.manifest().logs().forEach(log -> tail(log.name()).resume(log, cut));
        schemas.putAll(cut.schemas());
        transactional.addAll(cut.coverage().transactional());
    }

    /** @param cut the cut with this sequence, if there is one */
    void committed(long sequence, @Nullable StoredCut cut) {
        List<Pack> used = cut == null ? List.of() : cut.packs();
        inheritedExtents = cut == null ? List.of() : cut.extents();
        inherited = used.stream().map(Pack::name).toList();
        packs.continueAfter(sequence, used);
        last = cut;
        lastLogs.clear();
        tails().forEach(TailCopy::committed);
        failed.clear();
    }

    /** The last committed cut, if it is usable. */
    @Nullable
    StoredCut last() {
        return last;
    }

    /** Notes a failed read, and returns whether the log has had its retry, or is behind anyway. For any thread. */
    boolean failsAgain(LogName log) {
        StoredCut cut = last;
        return !failed.add(log) || (cut != null && cut.coverage().behind().containsKey(log));
    }

    /**
     * The present topics in which this or an earlier writer has read a transactional batch.
     *
     * @param suspected the topics that also count if a log {@linkplain TailCopy#mayHideTransaction may hide} one
     */
    Set<UUID> transactionalTopics(Predicate<UUID> suspected) {
        tails().stream()
                .filter(tail -> tail.sawTransaction()
                        || (tail.mayHideTransaction()
                                && suspected.test(tail.name().topicId())))
                .forEach(tail -> transactional.add(tail.name().topicId()));
        transactional.retainAll(tails.keySet().stream().map(LogName::topicId).collect(Collectors.toSet()));
        return Set.copyOf(transactional);
    }

    /**
     * Returns a log to its state in the last cut.
     *
     * @param strictly whether a log that the last cut lacks must also do without its tier
     */
    TailCopy hold(LogName log, ClusterImage image, boolean strictly) {
        StoredCut cut = last;
        boolean known = cut != null && cut.tails().containsKey(log);
        if (known && tail(log).isHeld()) {
            return tail(log);
        }
        tails.remove(log);
        TailCopy tail = tail(log);
        Partition partition = requireNonNull(tail.partitionIn(image));
        if (cut != null && known) {
            tail.resume(requireNonNull(lastLogs(cut).get(log)), cut);
            partition = requireNonNull(tail.partitionIn(cut.catalog().image()));
        } else if (strictly) {
            partition = StoredPartitions.withLog(partition, partition.recoveryEpoch(), 0, TierRoot.NONE);
        }
        tail.hold(partition);
        return tail;
    }

    private Map<LogName, Manifest.Log> lastLogs(StoredCut cut) {
        if (lastLogs.isEmpty()) {
            cut.manifest().logs().forEach(log -> lastLogs.put(log.name(), log));
        }
        return lastLogs;
    }

    /** The names of the last committed cut's packs. */
    List<String> inherited() {
        return inherited;
    }

    TailCopy tail(LogName log) {
        return tails.computeIfAbsent(
                log, name -> new TailCopy(name, reader, new TailStore(packs, blocks), host::monotonicMillis));
    }

    Collection<TailCopy> tails() {
        return tails.values();
    }

    List<BlockRun> runs() {
        return tails().stream().flatMap(tail -> tail.pieces().runs().stream()).toList();
    }

    /** Lets large logs use blocks as soon as the pieces exceed their limit. */
    void planBlocks() {
        long fullAtBytes = packs.addedBytes()
                + settings.maxPackedBytes()
                - pieces().mapToLong(Piece::length).sum();
        blocks.useWhen(() -> packs.addedBytes() > fullAtBytes);
    }

    private long indexBytes() {
        return tails().stream().mapToLong(TailCopy::heapBytes).sum();
    }

    /** A backup that has reached the limit without blocks needs some room to continue with them. */
    private long maxIndexBytes() {
        return settings.maxStateBytes() + settings.maxStateBytes() / 4;
    }

    /** Present if the index has half of its limit. */
    Optional<String> warning() {
        long percent = 100 * indexBytes() / maxIndexBytes();
        return percent < WARNING_PERCENT
                ? Optional.empty()
                : Optional.of("its index of the records outside the tier has " + percent
                        + "% of the size at which it stops; " + REMEDY);
    }

    /** Fails before a cut can exhaust the broker's heap. */
    void requireRoom(ReaderPositions positions) {
        long positionBytes = Stream.concat(
                        positions.groups().values().stream()
                                .flatMap(group -> group.values().stream())
                                .map(CommittedOffset::metadata),
                        positions.queues().values().stream()
                                .flatMap(queue -> queue.states().values().stream())
                                .map(QueueState::encoded))
                .mapToLong(CutContent::heapBytes)
                .sum();
        requireRoomForPositions(positionBytes);
        if (indexBytes() > maxIndexBytes()) {
            throw ThalwegException.of(
                    ErrorReason.OVERLOADED,
                    Collections.max(tails(), Comparator.comparingLong(TailCopy::heapBytes))
                                    .subject()
                            + "this and other partitions have more records outside the tier than the backup can index; "
                            + REMEDY);
        }
    }

    /** An estimate for an offset or a queue state with this text. */
    static long heapBytes(String text) {
        return 128 + 4L * text.length();
    }

    /** For any thread. */
    void requireRoomForPositions(long positionBytes) {
        if (positionBytes > settings.maxStateBytes()) {
            throw ThalwegException.of(
                    ErrorReason.OVERLOADED,
                    "the offsets and queue states are too large for a cut; delete unused groups, or increase the brokers' heap");
        }
    }

    void copySchemas(ClusterImage image) {
        if (image.schemas().revision() != schemaRevision) {
            Map<String, Piece> parts = new LinkedHashMap<>();
            StoredCuts.encodeSchemas(image, (sha256, content) -> {
                if (content.length > 0) {
                    parts.put(sha256, schemas.computeIfAbsent(sha256, unused -> packs.add(content, 0, 0)));
                }
            });
            schemas = parts;
            schemaRevision = image.schemas().revision();
        }
    }

    /** Stores the remaining packs, and then the cut. */
    StoredCut store(Manifest manifest, ClusterImage roots, CutCoverage coverage) {
        packs.flush();
        Map<LogName, StoredCut.Tail> stored = new HashMap<>();
        tails.forEach((name, tail) -> stored.put(name, tail.tail()));
        List<Pack> used = packs.stored(pieces().map(Piece::pack).collect(Collectors.toSet()));
        var catalog = new Catalog(cuts.tierId(), manifest.began().toEpochMilli(), roots);
        var cut = new StoredCut(
                manifest,
                catalog,
                stored,
                schemas,
                used,
                inherited,
                blocks.extents(runs()),
                inheritedExtents,
                coverage);
        cuts.write(cut);
        return cut;
    }

    private Stream<Piece> pieces() {
        return Stream.concat(schemas.values().stream(), tails().stream().flatMap(tail -> tail.pieces().all().stream()));
    }

    /** Makes the next cut copy the content of a missing or corrupt pack or run again. A held log keeps the rest. */
    void lose(String name) {
        Predicate<Piece> lost = piece -> piece.pack().equals(name);
        tails().stream()
                .filter(tail -> !tail.isHeld())
                .filter(tail -> tail.pieces().all().stream().anyMatch(lost)
                        || tail.pieces().runs().stream()
                                .anyMatch(run -> run.name().equals(name)))
                .forEach(TailCopy::reset);
        schemas.values().removeIf(lost);
        schemaRevision = -1;
    }

    /**
     * Reduces the pieces, packs and unused bytes of the next cut.
     *
     * @param cleanable tests whether the brokers may clean a topic
     * @param damaged receives the name of each pack that is missing or corrupt
     */
    void rewrite(Cut completed, Predicate<String> cleanable, Consumer<String> damaged) {
        long bytes = (long) REWRITTEN_PACKS * settings.packBytes()
                + REWRITTEN_BYTES_PER_NEW_BYTE * (addedBytes() - rewrittenToBytes);
        eachTail(cleaningTurns, cleanable, budget(bytes), (tail, budget) -> tail.followCleaning(completed, budget));
        eachTail(mergeTurns, topic -> true, budget(bytes), (tail, budget) -> tail.mergePieces(completed));
        eachTail(tidyTurns, topic -> true, budget(bytes), (tail, budget) -> tail.tidyBlocks(completed, budget));
        BooleanSupplier hasBudget = budget(bytes);
        packsToRewrite().stream().takeWhile(pack -> hasBudget.getAsBoolean()).forEach(pack -> rewrite(pack, damaged));
        rewrittenToBytes = addedBytes();
    }

    private long addedBytes() {
        return packs.addedBytes() + blocks.addedBytes();
    }

    private BooleanSupplier budget(long bytes) {
        long endBytes = addedBytes() + bytes;
        long endMillis = host.monotonicMillis() + REWRITE_MILLIS;
        return () -> addedBytes() < endBytes && host.monotonicMillis() < endMillis;
    }

    /**
     * A log that has had its turn moves to the end, so that a small budget starves none.
     *
     * @param turns the order of the logs for this kind of work alone
     */
    private void eachTail(
            Set<LogName> turns,
            Predicate<String> topics,
            BooleanSupplier hasBudget,
            BiConsumer<TailCopy, BooleanSupplier> work) {
        turns.retainAll(tails.keySet());
        turns.addAll(tails.keySet());
        for (LogName log : List.copyOf(turns)) {
            if (topics.test(log.partition().topic()) && !tail(log).isHeld() && hasBudget.getAsBoolean()) {
                turns.remove(log);
                turns.add(log);
                try {
                    work.accept(tail(log), hasBudget);
                } catch (ThalwegException unreadable) {
                    // The pieces stay valid, and the next cut reports a partition that is still unavailable.
                }
            }
        }
    }

    private Set<Pack> packsToRewrite() {
        Map<String, Long> used =
                pieces().collect(Collectors.groupingBy(Piece::pack, Collectors.summingLong(Piece::length)));
        Set<String> clipped = pieces().filter(Piece::clipped).map(Piece::pack).collect(Collectors.toSet());
        ToLongFunction<Pack> usedBytes = pack -> used.getOrDefault(pack.name(), 0L);
        Set<Pack> chosen = new LinkedHashSet<>();
        List<Pack> small = new ArrayList<>();
        for (Pack pack : packs.stored(used.keySet())) {
            long bytes = usedBytes.applyAsLong(pack);
            boolean old = Math.abs(host.wallMillis() - pack.writtenMillis()) >= settings.purgeMillis();
            if (2 * bytes < pack.bytes() || (old && (bytes < pack.bytes() || clipped.contains(pack.name())))) {
                chosen.add(pack);
            } else if (bytes < settings.packBytes() / 4) {
                small.add(pack);
            }
        }
        small.sort(Comparator.comparingLong(usedBytes));
        chosen.addAll(Pieces.worthMerging(small, usedBytes));
        return chosen;
    }

    private void rewrite(Pack pack, Consumer<String> damaged) {
        try {
            byte[] content = cuts.store().get(cuts.key(pack));
            Predicate<Piece> moves = piece -> piece.pack().equals(pack.name());
            schemas.replaceAll((sha256, piece) ->
                    moves.test(piece) ? packs.add(piece.batches(content, piece.position()), 0, 0) : piece);
            for (TailCopy tail : tails()) {
                for (Piece piece : tail.pieces().all().stream().filter(moves).toList()) {
                    tail.store().addPiece(piece.batches(content, piece.position()), piece.from(), piece.to());
                }
            }
        } catch (TierFailure e) {
            if (!e.isDamage()) {
                throw e;
            }
            lose(pack.name());
            damaged.accept(pack.name());
        }
    }
}
