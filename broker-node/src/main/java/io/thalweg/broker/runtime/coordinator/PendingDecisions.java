package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.replication.view.LeaseState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/**
 * Decisions on their way to commitment, in order. What follows from one is done when it and all before it are
 * committed, so nobody acts on a decision that a failover could undo. Used by one thread.
 *
 * <p>A decision without rows can be <em>held</em> until something proves that this broker was the coordinator when it
 * decided: a renewed lease, or the commit of later rows. A held decision therefore never delays one with rows.
 */
final class PendingDecisions {
    /** Below Kafka's minimum session timeout, because a member sends no heartbeat while it waits for a response. */
    private static final long MAX_HOLD_MILLIS = 5_000;

    /** What follows from a decision. */
    static final class Entry {
        private final long sequence;
        private Runnable onCommitted;
        private final List<Runnable> cleanups = new ArrayList<>();
        private boolean committed;

        private Entry(long sequence, Runnable committed) {
            this.sequence = sequence;
            this.onCommitted = committed;
        }
    }

    private record Held(Entry entry, Runnable onExpired, long deadlineMillis) {}

    private final Deque<Entry> entries = new ArrayDeque<>();
    private final Deque<Held> held = new ArrayDeque<>();
    private long nextSequence;

    int size() {
        return entries.size();
    }

    Entry add(Runnable committed) {
        Entry entry = new Entry(nextSequence++, committed);
        entries.add(entry);
        return entry;
    }

    /** Adds a decision without rows that was made without the lease. At most one of the two tasks runs. */
    void hold(Runnable onConfirmed, Runnable onExpired, long nowMillis) {
        held.add(new Held(add(onConfirmed), onExpired, nowMillis + MAX_HOLD_MILLIS));
    }

    /** Makes all later entries wait until the returned task has run. */
    Runnable defer() {
        Entry barrier = add(() -> {});
        return () -> committed(barrier);
    }

    boolean hasHeld() {
        return !held.isEmpty();
    }

    /** Confirms the held decisions if the lease is back, and expires those that may wait no longer. */
    void reviewHeld(Supplier<LeaseState> lease, long nowMillis) {
        while (hasHeld()) {
            LeaseState state = lease.get();
            if (state == LeaseState.GRACE && nowMillis < held.element().deadlineMillis()) {
                return;
            }
            Held oldest = held.remove();
            if (state != LeaseState.HELD) {
                oldest.entry().onCommitted = () -> {};
                oldest.onExpired().run();
            }
            committed(oldest.entry());
        }
    }

    /** The entry has rows, and their commit also confirms the held decisions before it. */
    void rowsCommitted(Entry entry) {
        while (hasHeld() && held.element().entry().sequence < entry.sequence) {
            held.remove().entry().committed = true;
        }
        committed(entry);
    }

    /** The entry's own rows, if it has any, are committed. */
    void committed(Entry entry) {
        entry.committed = true;
        Entry first = entries.peek();
        while (first != null && first.committed) {
            entries.remove();
            first.cleanups.forEach(Runnable::run);
            first.onCommitted.run();
            first = entries.peek();
        }
    }

    /** Whether all decisions before this one are committed. */
    boolean isOldest(Entry entry) {
        return entry.equals(entries.peek());
    }

    /** Runs a task when all present decisions are committed or have failed. */
    void afterAll(Runnable cleanup) {
        if (entries.isEmpty()) {
            cleanup.run();
        } else {
            entries.getLast().cleanups.add(cleanup);
        }
    }

    /** Forgets the decisions without running their effects. */
    void dropAll() {
        entries.forEach(entry -> entry.cleanups.forEach(Runnable::run));
        entries.clear();
        held.clear();
    }
}
