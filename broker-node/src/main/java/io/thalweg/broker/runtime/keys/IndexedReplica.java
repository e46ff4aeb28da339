package io.thalweg.broker.runtime.keys;

import io.thalweg.broker.compaction.LogLayout;
import io.thalweg.broker.keys.IndexState;
import io.thalweg.broker.keys.KeyIndex;
import io.thalweg.broker.keys.KeyLookup;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.broker.log.KeyStoreFailure;
import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.NotCached;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.broker.runtime.hosting.HostedPartitions;
import io.thalweg.broker.runtime.loop.LoopClock;
import io.thalweg.broker.runtime.partition.HostedPartition;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the key index of one replica, on one thread at a time. Lookups run at once, and index what they wait for.
 * Without them, the index follows the log after a delay, so that a step covers many batches. Thread-safe, never blocks.
 */
final class IndexedReplica {
    private static final Logger LOG = LoggerFactory.getLogger(IndexedReplica.class);
    private static final long UPKEEP_DELAY_MILLIS = 100;
    private static final long FAILURE_DELAY_MILLIS = 10_000;

    /** If the index does not advance in this time, it is stuck, and delays no further batch. */
    private static final long MAX_WRITE_DELAY_MILLIS = 500;

    /** No event tells of a renewed lease, or of a deadline. */
    private static final long POLL_MILLIS = 20;

    /** What the replicas of a broker share. */
    record Parts(HostedPartitions hosted, IndexStore store, KeyThreads threads, LoopClock clock) {}

    private final Parts parts;
    private final PartitionId id;
    private final int uid;
    private final KeyScheme scheme;
    private final Subscription commits;
    private final Runnable wake = this::signal;
    private final Queue<PendingLookup> arrivals = new ConcurrentLinkedQueue<>();

    /** Whether a thread works on this replica, or is about to. */
    private final AtomicBoolean busy = new AtomicBoolean();

    /** Whether a step of upkeep is scheduled or running. */
    private final AtomicBoolean upkeepPlanned = new AtomicBoolean();

    private final AtomicBoolean pollPlanned = new AtomicBoolean();

    /** What delayed batches wait for. */
    private final AtomicReference<@Nullable CompletableFuture<Void>> caughtUp = new AtomicReference<>();

    private volatile boolean signalled;
    private volatile boolean upkeepDue;
    private volatile boolean changed;
    private volatile boolean hasLookups;
    private volatile boolean retired;
    private volatile IndexState state = IndexState.NONE;
    private volatile boolean blocked;
    private volatile long stuckAt = -1;

    // Of the working thread:
    private final Queue<PendingLookup> lookups = new ArrayDeque<>(0);
    private IndexStore.@Nullable Session session;
    private @Nullable KeyIndex index;

    IndexedReplica(Parts parts, PartitionAccess partitions, PartitionId id, int uid, KeyScheme scheme) {
        this.parts = parts;
        this.id = id;
        this.uid = uid;
        this.scheme = scheme;
        this.commits = partitions.onCommitted(id, this::onChange);
    }

    PartitionId id() {
        return id;
    }

    KeyScheme scheme() {
        return scheme;
    }

    /** How many committed offsets are not indexed. */
    long lag() {
        HostedPartition partition = parts.hosted().get(id);
        LogLayout layout = partition == null ? null : partition.reader().layout();
        return layout == null ? 0 : Math.max(0, layout.highWatermark() - Math.max(state.end(), layout.logStart()));
    }

    IndexState state() {
        return state;
    }

    /** Whether the replica could serve lookups if it led. */
    boolean isReady() {
        return parts.store().problem() == null && state.isReady(lag());
    }

