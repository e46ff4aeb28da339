package io.thalweg.metadata.model;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Decides which degraded brokers a holder set can do without. The metadata and the partition leaders share this rule,
 * so that one does not add what the other removes.
 */
public final class DegradedHolders {

    /** A demotion leaves at least this many holders, even if {@code min.insync.replicas} is lower. */
    private static final int MIN_HOLDERS = 2;

    private DegradedHolders() {}

    /**
     * Removes degraded entries, the least fit first, as long as enough others remain.
     *
     * @param electable the entries that could stay
     * @param rank the {@link Degradation#rank} of a broker; 0 for the leader, which always stays
     * @param stopping whether a broker is shutting down, and therefore cannot replace a degraded one
     */
    public static List<Holder> without(
            List<Holder> electable,
            int minInsyncReplicas,
            ToLongFunction<BrokerId> rank,
            Predicate<BrokerId> stopping) {
        Holder worst = null;
        for (Holder entry : electable) {
            if (rank.applyAsLong(entry.broker()) > (worst == null ? 0 : rank.applyAsLong(worst.broker()))) {
                worst = entry;
            }
        }
        if (worst == null) {
            return electable;
        }
        List<Holder> rest = new ArrayList<>(electable);
        rest.remove(worst);
        long staying =
                rest.stream().filter(entry -> !stopping.test(entry.broker())).count();
        return staying < Math.max(MIN_HOLDERS, minInsyncReplicas)
                ? electable
                : without(rest, minInsyncReplicas, rank, stopping);
    }
}
