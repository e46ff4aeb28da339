package io.thalweg.broker.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.kafka.fetch.SessionMemory;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.runtime.share.Acquired;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import thalweg.shaded.kafka.common.Uuid;
import thalweg.shaded.kafka.common.errors.InvalidShareSessionEpochException;
import thalweg.shaded.kafka.common.errors.ShareSessionNotFoundException;

final class ShareSessionsTest {

    private static final Uuid TOPIC = new Uuid(7, 7);
    private static final Acquired ONE_RECORD =
            ScriptedLeader.acquired(List.of(new Acquired.Single(0, 1, PlainRecord.of(null, null, 5))));

    private final ScriptedLeader leader = new ScriptedLeader();
    private final SessionMemory memory = new SessionMemory(4_096);
    private final ShareSessions sessions = new ShareSessions(leader, memory);
    private final ShareSessions.Slot first = new ShareSessions.Slot();
    private final ShareSessions.Slot second = new ShareSessions.Slot();

    @Test
    void shouldRequireConsecutiveEpochsOfTheSameUser() {
        ShareSession session = open(first, "a");

        assertThatThrownBy(() -> sessions.resume(member("a"), "ann", 2))
                .isInstanceOf(InvalidShareSessionEpochException.class);
        assertThatThrownBy(() -> sessions.resume(member("b"), "ann", 1))
                .isInstanceOf(ShareSessionNotFoundException.class);
        assertThatThrownBy(() -> sessions.resume(member("a"), "bob", 1))
                .isInstanceOf(ShareSessionNotFoundException.class);
        assertThat(sessions.resume(member("a"), "ann", 1)).isSameAs(session);
        assertThat(sessions.resume(member("a"), "ann", 2)).isSameAs(session);
    }

    @Test
    void shouldReleaseTheLocksOfAForgottenPartitionAtTheClose() {
        ShareSession session = open(first, "a");
        session.onAcquired(partition(0), ONE_RECORD);
        sessions.update(session, List.of(partition(1)), List.of(partition(0)), any -> true);

        sessions.close(session).join();

        assertThat(leader.calls).containsExactly("close a in 0");
        assertThat(memory.heldBytes()).isZero();
    }

    @Test
    void shouldNotLetAnOldConnectionReleaseTheLocksOfANewOne() {
        open(first, "a").onAcquired(partition(0), ONE_RECORD);
        open(second, "a").onAcquired(partition(1), ONE_RECORD);

        sessions.onConnectionClosed(first);

        assertThat(leader.calls).containsExactly("lose a in 0");
        assertThat(sessions.resume(member("a"), "ann", 1)).isNotNull();
    }

    @Test
    void shouldNotLetALateRequestChangeTheNextSession() {
        ShareSession old = open(first, "a");
        ShareSession next = open(first, "a");

        assertThat(sessions.update(old, List.of(partition(1)), List.of(), any -> true))
                .isFalse();
        sessions.close(old).join();

        assertThat(sessions.resume(member("a"), "ann", 1)).isSameAs(next);
    }

    @Test
    void shouldKeepOneSessionForAConnection() {
        for (int member = 0; member < 1_000; member++) {
            open(first, "m" + member);
        }

        assertThat(memory.sessions()).isEqualTo(1);
    }

    @Test
    void shouldEndASessionThatOutgrowsTheMemory() {
        ShareSession session = open(first, "a");
        List<NamedPartition> many =
                IntStream.range(0, 100).mapToObj(ShareSessionsTest::partition).toList();

        assertThat(sessions.update(session, many, List.of(), any -> true)).isFalse();
        assertThat(memory.heldBytes()).isZero();
    }

    @Test
    void shouldNotRememberTheLocksOfDeletedTopics() {
        ShareSession session = open(first, "a");
        for (int index = 0; index < 1_000; index++) {
            session.onAcquired(partition(index), ONE_RECORD);

            assertThat(sessions.update(session, List.of(partition(index + 1)), List.of(partition(index)), any -> false))
                    .isTrue();
        }
    }

    @Test
    void shouldShortenTheWaitOnlyForAConsumerThatItWouldHoldUp() {
        ShareSession session = open(first, "a");
        assertThat(FetchWait.millis(500, session, false)).isEqualTo(500);
        assertThat(waits(session, true)).containsExactly(2, 4, 8, 16, 32, 50, 50, 50, 50, 50);

        session.onFetched(true);
        assertThat(waits(session, false)).containsExactly(2, 4, 8, 16, 32, 64, 128, 256, 500, 500);

        session.onFetched(true);
        session.onAcknowledged();
        assertThat(FetchWait.millis(500, session, false)).isEqualTo(500);
    }

    private static List<Integer> waits(ShareSession session, boolean asksOneBroker) {
        List<Integer> waits = new ArrayList<>();
        while (waits.size() < 10) {
            waits.add(FetchWait.millis(500, session, asksOneBroker));
            session.onFetched(false);
        }
        return waits;
    }

    private ShareSession open(ShareSessions.Slot slot, String member) {
        ShareSession session = sessions.open(slot, member(member), "ann");
        assertThat(sessions.update(session, List.of(partition(0)), List.of(), any -> true))
                .isTrue();
        return session;
    }

    private static ShareSession.Member member(String id) {
        return new ShareSession.Member(new GroupId("g"), id);
    }

    private static NamedPartition partition(int index) {
        return new NamedPartition(TOPIC, index);
    }
}
