package io.thalweg.broker.tier;

import io.thalweg.metadata.model.TierSegment;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A listing also shows abandoned uploads, replaced segments and the uploads of a cloned cluster. This class chooses
 * nonces so that the key of a referenced segment tells its predecessors from those. Thread-safe.
 *
 * <p>The high half of a nonce is the segment's id. A <em>run</em> is a sequence of segments whose ids count up from a
 * random number. Only the process that wrote the end of a run continues it, and only once, so a run never forks. The
 * low half is the id of the segment before the run.
 */
public final class SegmentLineage {
    /** An unrelated id lies this close to a given one with a probability of one in a million. */
    private static final int MAX_DISTANCE = 4_096;

    private static final int MAX_OPEN_RUNS = 65_536;
    private static final long NEXT_ID = 1L << Integer.SIZE;

    private final LongSupplier random;

    /** The last nonces of the runs that may continue, oldest first. */
    private final Set<Long> ends = new LinkedHashSet<>();

    public SegmentLineage(LongSupplier random) {
        this.random = random;
    }

    /** The nonces of one upload, given the segment that it follows. */
    public LongSupplier after(@Nullable TierSegment predecessor) {
        var last = new AtomicLong(predecessor == null ? 0 : predecessor.nonce());
        return () -> {
            last.set(next(last.get(), random.getAsLong()));
            return last.get();
        };
    }

    private synchronized long next(long previous, long fresh) {
        long nonce = ends.remove(previous) ? previous + NEXT_ID : (fresh << Integer.SIZE) | (previous >>> Integer.SIZE);
        ends.add(nonce);
        if (ends.size() > MAX_OPEN_RUNS) {
            ends.remove(ends.iterator().next());
        }
        return nonce;
    }

    /** Whether the first nonce equals the second, or precedes it in its run or the run before that. */
    static boolean leadsTo(long nonce, long later) {
        int id = (int) (nonce >>> Integer.SIZE);
        boolean sameRun = (int) nonce == (int) later && precedes(id, (int) (later >>> Integer.SIZE));
        return sameRun || precedes(id, (int) later);
    }

    private static boolean precedes(int id, int laterId) {
        return Integer.compareUnsigned(laterId - id, MAX_DISTANCE) < 0;
    }
}
