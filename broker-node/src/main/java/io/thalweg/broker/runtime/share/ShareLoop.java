package io.thalweg.broker.runtime.share;

import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work of the share thread, which owns the states of all share groups on a broker. A turn runs the tasks in the
 * mailbox, steps each slot that they or a timer have touched, and then starts the writes that the steps need.
 *
 * <p>{@link #post} and {@link #snapshot} are thread-safe. The mailbox holds admitted requests, whose number {@link
 * ShareLeaders} limits, and a few completions for each slot.
 */
final class ShareLoop {
    static final long SNAPSHOT_MILLIS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(ShareLoop.class);
    private static final int MAX_TASKS_PER_TURN = 1_024;
    private static final long LOG_INTERVAL_MILLIS = 60_000;

    /** While memory is full, a state is unloaded after this long without a request. */
    private static final long IDLE_MILLIS_WHEN_FULL = 1_000;

    private final Queue<Runnable> mailbox = new ConcurrentLinkedQueue<>();
    private final Runnable signal;
    private final LeaderContext context;
    private final GroupCommit commit;

    private final Map<ShareKey, Entry> entries = new LinkedHashMap<>();
    private final ArrayDeque<Entry> touched = new ArrayDeque<>();
    private final NavigableSet<Entry> timers = new TreeSet<>(
            Comparator.<Entry>comparingLong(entry -> entry.timerMillis).thenComparingLong(entry -> entry.number));

    private volatile ShareSnapshot snapshot = ShareSnapshot.EMPTY;
    private long snapshotAtMillis = Long.MAX_VALUE;
    private long evictAtMillis = Long.MIN_VALUE;
    private long logAtMillis = Long.MIN_VALUE;
    private long nextNumber;

    private static final class Entry {
        final ShareKey key;
        final ShareSlot slot;
        final long number;
        long timerMillis = Long.MAX_VALUE;
        boolean touched;

        Entry(ShareKey key, ShareSlot slot, long number) {
            this.key = key;
            this.slot = slot;
            this.number = number;
        }
    }

    /** @param signal makes the thread take a turn */
    ShareLoop(ShareLeaderPorts ports, LeaderLimits limits, Executor readers, Runnable signal) {
        this.signal = signal;
        this.context = new LeaderContext(ports, limits, this::post, readers);
        this.commit = new GroupCommit(context);
    }

    void post(Runnable task) {
        mailbox.add(task);
        signal.run();
    }

    boolean hasMail() {
        return !mailbox.isEmpty();
    }

    ShareSnapshot snapshot() {
        return snapshot;
    }

    /** Returns the milliseconds until the next turn is due without a signal; {@code Long.MAX_VALUE} for never. */
    long turn() {
        context.readClock();
        try {
            runTasks();
            while (!timers.isEmpty() && timers.first().timerMillis <= context.millis()) {
                Entry due = timers.first();
                cancelTimer(due);
                touch(due);
            }
            while (!touched.isEmpty()) {
                step(touched.remove());
            }
            commit.flush();
            context.cache.evict();
            if (context.millis() >= snapshotAtMillis) {
                publish();
            }
        } catch (RuntimeException e) {
            ShareException failure = unexpected("all share groups", e);
            List.copyOf(entries.values()).forEach(entry -> close(entry, failure));
        }
        long next = Math.min(snapshotAtMillis, timers.isEmpty() ? Long.MAX_VALUE : timers.first().timerMillis);
        return next == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(next, context.millis()) - context.millis();
    }

    private void runTasks() {
        for (int i = 0; i < MAX_TASKS_PER_TURN; i++) {
            Runnable task = mailbox.poll();
            if (task == null) {
                return;
            }
            task.run();
        }
    }

    void add(ShareRequest<?> request) {
        if (request instanceof ShareRequest.ReleaseMember release && !entries.containsKey(request.key)) {
            // A member's locks exist only in the memory of the leader that granted them.
            release.complete(false);
            return;
        }
        Entry entry = entryOf(request.key);
        if (entry == null) {
            request.fail(Refusals.noMemory());
        } else {
            entry.slot.add(request);
            touch(entry);
        }
    }

    void add(ShareKey key, Waiters.Waiter waiter) {
        Entry entry = entryOf(key);
        if (entry == null) {
            waiter.wake();
        } else {
            entry.slot.add(waiter);
            touch(entry);
        }
    }