    /** Returns what a producer's batch should wait for; null if the index keeps up, or if waiting would not help. */
    @Nullable
    CompletableFuture<Void> delayOfWrites() {
        IndexState now = state;
        if (blocked || now.end() == stuckAt || parts.store().session() == null || !now.needsSlowerWrites(lag())) {
            return null;
        }
        var fresh = new CompletableFuture<Void>();
        CompletableFuture<Void> shared = caughtUp.compareAndExchange(null, fresh);
        if (shared != null) {
            return shared;
        }
        parts.threads().later(MAX_WRITE_DELAY_MILLIS, () -> {
            if (!fresh.isDone()) {
                stuckAt = now.end();
                admitWrites(fresh);
            }
        });
        return fresh;
    }

    private void publish(IndexState next) {
        state = next;
        CompletableFuture<Void> waiting = caughtUp.get();
        if (waiting != null && !next.needsSlowerWrites(lag())) {
            admitWrites(waiting);
        }
    }

    private void admitWrites(CompletableFuture<Void> waiting) {
        caughtUp.compareAndSet(waiting, null);
        waiting.complete(null);
    }

    /** Whether a build waits for disk space or bandwidth. */
    boolean isBlocked() {
        return blocked;
    }

    /** Returns whether a lookup is done on the caller's thread, which reads only memory and waits for no other. */
    boolean recall(KeyLookup lookup) {
        if (!busy.compareAndSet(false, true)) {
            return false;
        }
        try {
            HostedPartition partition = parts.hosted().get(id);
            return index != null
                    && Objects.equals(session, parts.store().session())
                    && partition != null
                    && !retired
                    && !parts.hosted().isDemoted(id)
                    && lookup.recall(index, partition::keyed);
        } finally {
            release();
        }
    }

    void submit(PendingLookup lookup) {
        hasLookups = true;
        arrivals.add(lookup);
        signal();
    }

    /** The log, the store or the time may have changed. */
    void onChange() {
        if (hasLookups) {
            signal();
        }
        planUpkeep();
    }

    /** Ends the lookups, and deletes the index. */
    void retire() {
        retired = true;
        commits.close();
        onChange();
    }

    /** Stops following the log, and keeps the index. */
    void close() {
        commits.close();
    }

    private void planUpkeep() {
        changed = true;
        if (!upkeepPlanned.get() && upkeepPlanned.compareAndSet(false, true)) {
            parts.threads().later(UPKEEP_DELAY_MILLIS, this::queueUpkeep);
        }
    }

    private void queueUpkeep() {
        KeyThreads.run(parts.threads().indexers(), () -> {
            upkeepDue = true;
            if (busy.compareAndSet(false, true)) {
                work();
            }
        });
    }

    private void signal() {
        signalled = true;
        if (busy.compareAndSet(false, true)) {
            KeyThreads.run(parts.threads().lookups(), this::work);
        }
    }

    private void work() {
        signalled = false;
        serve();
        if (upkeepDue) {
            upkeepDue = false;
            keepUp();
        }
        release();
    }

    private void release() {
        busy.set(false);
        if (signalled || upkeepDue) {
            signal();
        }
    }

    private void serve() {
        for (PendingLookup next = arrivals.poll(); next != null; next = arrivals.poll()) {
            lookups.add(next);
        }
        hasLookups = !lookups.isEmpty();
        if (!hasLookups) {
            return;
        }
        HostedPartition partition = parts.hosted().get(id);
        if (partition == null || retired || parts.hosted().isDemoted(id)) {
            lookups.forEach(lookup -> lookup.outcome().complete(KeyLookup.Status.NOT_LEADER));
        } else {
            try {
                serve(partition);
            } catch (NotCached miss) {
                miss.awaitedBy(wake);
                miss.whenLoaded(wake);
            } catch (RuntimeException e) {
                onFailure(partition, e);
            }
        }
        lookups.removeIf(lookup -> lookup.outcome().isDone());
        hasLookups = !lookups.isEmpty();
        if (hasLookups && pollPlanned.compareAndSet(false, true)) {
            parts.threads().later(POLL_MILLIS, () -> {
                pollPlanned.set(false);
                signal();
            });
        }
    }

