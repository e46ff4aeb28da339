package io.thalweg.broker.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.runtime.loop.TurnMember.Next;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class TickScheduleTest {
    private final TickSchedule schedule = new TickSchedule();
    private final Turn turn = new Turn(0);

    @Test
    void shouldTickFiftyThousandIdleMembersRarelyButAllOfThem() {
        List<Member> idle = add(50_000, Next.RARELY);
        Member withTimers = add(1, Next.LATER).get(0);
        advance(400);
        idle.forEach(member -> member.ticks = 0);
        withTimers.ticks = 0;

        assertThat(advance(600)).isLessThan(51_000);
        assertThat(idle).allMatch(member -> member.ticks > 0);
        assertThat(withTimers.ticks).isEqualTo(50);
    }

    @Test
    void shouldGiveFewIdleMembersEveryTwelfthTick() {
        List<Member> idle = add(17, Next.RARELY);
        advance(400);
        schedule.remove(idle.get(0));
        idle.forEach(member -> member.ticks = 0);

        assertThat(advance(120)).isEqualTo(160);
        assertThat(idle.subList(1, 17)).allMatch(member -> member.ticks == 10);
    }

    @ParameterizedTest
    @EnumSource(names = {"AT_ONCE", "SOON", "LATER"})
    void shouldKeepAMemberAwakeAfterAnEvent(Next request) {
        Member woken = add(3_000, Next.RARELY).get(0);
        advance(400);
        woken.ticks = 0;

        schedule.schedule(woken, request);
        advance(300);

        assertThat(woken.ticks).isGreaterThanOrEqualTo(25);
    }

    @Test
    void shouldBoundTheWorkOfATickThatAllMembersWant() {
        List<Member> waiting = add(12_000, Next.AT_ONCE);

        assertThat(advance(12)).isLessThanOrEqualTo(24_000);
        assertThat(waiting).allMatch(member -> member.ticks > 0);
    }

    @Test
    void shouldBoundTheWorkOfATickWithFiftyThousandAwakeMembers() {
        List<Member> awake = add(50_000, Next.LATER);
        advance(60);
        awake.forEach(member -> member.ticks = 0);

        assertThat(advance(60)).isLessThanOrEqualTo(60_000);
        assertThat(awake).allMatch(member -> member.ticks > 0);
    }

    private List<Member> add(int count, Next next) {
        List<Member> members =
                Stream.generate(() -> new Member(next)).limit(count).toList();
        members.forEach(schedule::add);
        return members;
    }

    private int advance(int ticks) {
        int calls = 0;
        for (int tick = 0; tick < ticks; tick++) {
            for (TurnMember member : schedule.advance()) {
                schedule.schedule(member, member.onTick(turn));
                calls++;
            }
        }
        return calls;
    }

    private static final class Member implements TurnMember {
        private final Next next;
        private int ticks;

        Member(Next next) {
            this.next = next;
        }

        @Override
        public void afterWrite(Turn turn) {}

        @Override
        public void onSynced(Turn turn, long sequence) {}

        @Override
        public Next onTick(Turn turn) {
            ticks++;
            return next;
        }
    }
}
