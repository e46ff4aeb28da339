package io.thalweg.broker.storage.rocksdb;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides when and how fast all tables are counted again. A <i>round</i> finds the garbage in tables whose witnesses
 * are still live; dead tables are found without it. For one thread at a time.
 *
 * <p>Writes, deletions and cuts earn <i>credit</i>, which a round spends in slices, so its cost per written MB does not
 * depend on the size of the store. Lack of space, erasure and too many {@link CutNotes} make it run without credit.
 */
final class Recount {
    /** The most extents that are counted between two deletions of dead tables. */
    static final int SLICE_EXTENTS = 1 << 18;

    /** Reading a list costs as much as counting this many extents. */
    static final int EXTENTS_PER_LIST = 64;

    /** The credit with which a round begins. It covers all of a small store. */
    private static final int FIRST_SLICE_EXTENTS = 1 << 15;

    /** A round is due when this many bytes have died for each live extent. */
    private static final int DUE_BYTES_PER_EXTENT = 1 << 10;

    /** Lifetimes change with the settings, so any write causes a round after this many passes. */
    private static final int PASSES_PER_ROUND = 20;

    private static final double DEAD_BYTES_PER_EXTENT = 4 << 10;
    private static final double WRITTEN_BYTES_PER_EXTENT = 64 << 10;

    /** The notes are in memory until a round has applied them, at about 100 bytes each. */
    private static final int MAX_CUT_NOTES = 100_000;

    private static final long NO_ROUND = -1;

    private final UsageIndex usages;
    private final CutNotes cuts;

    /** The position at which the round continues. */
    private long position = NO_ROUND;

    private boolean urgent;
    private boolean demanded;
    private int cutsAtRound;
    private Totals atRound = new Totals(0, 0, 0, 0);
    private Totals atSlice = atRound;
    private long passesSinceRound;
    private double creditExtents;

    /** The store's running totals. */
    record Totals(long sequence, long appendedBytes, long diedBytes, long cutCount) {}

    Recount(UsageIndex usages, CutNotes cuts) {
        this.usages = usages;
        this.cuts = cuts;
    }

    void begin(Totals now) {
        atRound = now;
        atSlice = now;
    }

    /** Asks for counts that include everything that has died until now. */
    void demand() {
        demanded = true;
    }

    /** Whether the last {@link #demand} has been met. */
    boolean hasMetDemand() {
        return !demanded && !urgent;
    }

    boolean isInRound() {
        return position != NO_ROUND;
    }

    /** Whether the next slice should follow without waiting for the next pass. */
    boolean isBehind() {
        return !hasMetDemand() || (position != NO_ROUND && creditExtents > FIRST_SLICE_EXTENTS);
    }

    /**
     * Begins a round if one is due, and returns how many extents to count now.
     *
     * @param diskIsFull whether any deletion is reason enough
     */
    long planSlice(Totals now, boolean diskIsFull) {
        earnCredit(now);
        passesSinceRound++;
        long dueBytes = demanded || diskIsFull ? 0 : usages.liveExtents() * DUE_BYTES_PER_EXTENT;
        boolean due = cuts.count() > 0
                || now.diedBytes() - atRound.diedBytes() > dueBytes
                || (now.sequence() != atRound.sequence() && passesSinceRound >= PASSES_PER_ROUND);
        if (due && (demanded || position == NO_ROUND)) {
            position = 0;
            cutsAtRound = cuts.generation();
            atRound = now;
            passesSinceRound = 0;
            creditExtents = Math.max(creditExtents, FIRST_SLICE_EXTENTS);
        }
        urgent |= demanded && position != NO_ROUND;
        demanded = false;
        if (position == NO_ROUND) {
            return 0;
        }
        return urgent || diskIsFull || cuts.count() > MAX_CUT_NOTES
                ? SLICE_EXTENTS
                : Math.min(SLICE_EXTENTS, Math.max(1, (long) creditExtents));
    }

    private void earnCredit(Totals now) {
        double earned = (double) Math.max(0, now.diedBytes() - atSlice.diedBytes()) / DEAD_BYTES_PER_EXTENT
                + (double) (now.appendedBytes() - atSlice.appendedBytes()) / WRITTEN_BYTES_PER_EXTENT
                + (double) (now.cutCount() - atSlice.cutCount()) * EXTENTS_PER_LIST;
        long wholeRound = usages.liveExtents() + (long) usages.byFirst().size() * EXTENTS_PER_LIST;
        creditExtents = Math.min((double) wholeRound, creditExtents + earned);
        atSlice = now;
    }

    /** Returns the table to count next, or null if the round has counted all. */
    @Nullable
    TableUsage next() {
        Map.Entry<Long, TableUsage> next = usages.byFirst().ceilingEntry(position);
        return next == null ? null : next.getValue();
    }

    void counted(TableUsage table, long extents) {
        position = table.first() + 1;
        creditExtents = Math.max(0, creditExtents - (double) extents);
    }

    /** Ends the round, and returns the generation of {@link CutNotes} that all lists now reflect. */
    int endRound() {
        position = NO_ROUND;
        urgent = false;
        return cutsAtRound;
    }
}
