package io.thalweg.broker.runtime.share;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.runtime.access.LoadPending;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.security.authorization.NewestPolicy;
import io.thalweg.broker.share.IndexSpace;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareTime;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What all states of a broker share: ports, time, memory and counters. Used only on the share thread. */
final class LeaderContext {
    /** How often a state that waits for the lease checks it. */
    static final long LEASE_CHECK_MILLIS = 100;

    private static final int MIN_READ_BYTES = 16 << 10;
    private static final int MAX_READ_BYTES = 1 << 20;

    final ShareLeaderPorts ports;
    final LeaderLimits limits;
    final SpanCache cache;
    final IndexSpace indexSpace;
    final NewestPolicy policy;
    final ShareCounters counters = new ShareCounters();

    /** The number of loaded states. */
    int states;

    /** The estimated memory of the loaded states. */
    long stateBytes;

    /** The size of the records that are locked for a request and wait for their lock to be stored. */
    long reservedBytes;

    int deadLetterAppends;

    private final Map<GroupId, Long> bytesByGroup = new HashMap<>();
    private final Executor mailbox;
    private final Executor readers;
    private ShareTime now;

    /** @param mailbox runs tasks on the share thread */
    LeaderContext(ShareLeaderPorts ports, LeaderLimits limits, Executor mailbox, Executor readers) {
        this.ports = ports;
        this.limits = limits;
        this.indexSpace = new IndexSpace(ports.index());
        this.cache = new SpanCache(limits.cacheBytes());
        this.policy = new NewestPolicy(ports.image());
        this.mailbox = mailbox;
        this.readers = readers;
        this.now = timeOf(ports);
    }

    private static ShareTime timeOf(ShareLeaderPorts ports) {
        long monotonic = Math.floorDiv(ports.clock().nanos().getAsLong(), 1_000_000L);
        return new ShareTime(monotonic, ports.clock().wallMillis().getAsLong());
    }

    void readClock() {
        now = timeOf(ports);
    }

    ShareTime now() {
        return now;
    }

    /** Whether the leader had no lease at these positions, but expects a renewal. */
    boolean awaitsLease(PartitionPositions positions) {
        return !positions.leased() && ports.partitions().lease() != LeaseState.NONE;
    }

    /** The monotonic time, which may be negative. */
    long millis() {
        return now.monotonicMillis();
    }

    boolean isMemoryFull() {
        return stateBytes >= limits.stateBytes();
    }

    /**
     * Whether a group must stop growing. Beyond the limit, a group may still have an eighth of what is left of three
     * times the limit, so that the groups that filled the memory do not stall the others.
     */
    boolean isMemoryFull(ShareKey key) {
        return isMemoryFull()
                && bytesByGroup.getOrDefault(key.group(), 0L) >= (3 * limits.stateBytes() - stateBytes) / 8;
    }

    boolean isMemoryExhausted(ShareKey key) {
        return stateBytes >= 2 * limits.stateBytes() && isMemoryFull(key);
    }

    /** Records a change of the memory that a state uses. */
    void account(ShareKey key, long bytes) {
        if (bytes != 0) {
            stateBytes += bytes;
            bytesByGroup.merge(key.group(), bytes, Long::sum);
            bytesByGroup.remove(key.group(), 0L);
        }
    }

    /** How much to read ahead, so that the current and the next span of every state fit the cache. */
    int readBytes() {
        return (int) Math.max(MIN_READ_BYTES, Math.min(MAX_READ_BYTES, limits.cacheBytes() / (4L * states + 4)));
    }

    /** Thread-safe. */
    void post(Runnable task) {
        mailbox.execute(task);
    }

    /**
     * Runs a job that may block on a reader thread, and then one of the callbacks on the share thread. A job that
     * throws {@link LoadPending} runs again.
     */
    <T> void read(Supplier<T> job, Consumer<T> done, Consumer<ShareException> failed) {
        readers.execute(() -> {
            try {
                T result = job.get();
                post(() -> done.accept(result));
            } catch (LoadPending pending) {
                pending.onProgress(() -> read(job, done, failed));
            } catch (StorageFault fault) {
                throw fault;
            } catch (RuntimeException e) {
                ShareException failure = asShareException(e, ShareError.CORRUPT_BATCH, "Failed to read the partition");
                post(() -> failed.accept(failure));
            }
        });
    }

    /** Calls another component, and then one of the callbacks on the share thread. */
    <T> void call(Supplier<CompletableFuture<T>> call, Consumer<T> done, Consumer<ShareException> failed) {
        CompletableFuture<T> response;
        try {
            response = call.get();
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        response.whenComplete((result, thrown) -> post(() -> {
            if (thrown == null) {
                done.accept(result);
            } else {
                failed.accept(asShareException(thrown, ShareError.COORDINATOR_UNAVAILABLE, "The request failed"));
            }
        }));
    }

    /** Names a state in messages. */
    String describe(ShareKey key) {
        return "share group " + key.group() + " in partition "
                + ports.image().get().nameOf(key.partition());
    }

    private static ShareException asShareException(Throwable thrown, ShareError otherwise, String prefix) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        return cause instanceof ShareException known
                ? known
                : new ShareException(
                        otherwise, prefix + ": " + (cause.getMessage() == null ? cause : cause.getMessage()));
    }
}
