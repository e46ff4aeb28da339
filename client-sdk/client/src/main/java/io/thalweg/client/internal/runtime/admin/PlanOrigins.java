package io.thalweg.client.internal.runtime.admin;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.group.OffsetPlan;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the time of a queue's reset plan, which the released record {@link OffsetPlan} cannot hold.
 *
 * <p>Equal plans can mean different resets: offset 0 may stand for a time or for the earliest record, and to confuse
 * them would skip jobs. The time is therefore attached to the identity of the plan's partitions and group name, which
 * copied, filtered and merged plans share. The table is static because any client may apply a plan. Its keys are weak.
 * Thread-safe.
 */
final class PlanOrigins {
    private static final Map<Identity, Origin> ORIGINS = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    private PlanOrigins() {}

    private record Origin(@Nullable Instant time, Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> ends) {}

    /**
     * Returns an equal plan that {@link #endsByTime} recognizes.
     *
     * @param time null if the plan consists of its offsets alone
     * @param ends the current ends of the partitions; later records are never skipped
     */
    static OffsetPlan remember(OffsetPlan plan, @Nullable Instant time, Map<TopicPartition, Long> ends) {
        for (Reference<?> gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
            ORIGINS.remove(gone);
        }
        var origin = new Origin(time, plan.to(), ends);
        // The keys are new objects, which neither another plan nor the origin references.
        String group = new String(plan.group());
        ORIGINS.put(new Identity(group), origin);
        Map<TopicPartition, Long> to = new HashMap<>();
        plan.to().forEach((partition, offset) -> {
            var key = new TopicPartition(partition.topic(), partition.partition());
            ORIGINS.put(new Identity(key), origin);
            to.put(key, offset);
        });
        return new OffsetPlan(group, plan.from(), to);
    }

    /** Returns the ends of the partitions whose offsets were planned for a time, and have not been edited. */
    static Map<Instant, Map<TopicPartition, Long>> endsByTime(OffsetPlan plan) {
        Map<Instant, Map<TopicPartition, Long>> ends = new HashMap<>();
        Origin ofGroup = ORIGINS.get(new Identity(plan.group()));
        plan.to().forEach((partition, offset) -> {
            Origin origin = ORIGINS.getOrDefault(new Identity(partition), ofGroup);
            if (origin != null
                    && origin.time() != null
                    && offset.equals(origin.offsets().get(partition))) {
                ends.computeIfAbsent(origin.time(), time -> new HashMap<>())
                        .put(partition, origin.ends().getOrDefault(partition, 0L));
            }
        });
        return ends;
    }

    private static final class Identity extends WeakReference<Object> {
        private final int hash;

        Identity(Object referent) {
            super(referent, COLLECTED);
            hash = System.identityHashCode(referent);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object referent = get();
            return this == other || (referent != null && other instanceof Identity that && that.refersTo(referent));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
