package io.thalweg.broker.rpc.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One queue for each partition whose batches are being rewritten on worker threads. A partition's tasks run one at a
 * time and in order, and partitions take turns. A batch that needs no rewriting also waits in the queue if there is
 * one, so that it overtakes none. A suspended task holds up only the later tasks of its own writer. The
 * {@link AppendBudget} bounds what waits.
 *
 * <p>Producers are slowed down by the size that they sent. A queue therefore pauses while its uncommitted batches have
 * grown by too much, or the leader would have to refuse them. Thread-safe.
 */
public final class RewriteQueues {
    private static final Logger LOG = LoggerFactory.getLogger(RewriteQueues.class);

    /** A quarter of what a leader accepts. */
    static final long MAX_GROWTH_BYTES = 4 << 20;

    /** A worker may hold a decompressed record of 16 MiB, its new encoding, and the result. */
    private static final long WORKER_BYTES = 48 << 20;

    private record Task(Object writer, Runnable work) {}

    private static final class Waiting {
        private final Deque<Task> tasks = new ArrayDeque<>();
        /** By writer: its suspended task, and its later tasks whose turn has come. */
        private final Map<Object, Deque<Task>> suspended = new HashMap<>();

        private boolean running;
        private long growthBytes;
    }

    private final Executor workers;
    private final Object lock = new Object();

    /** Changed, like its values, only under the lock. */
    private final Map<PartitionId, Waiting> queues = new ConcurrentHashMap<>();

    private volatile IndexGate indexGate = (_, _, _) -> null;

    private volatile @Nullable KeyOrderGate orderGate;

    public RewriteQueues(Executor workers) {
        this.workers = workers;
    }

    /** The threads, for a conversion that needs as much memory as a rewrite. The caller bounds and orders its tasks. */
    public Executor workers() {
        return workers;
    }

    /** To be called before the first batch arrives. */
    public void gateWith(IndexGate gate) {
        indexGate = gate;
    }

    /** To be called before the first batch arrives. */
    public void keepOrderWith(KeyOrderGate gate) {
        orderGate = gate;
    }

    @Nullable
    KeyOrderGate orderGate() {
        return orderGate;
    }

    IndexGate indexGate() {
        return indexGate;
    }

    /** Returns one worker for every two CPUs, but no more than fit into a quarter of the heap, and at least one. */
    public static int workerCount(int cpus, long heapBytes) {
        return (int) Math.max(1, Math.min(cpus / 2, heapBytes / 4 / WORKER_BYTES));
    }

    /**
     * Runs the task on this thread, unless it is slow or must wait for other tasks.
     *
     * @param writer identifies the stream or connection; calls for one writer and partition must not overlap
     */
    void run(PartitionId partition, Object writer, boolean slow, Runnable task) {
        if (!slow && (!queues.containsKey(partition) || isIdleFor(partition, writer))) {
            task.run();
            return;
        }
        change(partition, queue -> queue.tasks.add(new Task(writer, task)));
    }

    private boolean isIdleFor(PartitionId partition, Object writer) {
        synchronized (lock) {
            Waiting queue = queues.get(partition);
            return queue == null || (!queue.running && queue.growthBytes == 0 && !queue.suspended.containsKey(writer));
        }
    }

    /** Called by a running task: whether the writer has a later task for the partition. */
    boolean isFollowed(PartitionId partition, Object writer) {
        synchronized (lock) {
            Waiting queue = queues.get(partition);
            return queue != null
                    && queue.tasks.stream().anyMatch(task -> task.writer().equals(writer));
        }
    }

    /** Called by a running task: runs it again when the future completes, and before the writer's later tasks. */
    void suspend(PartitionId partition, Object writer, Runnable task, CompletableFuture<?> until) {
        Deque<Task> held = new ArrayDeque<>();
        held.add(new Task(writer, task));
        change(partition, queue -> queue.suspended.put(writer, held));
        until.whenComplete((result, problem) -> change(partition, queue -> {
            queue.suspended.remove(writer, held);
            held.descendingIterator().forEachRemaining(queue.tasks::addFirst);
        }));
    }

    /** Counts bytes by which a batch has grown; negative when that batch has its outcome. */
    void grow(PartitionId partition, long bytes) {
        change(partition, queue -> queue.growthBytes += bytes);
    }

    private void change(PartitionId partition, Consumer<Waiting> change) {
        Runnable next;
        synchronized (lock) {
            Waiting queue = queues.computeIfAbsent(partition, any -> new Waiting());
            change.accept(queue);
            next = next(partition, queue);
        }
        if (next != null) {
            start(partition, next);
        }
    }

    @GuardedBy("lock")
    private @Nullable Runnable next(PartitionId partition, Waiting queue) {
        if (queue.running || queue.growthBytes > MAX_GROWTH_BYTES) {
            return null;
        }
        for (Task next = queue.tasks.poll(); next != null; next = queue.tasks.poll()) {
            Deque<Task> held = queue.suspended.get(next.writer());
            if (held == null) {
                queue.running = true;
                return next.work();
            }
            held.add(next);
        }
        if (queue.suspended.isEmpty() && queue.growthBytes == 0) {
            queues.remove(partition);
        }
        return null;
    }

    private void start(PartitionId partition, Runnable task) {
        try {
            workers.execute(() -> {
                try {
                    task.run();
                } finally {
                    change(partition, queue -> queue.running = false);
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("Dropped the waiting batches of {}, because the broker is stopping.", partition, e);
        }
    }
}
