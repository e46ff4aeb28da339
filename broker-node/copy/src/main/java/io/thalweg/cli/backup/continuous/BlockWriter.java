package io.thalweg.cli.backup.continuous;

import io.thalweg.cli.backup.BlockRun;
import io.thalweg.cli.backup.BlockRun.Edge;
import io.thalweg.cli.backup.Blocks;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Stores blocks. A run is <em>open</em> while it ends with the last block that this instance has tried to store in it.
 * Only an open run grows, so no key is written twice, even by a late request. A run never opens again, which {@link
 * CutGarbage} relies on. Thread-safe, for one thread per run.
 */
final class BlockWriter {
    private final Blocks blocks;
    private final int blockBytes;
    private final Supplier<String> names;
    private final Map<String, Edge> ends = new ConcurrentHashMap<>();
    private final AtomicLong addedBytes = new AtomicLong();
    private volatile BooleanSupplier packsAreFull = () -> false;

    BlockWriter(Blocks blocks, int blockBytes, Supplier<String> names) {
        this.blocks = blocks;
        this.blockBytes = blockBytes;
        this.names = names;
    }

    /** Sets the condition under which a log without blocks starts to use them. */
    void useWhen(BooleanSupplier full) {
        packsAreFull = full;
    }

    /** Whether a log with these pieces should store its batches in blocks. */
    boolean isWantedFor(Pieces pieces) {
        return !pieces.runs().isEmpty() || packsAreFull.getAsBoolean();
    }

    /** The size from which batches are worth a block. */
    int blockBytes() {
        return blockBytes;
    }

    Blocks stored() {
        return blocks;
    }

    boolean isOpen(@Nullable BlockRun run) {
        return run != null
                && run.end().equals(ends.get(run.name()))
                && run.to() == run.end().offset();
    }

    /**
     * Stores a block, and returns the run that ends with it.
     *
     * @param previous the run that ends where the content begins
     */
    BlockRun add(@Nullable BlockRun previous, TailReader.Content content) {
        var zero = new Edge(0, content.from(), 0);
        BlockRun run = previous != null && isOpen(previous)
                ? previous
                : new BlockRun(names.get(), zero, zero, content.from(), content.from());
        var end = new Edge(run.end().number() + 1, content.to(), run.end().position() + content.length());
        ends.put(run.name(), end);
        blocks.write(run.name(), run.end(), end, content.bytesAfter(Blocks.HEADER_BYTES));
        addedBytes.addAndGet(content.length());
        return new BlockRun(run.name(), run.first(), end, run.from(), content.to());
    }

    /** The blocks that cuts may need from now on, of these runs. No call of {@link #add} may be running. */
    List<BlockRun.Extent> extents(List<BlockRun> runs) {
        ends.keySet()
                .retainAll(
                        runs.stream().filter(this::isOpen).map(BlockRun::name).collect(Collectors.toSet()));
        return runs.stream()
                .map(run -> new BlockRun.Extent(
                        run.name(),
                        run.first().number(),
                        isOpen(run) ? BlockRun.Extent.OPEN : run.end().number()))
                .toList();
    }

    long addedBytes() {
        return addedBytes.get();
    }
}
