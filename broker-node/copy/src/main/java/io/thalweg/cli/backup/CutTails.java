package io.thalweg.cli.backup;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.cli.copy.SchemaSource;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.objectstore.ObjectStore;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the records of a cut that are not in the tier. Thread-safe. */
final class CutTails {

    /** Small pieces are joined up to this size, so that a log needs few appends. */
    private static final int CHUNK_BYTES = 2 << 20;

    private final StoredCuts cuts;
    private final StoredCut cut;
    private final PackReader packs;

    CutTails(StoredCuts cuts, StoredCut cut, Predicate<String> selected) {
        this.cuts = cuts;
        this.cut = cut;
        this.packs = new PackReader(
                cuts,
                cut.manifest().only(selected).logs().stream()
                        .flatMap(log -> cut.pieces(log.name()).stream())
                        .toList(),
                PackReader.MAX_BYTES);
    }

    CutCoverage coverage() {
        return cut.coverage();
    }

    long bytes(LogName log) {
        return cut.pieces(log).stream().mapToLong(Piece::length).sum()
                + cut.runs(log).stream().mapToLong(BlockRun::bytes).sum();
    }

    /**
     * Reads the pieces and blocks that overlap a range of a log.
     *
     * @param skipped receives a note for each damaged piece; if null, damage is a failure
     */
    void read(LogName log, long from, long to, Consumer<byte[]> chunks, @Nullable Consumer<String> skipped) {
        var joiner = new Joiner(log, chunks);
        Deque<BlockRun> runs = new ArrayDeque<>(cut.runs(log));
        for (Piece piece : cut.pieces(log)) {
            while (!runs.isEmpty() && runs.getFirst().from() < piece.from()) {
                read(runs.removeFirst(), from, to, joiner, skipped);
            }
            if (piece.to() > from && piece.from() < to) {
                joiner.add(read(log, piece, skipped));
            }
            packs.release(piece);
        }
        runs.forEach(run -> read(run, from, to, joiner, skipped));
        joiner.flush();
    }

    /** Checks the order of one log's batches, and passes them on in chunks. */
    private final class Joiner {
        private final LogName log;
        private final Consumer<byte[]> chunks;
        private ByteArrayOutputStream chunk = new ByteArrayOutputStream();
        private long reached;

        Joiner(LogName log, Consumer<byte[]> chunks) {
            this.log = log;
            this.chunks = chunks;
        }

        void add(byte[] batches) {
            reached = requireAscending(log, batches, reached);
            if (batches.length >= CHUNK_BYTES) {
                flush();
                chunks.accept(batches);
                return;
            }
            chunk.writeBytes(batches);
            if (chunk.size() >= CHUNK_BYTES) {
                flush();
            }
        }

        void flush() {
            if (chunk.size() > 0) {
                byte[] full = chunk.toByteArray();
                chunk = new ByteArrayOutputStream();
                chunks.accept(full);
            }
        }
    }

    private void read(BlockRun run, long from, long to, Joiner joiner, @Nullable Consumer<String> skipped) {
        long offset = Math.max(from, run.from());
        long end = Math.min(to, run.to());
        if (offset >= end) {
            return;
        }
        TierFailure damage = null;
        for (int number = firstBlock(run, offset);
                offset < end && number < run.end().number();
                number++) {
            Blocks.Block block;
            try {
                block = cuts.blocks().read(run, number);
            } catch (TierFailure e) {
                TieredCluster.rethrowOutage(e);
                damage = e;
                if (skipped == null) {
                    break;
                }
                continue;
            }
            long start = block.header().start().offset();
            if (damage != null && start > offset) {
                lose(RestoreSource.loss(joiner.log, offset, Math.min(start, end), damage), skipped);
            }
            damage = null;
            if (block.header().end().offset() > offset) {
                offset = block.header().end().offset();
                joiner.add(start < end ? block.batches() : new byte[0]);
            }
        }
        if (offset < end) {
            lose(
                    damage == null
                            ? "the cut has no block for offset " + offset + " of " + joiner.log
                            : RestoreSource.loss(joiner.log, offset, end, damage),
                    skipped);
        }
    }

    /** The block with an offset or, if the search meets a damaged block, the run's first. */
    private int firstBlock(BlockRun run, long offset) {
        try {
            return offset == run.first().offset()
                    ? run.first().number()
                    : cuts.blocks().find(run, offset).start().number();
        } catch (TierFailure e) {
            TieredCluster.rethrowOutage(e);
            return run.first().number();
        }
    }

    private void lose(String loss, @Nullable Consumer<String> skipped) {
        if (skipped == null) {
            throw damaged(loss, "restore the other records with --skip-damaged");
        }
        skipped.accept(loss);
    }

    /** Returns the offset after the last record. The target would skip or shift a batch that overlaps another. */
    private long requireAscending(LogName log, byte[] batches, long from) {
        long reached = from;
        for (RecordBatch batch : RecordBatches.of(ByteBuffer.wrap(batches))) {
            if (!batch.isControl()) {
                if (batch.baseOffset() < reached) {
                    throw damaged(
                            "the cut has two batches for offset " + batch.baseOffset() + " of " + log,
                            "skip the topic with --exclude");
                }
                reached = batch.nextOffset();
            }
        }
        return reached;
    }

    private byte[] read(LogName log, Piece piece, @Nullable Consumer<String> skipped) {
        try {
            return packs.read(piece);
        } catch (TierFailure e) {
            TieredCluster.rethrowOutage(e);
            lose(RestoreSource.loss(log, piece.from(), piece.to(), e), skipped);
            return new byte[0];
        }
    }

    void readSchemas(Consumer<SchemaSource.Part> parts) {
        try {
            cuts.schemas(cut).read(parts);
        } catch (TierFailure e) {
            TieredCluster.rethrowOutage(e);
            throw damaged("the schema registry cannot be read: " + e.getMessage(), "add --without-schemas");
        }
    }

    /** Returns a pack that a listing lacks, or shows with another size. */
    Optional<String> missingPack(ObjectStore store) {
        Map<String, Long> sizes = store.list(cuts.packPrefix());
        return cut.packs().stream()
                .filter(pack -> sizes.getOrDefault(cuts.key(pack), -1L) != pack.bytes())
                .map(cuts::key)
                .findFirst();
    }

    /** Returns a block of a log that a listing lacks. */
    Optional<String> missingBlock(LogName log) {
        try {
            return cut.runs(log).stream()
                    .flatMap(run -> cuts.blocks().unlisted(run).stream())
                    .findFirst();
        } catch (TierFailure e) {
            TieredCluster.rethrowOutage(e);
            throw e;
        }
    }

    /** Whether the cluster has given up the cut since it was read. */
    boolean hasExpired() {
        return TieredCluster.ids(cuts).stream()
                .noneMatch(id -> id.toString().equals(cut.manifest().id()));
    }

    CommandFailure damaged(String what, String otherwise) {
        return hasExpired()
                ? new CommandFailure(
                        ExitCode.NOT_FOUND,
                        Backups.NOT_FOUND,
                        "the cut of " + cut.manifest().began() + " has expired while it was read",
                        "raise tier.deletion.delay in the source, delete any incomplete topics, and use a later cut")
                : new CommandFailure(
                        ExitCode.FAILED,
                        Backups.DAMAGED,
                        what,
                        "put the object back, select an earlier cut with --as-of, or " + otherwise);
    }
}
