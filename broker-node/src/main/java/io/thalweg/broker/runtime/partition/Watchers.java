package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.log.NotCached;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.metadata.model.PartitionId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who wants to be woken when a partition has more to read, hosted here or not. Thread-safe. A partition wakes them
 * before it acknowledges a committed batch, and otherwise at the end of a turn.
 */
public final class Watchers {
    private static final Logger LOG = LoggerFactory.getLogger(Watchers.class);

    /** Bound per partition. */
    public static final int MAX_PER_PARTITION = 10_000;

    private final Map<PartitionId, CopyOnWriteArraySet<Watcher>> watchers = new ConcurrentHashMap<>();
    /** One for each running load, however often it is asked for. */
    private final Map<NotCached, Refusal> loads = new ConcurrentHashMap<>();

    private static final class Watcher {
        private final Runnable wakeUp;

        Watcher(Runnable wakeUp) {
            this.wakeUp = wakeUp;
        }
    }

    /** @throws RejectedExecutionException if too many watch the partition already */
    public Subscription add(PartitionId partition, Runnable wakeUp) {
        Watcher watcher = new Watcher(wakeUp);
        watchers.compute(partition, (id, present) -> {
            CopyOnWriteArraySet<Watcher> set = present == null ? new CopyOnWriteArraySet<>() : present;
            if (set.size() >= MAX_PER_PARTITION) {
                throw new RejectedExecutionException("too many subscriptions of partition " + id);
            }
            set.add(watcher);
            return set;
        });
        return () -> watchers.computeIfPresent(partition, (id, set) -> {
            set.remove(watcher);
            return set.isEmpty() ? null : set;
        });
    }

    void wake(PartitionId partition) {
        CopyOnWriteArraySet<Watcher> set = watchers.get(partition);
        if (set != null) {
            set.forEach(Watchers::wake);
        }
    }

    /**
     * Whoever cannot be woken, as its threads have ended or its stream is broken, concerns neither the others nor the
     * loop.
     */
    private static void wake(Watcher watcher) {
        try {
            watcher.wakeUp.run();
        } catch (RuntimeException e) {
            LOG.warn("Failed to wake a reader that is waiting for records.", e);
        }
    }

    /** Wakes the partition's watchers when a load has ended, and returns the refusal for its readers. */
    Refusal wakeAfter(NotCached miss, PartitionId partition) {
        CompletableFuture<Void> loaded = new CompletableFuture<>();
        Refusal loading = new Refusal.Loading(loaded, false, miss::awaitedBy);
        Refusal known = loads.putIfAbsent(miss, loading);
        if (known != null) {
            return known;
        }
        miss.whenLoaded(() -> {
            loads.remove(miss);
            loaded.complete(null);
            wake(partition);
        });
        return loading;
    }
}