    private void serve(HostedPartition partition) {
        KeyIndex current = index();
        if (advanceLookups(current, partition) && current != null) {
            KeyIndex.Progress progress = current.catchUp(partition.keyed(), wallMillis());
            publish(current.state());
            if (advanceLookups(current, partition) && progress == KeyIndex.Progress.ADVANCED) {
                signalled = true;
            }
        }
        if (current != null && current.hasSlowLookups()) {
            planUpkeep();
        }
    }

    /** Returns whether a lookup waits for the index. */
    private boolean advanceLookups(@Nullable KeyIndex current, HostedPartition partition) {
        boolean awaitsIndex = false;
        long now = parts.clock().nanos().getAsLong();
        for (int left = lookups.size(); left > 0; left--) {
            PendingLookup lookup = lookups.element();
            KeyLookup.Status status = lookup.advance(current, partition::keyed, now, wake);
            // A finished lookup holds its records, so it must be dropped before the next one copies any.
            lookups.remove();
            if (!lookup.outcome().isDone()) {
                lookups.add(lookup);
                awaitsIndex |= status == KeyLookup.Status.AWAITS_INDEX;
                if (status == KeyLookup.Status.UNFINISHED && !lookup.isLoading()) {
                    signalled = true;
                }
            }
        }
        return awaitsIndex;
    }

    private void keepUp() {
        changed = false;
        HostedPartition partition = parts.hosted().get(id);
        try {
            switch (step(partition)) {
                case ADVANCED -> queueUpkeep();
                case BLOCKED -> parts.threads().later(UPKEEP_DELAY_MILLIS, this::queueUpkeep);
                case CURRENT -> {
                    upkeepPlanned.set(false);
                    if (changed) {
                        planUpkeep();
                    }
                }
            }
        } catch (NotCached miss) {
            miss.awaitedBy(parts);
            miss.whenLoaded(this::queueUpkeep);
        } catch (RuntimeException e) {
            onFailure(partition, e);
            long delay = e instanceof KeyStoreFailure ? UPKEEP_DELAY_MILLIS : FAILURE_DELAY_MILLIS;
            parts.threads().later(delay, this::queueUpkeep);
        }
    }

    private KeyIndex.Progress step(@Nullable HostedPartition partition) {
        KeyIndex current = retired ? index : index();
        if (current != null && retired) {
            index = null;
            current.drop();
        } else if (current != null && partition != null) {
            KeyIndex.Progress serving = current.catchUp(partition.keyed(), wallMillis());
            publish(current.state());
            KeyIndex.Progress next = current.renew(partition.keyed(), wallMillis());
            publish(current.state());
            blocked = serving == KeyIndex.Progress.BLOCKED || next == KeyIndex.Progress.BLOCKED;
            return serving == KeyIndex.Progress.CURRENT || next == KeyIndex.Progress.ADVANCED ? next : serving;
        }
        return KeyIndex.Progress.CURRENT;
    }

    /** The index in the current session of the store; null without one. */
    private @Nullable KeyIndex index() {
        IndexStore.Session open = parts.store().session();
        if (!Objects.equals(open, session)) {
            session = open;
            publish(IndexState.NONE);
            // A claim may fail, and the previous session's index must not stay.
            index = null;
            index = open == null ? null : open.claim(uid, scheme);
        }
        return index;
    }

    /** Lookups outlast a failure of the store, and fail with any other. */
    private void onFailure(@Nullable HostedPartition partition, RuntimeException cause) {
        if (cause instanceof StorageFault fault) {
            throw fault;
        }
        if (cause instanceof KeyStoreFailure failure && session != null) {
            session.fail(failure);
            return;
        }
        if (cause instanceof LogDamage damage && partition != null) {
            partition.loop().post(turn -> partition.onDamage(turn, damage));
        } else {
            LOG.error("The key index of partition {} has failed, and will be retried.", id, cause);
        }
        lookups.forEach(lookup -> lookup.outcome().completeExceptionally(cause));
    }

    private long wallMillis() {
        return parts.clock().wallMillis().getAsLong();
    }
}
