package io.thalweg.broker.replication;

import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Holder;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Computes the commit point of the log: the largest offset n such that (a) this leader's log end is at least n; (b)
 * every entry of the committed holder set and of an unresolved proposal has acknowledged a log end of at least n at the
 * entry's broker epoch, using the newer epoch if both sets contain the broker; (c) the committed set has at least
 * minIsr entries; and (d) n is at least the end of the {@link EpochBeginning}. The durability mode determines
 * whether the written or the synced log end counts.
 */
final class CommitRule {
    /** The end of a member that has acknowledged nothing at the epoch in question. */
    static final long NOTHING = -1;

    private CommitRule() {}

    /**
     * The committed end, or {@link #NOTHING}.
     *
     * @param endOf the acknowledged end of an entry's broker at the entry's epoch, this leader's own end included;
     *     {@link #NOTHING} if there is none
     * @param minEnd the end of the leader's {@link EpochBeginning}
     */
    static long committedEnd(
            List<Holder> committed, List<Holder> unresolved, int minIsr, long minEnd, ToLongFunction<Holder> endOf) {
        if (committed.size() < minIsr) {
            return NOTHING;
        }
        long end = committed.isEmpty() ? NOTHING : Long.MAX_VALUE;
        for (Holder entry : committed) {
            Holder other = entryOf(unresolved, entry.broker());
            Holder newer = other != null && other.epoch().compareTo(entry.epoch()) > 0 ? other : entry;
            end = Math.min(end, endOf.applyAsLong(newer));
        }
        for (Holder entry : unresolved) {
            if (entryOf(committed, entry.broker()) == null) {
                end = Math.min(end, endOf.applyAsLong(entry));
            }
        }
        return end < minEnd ? NOTHING : end;
    }

    private static @Nullable Holder entryOf(List<Holder> set, BrokerId broker) {
        for (Holder entry : set) {
            if (entry.broker().equals(broker)) {
                return entry;
            }
        }
        return null;
    }
}