    void remove(ShareKey key, Waiters.Waiter waiter) {
        Entry entry = entries.get(key);
        if (entry != null) {
            entry.slot.remove(waiter);
        }
    }

    private @Nullable Entry entryOf(ShareKey key) {
        Entry entry = entries.get(key);
        if (entry != null) {
            return entry;
        }
        if (isAtLimit(key)) {
            evictIdle(0);
        }
        if (isAtLimit(key)) {
            return null;
        }
        entry = new Entry(key, new ShareSlot(context, commit, key, this::touch), nextNumber++);
        entries.put(key, entry);
        context.states = entries.size();
        return entry;
    }

    private boolean isAtLimit(ShareKey key) {
        return entries.size() >= context.limits.maxStates() || context.isMemoryExhausted(key);
    }

    /** Visits all slots, so it runs at most a hundred times a second. */
    private void evictIdle(long idleMillis) {
        if (context.millis() >= evictAtMillis) {
            evictAtMillis = context.millis() + 10;
            entries.values().stream()
                    .filter(entry -> entry.slot.isIdleFor(idleMillis))
                    .toList()
                    .forEach(entry -> close(entry, Refusals.notLeader()));
        }
    }

    private void touch(ShareKey key) {
        Entry entry = entries.get(key);
        if (entry != null) {
            touch(entry);
        }
    }

    private void touch(Entry entry) {
        if (!entry.touched) {
            entry.touched = true;
            touched.add(entry);
        }
    }

    private void step(Entry entry) {
        if (!entry.touched) {
            return;
        }
        entry.touched = false;
        // A lock must not start before its request was sent, however long the thread has been paused in this turn.
        context.readClock();
        snapshotSoon();
        try {
            long deadline = entry.slot.step();
            if (entry.slot.isIdleFor(ShareSlot.IDLE_MILLIS)) {
                close(entry, Refusals.notLeader());
            } else if (deadline < entry.timerMillis) {
                // A timer is only ever moved to an earlier time, so most steps leave the tree alone.
                cancelTimer(entry);
                entry.timerMillis = Math.max(deadline, context.millis() + 1);
                timers.add(entry);
            }
        } catch (ShareException e) {
            close(entry, e);
        } catch (RuntimeException e) {
            close(entry, unexpected(context.describe(entry.key), e));
        }
    }

    /** Everything that was acknowledged is at the coordinator, so discarding a state is as safe as a failover. */
    private ShareException unexpected(String what, RuntimeException cause) {
        if (context.millis() >= logAtMillis) {
            logAtMillis = context.millis() + LOG_INTERVAL_MILLIS;
            LOG.error("Discarding the loaded state of {} after an unexpected failure.", what, cause);
        }
        return new ShareException(
                ShareError.COORDINATOR_UNAVAILABLE,
                "The leader has discarded the group's loaded state after an internal error (" + cause
                        + "). Retry the request.");
    }

    private void cancelTimer(Entry entry) {
        timers.remove(entry);
        entry.timerMillis = Long.MAX_VALUE;
    }

    private void close(Entry entry, ShareException cause) {
        entries.remove(entry.key);
        context.states = entries.size();
        entry.touched = false;
        cancelTimer(entry);
        snapshotSoon();
        entry.slot.close(cause);
    }

    private void snapshotSoon() {
        snapshotAtMillis = Math.min(snapshotAtMillis, context.millis() + SNAPSHOT_MILLIS);
    }

    private void publish() {
        if (context.isMemoryFull()) {
            evictIdle(IDLE_MILLIS_WHEN_FULL);
        }
        snapshotAtMillis = Long.MAX_VALUE;
        List<ShareSnapshot.State> states = new ArrayList<>(entries.size());
        for (Entry entry : entries.values()) {
            ShareSnapshot.State state = entry.slot.report();
            if (state != null) {
                states.add(state);
            }
        }
        snapshot = new ShareSnapshot(
                context.counters.totals(), context.cache.bytes(), context.stateBytes, List.copyOf(states));
    }

    /** Fails all requests, including those in the mailbox. */
    void close() {
        while (!mailbox.isEmpty()) {
            runTasks();
        }
        List.copyOf(entries.values()).forEach(entry -> close(entry, Refusals.stopping()));
    }
}
