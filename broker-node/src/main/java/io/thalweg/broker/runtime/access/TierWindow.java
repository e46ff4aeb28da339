package io.thalweg.broker.runtime.access;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Lets one consumer read only a few partitions from the bucket at a time. A consumer of many partitions would
 * otherwise load a block of each, and lose most of them from the cache before it has read them.
 *
 * <p>A partition's turn lasts until the end of a block, and the other partitions wait in order. A partition whose load
 * fails or hangs may keep trying, but gives up its place. Thread-safe.
 *
 * @param <K> identifies a partition
 */
public final class TierWindow<K> {
    public static final int MIN_SIZE = 2;

    /** Half of the broker's concurrent block loads. */
    public static final int MAX_SIZE = 12;

    private final Set<K> waiting = new LinkedHashSet<>();
    private final Set<K> reading = new HashSet<>();
    private final Set<K> stalled = new HashSet<>();
    private final Set<K> suspended = new LinkedHashSet<>();
    private int size = MIN_SIZE;

    /** Whether the partition may be read now. If not, a later {@link #advance} returns it. */
    public synchronized boolean admits(K partition) {
        if (reading.contains(partition) || stalled.contains(partition)) {
            return true;
        }
        boolean free = waiting.isEmpty() && reading.size() < size;
        (free ? reading : waiting).add(partition);
        return free;
    }

    /** Sets how many blocks the consumer can use soon, and returns the partitions whose turn begins. */
    public synchronized List<K> advance(int blocks) {
        size = Math.max(MIN_SIZE, Math.min(MAX_SIZE, blocks));
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<K> admitted = new ArrayList<>();
        for (var next = waiting.iterator(); next.hasNext() && reading.size() < size; next.remove()) {
            K partition = next.next();
            reading.add(partition);
            admitted.add(partition);
        }
        return admitted;
    }

    public synchronized void onRefused(K partition, Refusal refusal) {
        boolean loads = refusal instanceof Refusal.Loading loading && !loading.slow();
        if (!loads && reading.remove(partition)) {
            stalled.add(partition);
        }
    }

    /** Ends the partition's turn or its wait; returns whether it had a place. */
    public synchronized boolean remove(K partition) {
        waiting.remove(partition);
        stalled.remove(partition);
        return reading.remove(partition);
    }

    /**
     * Frees the places of all other partitions. Their turns continue when they are requested again, because Kafka's
     * clients omit a partition while they have records of it.
     */
    public synchronized void restrictTo(Set<K> requested) {
        waiting.retainAll(requested);
        stalled.retainAll(requested);
        suspended.addAll(reading);
        reading.clear();
        suspended.stream().filter(requested::contains).forEach(reading::add);
        suspended.removeAll(reading);
        while (suspended.size() > 4 * MAX_SIZE) {
            suspended.remove(suspended.iterator().next());
        }
    }

    public synchronized boolean isEmpty() {
        return reading.isEmpty() && waiting.isEmpty() && stalled.isEmpty() && suspended.isEmpty();
    }
}
