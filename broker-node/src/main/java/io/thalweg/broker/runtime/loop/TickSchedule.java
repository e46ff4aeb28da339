package io.thalweg.broker.runtime.loop;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which members of a loop get which tick. An awake member gets every twelfth tick, and others on request. A
 * member that has been idle for 15 seconds becomes dormant, and dormant members share a few ticks in rotation. The cost
 * of an idle loop therefore hardly depends on its number of members. With more than 12,000 awake
 * members, each gets fewer ticks, so that the loop has time for messages. Only for the loop's thread.
 */
final class TickSchedule {
    private static final int SOON_TICKS = 4;
    private static final int LATER_TICKS = 12;
    private static final int TICKS_UNTIL_DORMANT = 300;
    private static final int DORMANT_PER_TICK = 50;
    private static final int MAX_DORMANT_TICKS = 600;

    /** After a failover all members want every tick, which would starve the messages that they are waiting for. */
    private static final int MAX_AT_ONCE = 1_000;

    private final Set<TurnMember> atOnce = new LinkedHashSet<>();
    private final Set<TurnMember> soon = new LinkedHashSet<>();
    private final List<Set<TurnMember>> slots = new ArrayList<>();
    private final Map<TurnMember, Awake> awake = new HashMap<>();
    private final Set<TurnMember> dormant = new LinkedHashSet<>();
    private int nextSlot;
    private long ticks;

    private record Awake(int slot, long activeTick) {}

    TickSchedule() {
        for (int slot = 0; slot < LATER_TICKS; slot++) {
            slots.add(new LinkedHashSet<>());
        }
    }

    /** A new member gets the next tick. */
    void add(TurnMember member) {
        assignSlot(member);
        atOnce.add(member);
    }

    private void assignSlot(TurnMember member) {
        slots.get(nextSlot).add(member);
        awake.put(member, new Awake(nextSlot, ticks));
        nextSlot = (nextSlot + 1) % LATER_TICKS;
    }

    void remove(TurnMember member) {
        slots.forEach(slot -> slot.remove(member));
        atOnce.remove(member);
        soon.remove(member);
        awake.remove(member);
        dormant.remove(member);
    }

    /** Requests a tick for the member. */
    void schedule(TurnMember member, TurnMember.Next when) {
        switch (when) {
            case AT_ONCE, SOON -> {
                if ((when == TurnMember.Next.SOON ? soon : atOnce).add(member)) {
                    wake(member);
                }
            }
            case LATER -> wake(member);
            case RARELY -> makeDormantIfIdle(member);
        }
    }

    private void wake(TurnMember member) {
        if (dormant.remove(member)) {
            assignSlot(member);
        } else {
            awake.computeIfPresent(member, (same, state) -> new Awake(state.slot(), ticks));
        }
    }

    private void makeDormantIfIdle(TurnMember member) {
        Awake state = awake.get(member);
        if (state != null && ticks - state.activeTick() >= TICKS_UNTIL_DORMANT) {
            awake.remove(member);
            slots.get(state.slot()).remove(member);
            dormant.add(member);
        }
    }

    /** Advances by one tick, and returns the members that get it. */
    Set<TurnMember> advance() {
        ticks++;
        int slot = (int) (ticks % LATER_TICKS);
        Set<TurnMember> due = new LinkedHashSet<>(take(atOnce, MAX_AT_ONCE));
        if (ticks % SOON_TICKS == 0) {
            due.addAll(take(soon, SOON_TICKS * MAX_AT_ONCE));
        }
        due.addAll(rotate(slots.get(slot), MAX_AT_ONCE));
        int limit = Math.max(DORMANT_PER_TICK, dormant.size() / MAX_DORMANT_TICKS + 1);
        // Below the limit, twelve ticks cover each dormant member exactly once.
        due.addAll(rotate(dormant, Math.min(limit, (dormant.size() + slot) / LATER_TICKS)));
        return due;
    }

    /** Returns the members that have waited longest, and moves them to the end. */
    private static Collection<TurnMember> rotate(Set<TurnMember> members, int limit) {
        if (members.size() <= limit) {
            return members;
        }
        List<TurnMember> rotated = take(members, limit);
        members.addAll(rotated);
        return rotated;
    }

    /** Removes the oldest members. Unlike {@code clear}, this does not take longer if the set was once large. */
    private static List<TurnMember> take(Set<TurnMember> members, int limit) {
        List<TurnMember> taken = new ArrayList<>();
        for (Iterator<TurnMember> next = members.iterator(); next.hasNext() && taken.size() < limit; ) {
            taken.add(next.next());
            next.remove();
        }
        return taken;
    }
}
