package io.thalweg.cli.backup.continuous;

import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.TierFailure;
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
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pieces of the next cut: those of the last committed cut, and the changes since. For one thread. */
final class CutContent {
    /** Each kind of rewrite may take this long between two cuts. */
    private static final long REWRITE_MILLIS = 4_000;

    private static final int REWRITTEN_PACKS = 4;
    private static final int REWRITTEN_BYTES_PER_NEW_BYTE = 3;

    private final StoredCuts cuts;
    private final BackupHost host;
    private final CutSettings settings;
    private final TailReader reader;
    private final PackWriter packs;
    private final Map<LogName, TailCopy> tails = new LinkedHashMap<>();
    private Map<String, Piece> schemas = new LinkedHashMap<>();
    private long schemaRevision = -1;
    private List<String> inherited = List.of();
    private long rewrittenToBytes;

    CutContent(StoredCuts cuts, BackupHost host, CutSettings settings, TailReader reader, LongSupplier random) {
        this.cuts = cuts;
        this.host = host;
        this.settings = settings;
        this.reader = reader;
        this.packs = new PackWriter(cuts, settings.packBytes(), host::wallMillis, random);
    }

    void resume(StoredCut cut) {
        cut.manifest().logs().forEach(log -> tail(log.name()).resume(log, cut));
        schemas.putAll(cut.schemas());
    }

    /** @param used the packs of the cut with this sequence */
    void committed(long sequence, List<Pack> used) {
        inherited = used.stream().map(Pack::name).toList();
        packs.continueAfter(sequence, used);
    }

    /** The names of the last committed cut's packs. */
    List<String> inherited() {
        return inherited;
    }

    TailCopy tail(LogName log) {
        return tails.computeIfAbsent(log, name -> new TailCopy(name, reader, packs, host::monotonicMillis));
    }

    Collection<TailCopy> tails() {
        return tails.values();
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
        if (tails().stream().mapToLong(TailCopy::heapBytes).sum() > settings.maxStateBytes()) {
            throw ThalwegException.of(
                    ErrorReason.OVERLOADED,
                    Collections.max(tails(), Comparator.comparingLong(TailCopy::heapBytes))
                                    .subject()
                            + "this and other partitions have more records outside the tier than the backup can index; let large topics upload, or increase the brokers' heap");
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

    /** Stores the remaining packs, and then the cut. Returns the cut's packs. */
    List<Pack> store(Manifest manifest, ClusterImage roots) {
        packs.flush();
        Map<LogName, StoredCut.Tail> stored = new HashMap<>();
        tails.forEach((name, tail) -> stored.put(name, tail.tail()));
        List<Pack> used = packs.stored(pieces().map(Piece::pack).collect(Collectors.toSet()));
        var catalog = new Catalog(cuts.tierId(), manifest.began().toEpochMilli(), roots);
        cuts.write(new StoredCut(manifest, catalog, stored, schemas, used, inherited));
        return used;
    }

    private Stream<Piece> pieces() {
        return Stream.concat(schemas.values().stream(), tails().stream().flatMap(tail -> tail.pieces().all().stream()));
    }

    /** Makes the next cut copy the content of a missing or corrupt pack again. */
    void lose(String pack) {
        Predicate<Piece> lost = piece -> piece.pack().equals(pack);
        tails().stream()
                .filter(tail -> tail.pieces().all().stream().anyMatch(lost))
                .forEach(TailCopy::reset);
        schemas.values().removeIf(lost);
        schemaRevision = -1;
    }

    /**
     * Reduces the pieces, packs and unused bytes of the next cut.
     *
     * @param cleanable tests whether the brokers may clean a topic
     */
    void rewrite(Cut completed, Predicate<String> cleanable) {
        long bytes = (long) REWRITTEN_PACKS * settings.packBytes()
                + REWRITTEN_BYTES_PER_NEW_BYTE * (packs.addedBytes() - rewrittenToBytes);
        eachTail(cleanable, budget(bytes), (tail, budget) -> tail.followCleaning(completed, budget));
        eachTail(topic -> true, budget(bytes), (tail, budget) -> tail.mergePieces(completed));
        BooleanSupplier hasBudget = budget(bytes);
        packsToRewrite().stream().takeWhile(pack -> hasBudget.getAsBoolean()).forEach(this::rewrite);
        rewrittenToBytes = packs.addedBytes();
    }

    private BooleanSupplier budget(long bytes) {
        long endBytes = packs.addedBytes() + bytes;
        long endMillis = host.monotonicMillis() + REWRITE_MILLIS;
        return () -> packs.addedBytes() < endBytes && host.monotonicMillis() < endMillis;
    }

    /** A log that has had its turn moves to the end, so that a small budget starves none. */
    private void eachTail(
            Predicate<String> topics, BooleanSupplier hasBudget, BiConsumer<TailCopy, BooleanSupplier> work) {
        for (TailCopy tail : List.copyOf(tails())) {
            if (topics.test(tail.name().partition().topic()) && hasBudget.getAsBoolean()) {
                tails.remove(tail.name());
                tails.put(tail.name(), tail);
                try {
                    work.accept(tail, hasBudget);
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

    private void rewrite(Pack pack) {
        try {
            byte[] content = cuts.store().get(cuts.key(pack));
            Predicate<Piece> moves = piece -> piece.pack().equals(pack.name());
            schemas.replaceAll((sha256, piece) ->
                    moves.test(piece) ? packs.add(piece.batches(content, piece.position()), 0, 0) : piece);
            for (TailCopy tail : tails()) {
                for (Piece piece : tail.pieces().all().stream().filter(moves).toList()) {
                    tail.store(piece.batches(content, piece.position()), piece.from(), piece.to());
                }
            }
        } catch (TierFailure e) {
            if (!e.isDamage()) {
                throw e;
            }
            lose(pack.name());
        }
    }
}
