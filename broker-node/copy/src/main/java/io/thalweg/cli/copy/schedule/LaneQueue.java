package io.thalweg.cli.copy.schedule;

import static java.util.Objects.requireNonNull;

import io.thalweg.codec.retry.Backoff;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides which lane runs next. A lane that has nothing new, or that fails, runs less and less often. */
final class LaneQueue<L> {
    /** For the lanes that were slow to fail. Few, because each thread can hold a large batch. */
    private static final int RETRY_THREADS = 2;

    private static final long MIN_REST_MILLIS = 20;
    private static final long MAX_AWAITED_REST_MILLIS = 200;
    private static final long MAX_REST_MILLIS = 1_000;

    /** Longer than a rest, because each retry of a write may read its batches again. */
    private static final long MAX_BACKOFF_MILLIS = 5_000;

    private final class Slot {
        private final L lane;
        private long dueMillis;
        private long turn = ++turns;
        private long followMillis;
        private long followRestMillis;
        private long restMillis;
        private int failures;
        private boolean slow;

        Slot(L lane) {
            this.lane = lane;
        }
    }

    private final Comparator<Slot> order =
            Comparator.<Slot>comparingLong(slot -> slot.dueMillis).thenComparingLong(slot -> slot.turn);
    private final NavigableSet<Slot> ready = new TreeSet<>(order);
    private final NavigableSet<Slot> following = new TreeSet<>(order);
    private final NavigableSet<Slot> retries = new TreeSet<>(order);
    private final Map<L, Slot> slots = new LinkedHashMap<>();
    private final Map<L, Slot> running = new HashMap<>();

    /** The lanes that have not finished the present phase. */
    private final Set<L> awaited = new HashSet<>();

    private final CopyMode mode;
    private int runningRetries;
    private int runningFollowers;
    private long turns;

    LaneQueue(CopyMode mode) {
        this.mode = mode;
    }

    /** A new lane is not part of the present phase. A removed lane must not return. */
    void replace(Collection<? extends L> lanes) {
        slots.keySet().retainAll(new HashSet<>(lanes));
        awaited.retainAll(slots.keySet());
        List.of(ready, following, retries).forEach(queue -> queue.removeIf(slot -> !slots.containsKey(slot.lane)));
        for (L lane : lanes) {
            if (!slots.containsKey(lane)) {
                var slot = new Slot(lane);
                slots.put(lane, slot);
                enqueue(slot, 0);
            }
        }
    }

    /** Begins a phase for the chosen lanes. They are due at once, unless they are backing off. */
    void await(Predicate<L> chosen) {
        for (Slot slot : slots.values()) {
            if (chosen.test(slot.lane)) {
                queueOf(slot).remove(slot);
                awaited.add(slot.lane);
                if (!running.containsKey(slot.lane)) {
                    enqueue(slot, slot.failures == 0 ? 0 : slot.dueMillis);
                }
            }
        }
    }

    boolean isAwaiting() {
        return !awaited.isEmpty();
    }

    boolean isRunning() {
        return !running.isEmpty();
    }

    long dueMillis() {
        return candidates().mapToLong(slot -> slot.dueMillis).min().orElse(Long.MAX_VALUE);
    }

    /** Starts a lane, at or after {@link #dueMillis}. */
    CopyStep<L> start(CopyPhase phase, long nowMillis) {
        Slot slot = candidates()
                .filter(each -> each.dueMillis <= nowMillis)
                .findFirst()
                .orElseThrow();
        runningFollowers += awaited.contains(slot.lane) ? 0 : 1;
        queueOf(slot).remove(slot);
        running.put(slot.lane, slot);
        runningRetries += slot.slow ? 1 : 0;
        return new CopyStep<>(
                awaited.contains(slot.lane) ? phase : CopyPhase.FOLLOW, slot.lane, nowMillis, slot.failures);
    }

    /** In the order of priority. The cut comes first, but leaves one thread to the lanes that have reached it. */
    private Stream<Slot> candidates() {
        List<NavigableSet<Slot>> queues = new ArrayList<>();
        if (running.size() - runningRetries < mode.threads()) {
            queues.addAll(
                    runningFollowers == 0 && !mode.isSerial() ? List.of(following, ready) : List.of(ready, following));
        }
        if (runningRetries < RETRY_THREADS) {
            queues.add(retries);
        }
        return queues.stream().filter(queue -> !queue.isEmpty()).map(NavigableSet::first);
    }

    private NavigableSet<Slot> queueOf(Slot slot) {
        if (slot.slow) {
            return retries;
        }
        return awaited.contains(slot.lane) ? ready : following;
    }

    void ended(CopyStep<L> step, StepResult result, long nowMillis) {
        Slot slot = requireNonNull(running.remove(step.lane()));
        runningRetries -= slot.slow ? 1 : 0;
        boolean failed = result == StepResult.FAILED;
        slot.slow = failed && (slot.slow || step.isSlow(nowMillis));
        slot.failures = failed ? slot.failures + 1 : 0;
        boolean follows = step.phase() == CopyPhase.FOLLOW;
        runningFollowers -= follows ? 1 : 0;
        boolean waits = failed || (!follows && result == StepResult.IDLE);
        slot.restMillis = waits ? longer(slot.restMillis, failed ? MAX_BACKOFF_MILLIS : MAX_AWAITED_REST_MILLIS) : 0;
        if (follows && !failed) {
            slot.followRestMillis = result == StepResult.ADVANCED ? 0 : longer(slot.followRestMillis, MAX_REST_MILLIS);
            slot.followMillis = nowMillis + slot.followRestMillis;
        } else if (!waits && result != StepResult.ADVANCED) {
            awaited.remove(slot.lane);
        }
        enqueue(slot, failed || awaited.contains(slot.lane) ? nowMillis + slot.restMillis : slot.followMillis);
    }

    private static long longer(long restMillis, long maxMillis) {
        return new Backoff(MIN_REST_MILLIS, maxMillis).after(restMillis);
    }

    private void enqueue(Slot slot, long dueMillis) {
        if (slots.containsKey(slot.lane) && (mode.continuous() || awaited.contains(slot.lane))) {
            slot.dueMillis = dueMillis;
            slot.turn = ++turns;
            queueOf(slot).add(slot);
        }
    }
}
