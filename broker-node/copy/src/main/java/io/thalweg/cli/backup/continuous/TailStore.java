package io.thalweg.cli.backup.continuous;

import io.thalweg.broker.tier.TierFailure;
import io.thalweg.cli.backup.BlockRun;
import io.thalweg.cli.backup.Blocks;
import io.thalweg.cli.backup.Piece;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the batches of one log as pieces or, if the log is large, as blocks. Blocks have only batches below the stable
 * offset. The content stays valid after a failure. For one thread at a time.
 */
final class TailStore {
    private static final long UNSET = -1;

    /** A cut waits until pieces of at most so many blocks, which earlier cuts have stored, are moved into blocks. */
    private static final int MAX_ADOPTED_BLOCKS = 4;

    /** How a {@link Replacement} stores batches. */
    enum Form {
        PIECES,
        /** Blocks, unless a run would begin with a small one. */
        MIXED,
        BLOCKS
    }

    private final PackWriter packs;
    private final BlockWriter blocks;
    private final Pieces pieces = new Pieces();

    /** Cuts do not wait for a move of the pieces below this offset. */
    private long recentFrom = UNSET;

    TailStore(PackWriter packs, BlockWriter blocks) {
        this.packs = packs;
        this.blocks = blocks;
    }

    Pieces pieces() {
        return pieces;
    }

    int blockBytes() {
        return blocks.blockBytes();
    }

    /** Replaces a range of offsets. */
    void addPiece(byte[] batches, long from, long to) {
        if (batches.length == 0) {
            pieces.remove(from, to);
        } else {
            pieces.put(packs.add(batches, from, to));
        }
    }

    void addBlock(TailReader.Content content) {
        pieces.put(blocks.add(runEndingAt(content.from()), content));
    }

    private @Nullable BlockRun runEndingAt(long offset) {
        BlockRun run = pieces.runWith(offset - 1);
        return run != null && run.to() == offset ? run : null;
    }

    /**
     * Returns recent pieces that must move into a block before more is copied, so that the index stays small at any
     * write rate.
     *
     * @param next the end of the copy
     */
    Pieces.@Nullable Stretch recentStretch(long next, long stable) {
        if (!blocks.isWantedFor(pieces)) {
            recentFrom = UNSET;
            return null;
        }
        if (recentFrom == UNSET) {
            boolean few = pieces.bytesAfter(pieces.runsEnd() - 1) <= (long) MAX_ADOPTED_BLOCKS * blockBytes();
            recentFrom = few ? 0 : next;
        }
        return pieces.stretch(Math.max(recentFrom, pieces.runsEnd()), stable, blockBytes());
    }

    /** Whether the next batches may go straight into a block. Call it after {@link #recentStretch}. */
    boolean continuesWithBlock() {
        return recentFrom != UNSET && !pieces.hasPieceFrom(Math.max(recentFrom, pieces.runsEnd()));
    }

    /** Makes {@link #recentStretch} ignore the pieces below an offset. */
    void leaveBelow(long offset) {
        recentFrom = offset;
    }

    void truncated(long end) {
        recentFrom = Math.min(recentFrom, end);
    }

    /** Returns any pieces between two offsets that should move into a block. */
    Pieces.@Nullable Stretch oldStretch(long from, long stable) {
        return blocks.isWantedFor(pieces) ? pieces.stretch(from, stable, blockBytes()) : null;
    }

    Form formOfSurvivors() {
        return blocks.isWantedFor(pieces) ? Form.MIXED : Form.PIECES;
    }

    /** The first offset from this one on that is not inside a piece or a block. */
    long boundary(long offset) {
        BlockRun run = pieces.runWith(offset);
        if (run == null || run.from() == offset) {
            return pieces.boundary(offset);
        }
        try {
            Blocks.Header block = blocks.stored().find(run, offset);
            return block.start().offset() == offset
                    ? offset
                    : Math.min(run.to(), block.end().offset());
        } catch (TierFailure e) {
            if (!e.isDamage()) {
                throw e;
            }
            return run.to();
        }
    }

    /**
     * Removes from each run the blocks that have offsets outside it. The used part of such a block becomes a piece.
     *
     * @return false if a block is missing or corrupt
     */
    boolean trimRuns() {
        try {
            for (BlockRun run : List.copyOf(pieces.runs())) {
                if (run.from() > run.first().offset()) {
                    trimAt(run.from());
                }
                if (run.to() < run.end().offset()) {
                    trimAt(run.to() - 1);
                }
            }
            return true;
        } catch (TierFailure e) {
            if (!e.isDamage()) {
                throw e;
            }
            return false;
        }
    }

    private void trimAt(long offset) {
        BlockRun run = pieces.runWith(offset);
        if (run == null) {
            return;
        }
        Blocks.Header block = blocks.stored().find(run, offset);
        long from = Math.max(run.from(), block.start().offset());
        long to = Math.min(run.to(), block.end().offset());
        if (from > block.start().offset() || to < block.end().offset()) {
            addPiece(blocks.stored().read(run, block.start().number()).batches(), from, to);
        }
        BlockRun rest = pieces.runWith(from > run.from() ? run.from() : run.to() - 1);
        if (rest != null) {
            pieces.put(rest.trimmedTo(block.start()).trimmedTo(block.end()));
        }
    }

    Replacement replace(long from, Form form) {
        return new Replacement(from, form);
    }

    /** New content for a range of offsets. It has no effect unless it is applied. */
    final class Replacement {
        private final long from;
        private final Form form;
        private final List<Piece> newPieces = new ArrayList<>();
        private final List<BlockRun> newRuns = new ArrayList<>();

        /** The run that ends where the next content begins. */
        private @Nullable BlockRun run;

        private Replacement(long from, Form form) {
            this.from = from;
            this.form = form;
            this.run = runEndingAt(from);
        }

        /** The size at which a read should stop. A stretch may be a little larger than a block. */
        int readBytes(int pieceBytes) {
            return switch (form) {
                case PIECES -> pieceBytes / 2;
                case MIXED -> blockBytes();
                case BLOCKS -> 2 * blockBytes();
            };
        }

        void add(TailReader.Content content) {
            if (form == Form.BLOCKS
                    || (form == Form.MIXED && (content.length() >= blockBytes() || blocks.isOpen(run)))) {
                BlockRun longer = blocks.add(run, content);
                newRuns.removeIf(shorter -> shorter.name().equals(longer.name()));
                newRuns.add(longer);
                run = longer;
                return;
            }
            run = null;
            if (!content.batches().isEmpty()) {
                newPieces.add(packs.add(content.bytes(), content.from(), content.to()));
            }
        }

        void apply(long to) {
            pieces.remove(from, to);
            newPieces.forEach(pieces::put);
            newRuns.forEach(pieces::put);
        }
    }
}
