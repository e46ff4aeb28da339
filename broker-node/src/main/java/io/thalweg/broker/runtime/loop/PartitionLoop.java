package io.thalweg.broker.runtime.loop;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An event loop: one thread that owns a subset of the partitions. Each turn drains the mailbox, runs the tasks, makes
 * one write to the store for all of them, and then executes the actions that depend on that write. The thread blocks on
 * nothing else.
 *
 * <p>Tasks run in arrival order and are never nested. Tasks of the bulk lane are ordered separately, and other tasks
 * may overtake them.
 */
public final class PartitionLoop {
    private final LoopSettings settings;
    private final LoopClock clock;
    private final StoreWriter writer;
    private final LoopEvents events;
    private final Mailbox mailbox;
    private final Turn turn;
    private final Thread thread;
    private final Set<Object> waitingKeys = ConcurrentHashMap.newKeySet();
    // The loop writes the first and then reads the second. The sync thread does the reverse, so one of them sees both.
    private volatile long oldestAwaitedSequence = Long.MAX_VALUE;
    private volatile long syncedSequence = -1;
    // Only for the loop's thread.
    private final TickSchedule ticks = new TickSchedule();
    private final ArrayDeque<Unsynced> unsynced = new ArrayDeque<>();
    private final List<LoopTask> drained = new ArrayList<>();
    private long wantedSequence = -1;
    private boolean wantedUrgently;
    private long nextTickNanos;

    private record Unsynced(long sequence, TurnMember member) {}

    PartitionLoop(int number, LoopSettings settings, LoopClock clock, StoreWriter writer, LoopEvents events) {
        this.settings = settings;
        this.clock = clock;
        this.writer = writer;
        this.events = events;
        this.mailbox = new Mailbox(settings.mailboxEntries(), settings.mailboxBytes());
        this.turn = new Turn(number);
        this.thread = new Thread(this::run, "thalweg-loop-" + number);
    }

    /** Number of the loop, from 0. */
    public int number() {
        return turn.loop();
    }

    /** Whether the caller runs on this loop. */
    public boolean isCurrent() {
        return thread.equals(Thread.currentThread());
    }

    /** Puts a task of a client into the mailbox. @return false if it is full or the loop has ended */
    public boolean offer(LoopTask task) {
        return mailbox.offer(task);
    }

    /**
     * Puts an internal task into the mailbox. It never runs inside the caller: what a task of this loop posts waits for
     * a later turn.
     *
     * @return false if the loop has ended
     */
    public boolean post(LoopTask task) {
        return mailbox.post(task);
    }

    /** Like {@link #post}, but drops the task if one with an equal key has not begun yet: that one serves for both. */
    public void postUnlessWaiting(Object key, LoopTask task) {
        if (waitingKeys.add(key)) {
            mailbox.post(given -> {
                waitingKeys.remove(key);
                task.run(given);
            });
        }
    }

    /** From here on the member gets ticks. Only on the loop's thread. */
    public void add(TurnMember member) {
        ticks.add(member);
    }

    /** The member gets the next tick. Only on the loop's thread. */
    public void requestTick(TurnMember member) {
        ticks.schedule(member, TurnMember.Next.AT_ONCE);
    }

    /** An event may have started a timer of the member, without a turn's write. Only on the loop's thread. */
    public void wake(TurnMember member) {
        ticks.schedule(member, TurnMember.Next.LATER);
    }

    /** The member gets no calls any more. Only on the loop's thread. */
    public void remove(TurnMember member) {
        ticks.remove(member);
        unsynced.removeIf(entry -> entry.member() == member);
    }

    /**
     * Calls {@link TurnMember#onSynced} when this turn's write is durable. Only on the loop's thread, after the write.
     *
     * @param urgent whether somebody waits for it; else it may take a tenth of a second
     */
    public void awaitSync(TurnMember member, boolean urgent) {
        long sequence = turn.writtenSequence();
        unsynced.add(new Unsynced(sequence, member));
        if (unsynced.size() == 1) {
            awaitOldest();
        }
        boolean known = wantedSequence == sequence && (wantedUrgently || !urgent);
        if (!known) {
            wantedSequence = sequence;
            wantedUrgently = urgent;
            writer.wantSync(sequence, urgent);
        }
    }

    void start() {
        thread.start();
    }

    /** Wakes the loop only if one of its members awaits this sync. */
    void synced(long sequence) {
        syncedSequence = sequence;
        postIfSynced();
    }

    private void awaitOldest() {
        Unsynced oldest = unsynced.peek();
        oldestAwaitedSequence = oldest == null ? Long.MAX_VALUE : oldest.sequence();
        // A sync for another loop may already have covered the write.
        postIfSynced();
    }

    private void postIfSynced() {
        if (oldestAwaitedSequence <= syncedSequence) {
            mailbox.post(this::notifySynced);
        }
    }

    private void notifySynced(Turn given) {
        long sequence = syncedSequence;
        Set<TurnMember> durable = new LinkedHashSet<>();
        while (!unsynced.isEmpty() && unsynced.peek().sequence() <= sequence) {
            durable.add(unsynced.remove().member());
        }
        awaitOldest();
        durable.forEach(member -> member.onSynced(given, sequence));
    }

    /** Lets nothing more in, works off what is there, and ends. */
    void stop() throws InterruptedException {
        mailbox.close();
        thread.join();
    }

    private void run() {
        try {
            nextTickNanos = clock.nanos().getAsLong() + tickNanos();
            boolean open = true;
            while (open) {
                open = !mailbox.isClosed();
                turnOnce();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            events.onFatal().accept(e);
        }
    }

    private void turnOnce() throws InterruptedException {
        long wait = Math.max(0, nextTickNanos - clock.nanos().getAsLong());
        int waiting = mailbox.drain(drained, settings.turnEntries(), settings.turnBytes(), wait);
        long start = clock.nanos().getAsLong();
        turn.begin(start / 1_000_000L, clock.wallMillis().getAsLong());
        for (LoopTask task : drained) {
            task.run(turn);
        }
        tickIfDue(start);
        if (!turn.isEmpty()) {
            finish();
            events.listener()
                    .turned(turn.loop(), drained.size(), waiting, clock.nanos().getAsLong() - start);
        }
        drained.clear();
    }

    /** Writes and runs what follows; that may ask for more writes, so until nothing is left. */
    private void finish() {
        while (!turn.isEmpty()) {
            if (!turn.changes().isEmpty()) {
                long start = clock.nanos().getAsLong();
                long bytes = turn.changes().bytes();
                turn.written(writer.write(turn.changes()));
                events.listener().wrote(turn.loop(), bytes, clock.nanos().getAsLong() - start);
            }
            for (TurnMember member : turn.takeTouched()) {
                ticks.schedule(member, TurnMember.Next.SOON);
                member.afterWrite(turn);
            }
            turn.takeAfterMembers().forEach(Runnable::run);
            events.afterPass().run();
        }
        events.afterTurn().run();
    }

    private void tickIfDue(long nowNanos) {
        if (nowNanos < nextTickNanos) {
            return;
        }
        for (TurnMember member : ticks.advance()) {
            ticks.schedule(member, member.onTick(turn));
        }
        // Counted from the end, so that slow ticks leave time for the mailbox.
        nextTickNanos = clock.nanos().getAsLong() + tickNanos();
    }

    private long tickNanos() {
        return settings.tickMillis() * 1_000_000L;
    }
}
