package io.thalweg.broker.runtime.coordinator;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Decisions on their way to commitment, in order. What follows from one is done when it and all before it are
 * committed, so nobody acts on a decision that a failover could undo. Used by one thread.
 */
final class PendingDecisions {
    /** What follows from a decision. */
    static final class Entry {
        private final Runnable onCommitted;
        private final List<Runnable> cleanups = new ArrayList<>();
        private boolean committed;

        private Entry(Runnable committed) {
            this.onCommitted = committed;
        }
    }

    private final Deque<Entry> entries = new ArrayDeque<>();

    int size() {
        return entries.size();
    }

    Entry add(Runnable committed) {
        Entry entry = new Entry(committed);
        entries.add(entry);
        return entry;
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
    }
}
