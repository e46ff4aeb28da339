package io.thalweg.broker.runtime.group;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Decisions on their way to commitment, in order. What follows from one is done when it and all before it are
 * committed, so nobody acts on a decision that a failover could undo. Used by one thread.
 */
final class PendingDecisions {
    /** What follows from a decision. */
    static final class Entry {
        private final Runnable onCommitted;
        private final Consumer<GroupRefusal> onFailed;
        private final List<Runnable> cleanups = new ArrayList<>();
        private boolean committed;

        private Entry(Runnable committed, Consumer<GroupRefusal> failed) {
            this.onCommitted = committed;
            this.onFailed = failed;
        }
    }

    private final Deque<Entry> entries = new ArrayDeque<>();

    int size() {
        return entries.size();
    }

    Entry add(Runnable committed, Consumer<GroupRefusal> failed) {
        Entry entry = new Entry(committed, failed);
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

    /** Whether the entry still waits here: it was neither done nor failed. */
    boolean waits(Entry entry) {
        return entries.contains(entry);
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

    void failAll(GroupRefusal refusal) {
        List<Entry> failing = new ArrayList<>(entries);
        entries.clear();
        failing.forEach(entry -> entry.cleanups.forEach(Runnable::run));
        failing.forEach(entry -> entry.onFailed.accept(refusal));
    }
}
