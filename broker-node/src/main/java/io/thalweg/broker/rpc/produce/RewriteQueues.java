package io.thalweg.broker.rpc.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayDeque;
import java.util.Deque;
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
 * one, so that it overtakes none. The {@link AppendBudget} bounds what waits.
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

    private static final class Waiting {
        private final Deque<Runnable> tasks = new ArrayDeque<>();
        private boolean running;
        private int suspended;
        private long growthBytes;
    }

    private final Executor workers;
    private final Object lock = new Object();

    /** Changed, like its values, only under the lock. */
    private final Map<PartitionId, Waiting> queues = new ConcurrentHashMap<>();

    public RewriteQueues(Executor workers) {
        this.workers = workers;
    }

    /** Returns one worker for every two CPUs, but no more than fit into a quarter of the heap, and at least one. */
    public static int workerCount(int cpus, long heapBytes) {
        return (int) Math.max(1, Math.min(cpus / 2, heapBytes / 4 / WORKER_BYTES));
    }

    /** Runs the task on this thread, unless it is slow or the partition has a queue. */
    void run(PartitionId partition, boolean slow, Runnable task) {
        if (!slow && !queues.containsKey(partition)) {
            task.run();
            return;
        }
        change(partition, queue -> queue.tasks.add(task));
    }

    /** Called by a running task: runs it again when the future completes, and before the partition's later tasks. */
    void suspend(PartitionId partition, Runnable task, CompletableFuture<?> until) {
        change(partition, queue -> {
            queue.tasks.addFirst(task);
            queue.suspended++;
        });
        until.whenComplete((result, problem) -> change(partition, queue -> queue.suspended--));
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
        if (queue.running || queue.suspended > 0 || queue.growthBytes > MAX_GROWTH_BYTES) {
            return null;
        }
        Runnable next = queue.tasks.poll();
        queue.running = next != null;
        if (next == null && queue.growthBytes == 0) {
            queues.remove(partition);
        }
        return next;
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
