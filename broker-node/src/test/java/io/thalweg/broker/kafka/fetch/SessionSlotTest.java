package io.thalweg.broker.kafka.fetch;

import static io.thalweg.broker.kafka.fetch.TestWatches.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.kafka.fetch.LedPartitions.Refused;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import thalweg.shaded.kafka.common.message.FetchRequestData;
import thalweg.shaded.kafka.common.message.FetchRequestData.ForgottenTopic;
import thalweg.shaded.kafka.common.protocol.Errors;

final class SessionSlotTest {
    private final TestWatches watches = new TestWatches();
    /** Room for one topic with three partitions. */
    private final SessionMemory memory = new SessionMemory(4L * FetchSession.PARTITION_BYTES);

    private final AtomicLong nanos = new AtomicLong();
    private final Queue<Runnable> timer = new ArrayDeque<>();
    private final SessionSlot.Shared shared = new SessionSlot.Shared(
            () -> new FetchSession(watches), memory, new AtomicInteger()::incrementAndGet, nanos::get, timer::add);
    private final SessionSlot slot = new SessionSlot(shared);

    @Test
    void shouldAcceptOnlyTheNextEpochOfItsOwnSession() throws Refused {
        int id = fetch(slot, request("t", 0).setSessionEpoch(0));

        assertRejected(slot, next(id, 2), Errors.INVALID_FETCH_SESSION_EPOCH);
        assertRejected(slot, next(id + 1, 1), Errors.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(fetch(slot, next(id, 1))).isEqualTo(id);
        assertRejected(slot, next(id, 1), Errors.INVALID_FETCH_SESSION_EPOCH);
        assertThatThrownBy(() -> slot.begin(next(id, 2), true))
                .isInstanceOfSatisfying(
                        Refused.class, e -> assertThat(e.error()).isEqualTo(Errors.FETCH_SESSION_TOPIC_ID_ERROR));
    }

    @Test
    void shouldLetAnotherConnectionNeitherUseNorCloseTheSession() throws Refused {
        int id = fetch(slot, request("t", 0).setSessionEpoch(0));
        SessionSlot other = new SessionSlot(shared);

        assertRejected(other, next(id, 1), Errors.FETCH_SESSION_ID_NOT_FOUND);
        fetch(other, next(id, -1));

        assertThat(fetch(slot, next(id, 1))).isEqualTo(id);
    }

    @Test
    void shouldKeepNothingOfAFetchWithoutASession() throws Refused {
        assertThat(fetch(slot, request("t", 0).setSessionEpoch(-1))).isZero();

        assertReleased();
    }

    @Test
    void shouldReplaceAndCloseASession() throws Refused {
        int first = fetch(slot, request("t", 0, 1, 2).setSessionEpoch(0));
        int second = fetch(slot, request("t", 0, 1, 2).setSessionEpoch(0));

        assertThat(second).isPositive().isNotEqualTo(first);
        assertThat(memory.sessions()).isOne();
        assertThat(fetch(slot, next(second, -1))).isZero();
        assertReleased();
    }

    @Test
    void shouldCloseASessionWithoutPartitions() throws Refused {
        int id = fetch(slot, request("t", 0).setSessionEpoch(0));
        var forgotten = new ForgottenTopic().setTopic("t").setPartitions(List.of(0));

        assertThat(fetch(slot, next(id, 1).setForgottenTopicsData(List.of(forgotten))))
                .isZero();

        assertReleased();
    }

    @Test
    void shouldFallBackToFullFetchesAtTheMemoryLimit() throws Refused {
        int id = fetch(slot, request("t", 0, 1, 2).setSessionEpoch(0));
        SessionSlot other = new SessionSlot(shared);
        assertThat(fetch(other, request("t", 3).setSessionEpoch(0))).isZero();

        assertRejected(slot, request("t", 3).setSessionId(id).setSessionEpoch(1), Errors.FETCH_SESSION_ID_NOT_FOUND);

        assertReleased();
        assertThat(memory.rejections()).isEqualTo(2);
        assertThat(fetch(other, request("t", 3).setSessionEpoch(0))).isPositive();
    }

    @Test
    void shouldExpireOnlyASessionThatIsUnused() throws Refused {
        int id = fetch(slot, request("t", 0).setSessionEpoch(0));
        pass(SessionSlot.MAX_IDLE_NANOS - 1);
        SessionSlot.Use use = slot.begin(next(id, 1), false);
        pass(SessionSlot.MAX_IDLE_NANOS);
        slot.end(use, true);
        assertThat(memory.sessions()).isOne();

        pass(SessionSlot.MAX_IDLE_NANOS);

        assertReleased();
        assertThat(timer).isEmpty();
        assertRejected(slot, next(id, 2), Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void shouldEndWithTheConnectionAfterTheRunningRequest() throws Refused {
        SessionSlot.Use use = slot.begin(request("t", 0).setSessionEpoch(0), false);

        slot.close();
        watchAll(use);
        slot.end(use, true);

        assertReleased();
    }

    @Test
    void shouldEndAfterAFailedRequest() throws Refused {
        int id = fetch(slot, request("t", 0).setSessionEpoch(0));

        slot.end(slot.begin(next(id, 1), false), false);

        assertReleased();
    }

    private void pass(long duration) {
        nanos.addAndGet(duration);
        timer.remove().run();
    }

    private static FetchRequestData next(int id, int epoch) {
        return new FetchRequestData().setSessionId(id).setSessionEpoch(epoch);
    }

    private static int fetch(SessionSlot slot, FetchRequestData request) throws Refused {
        SessionSlot.Use use = slot.begin(request, false);
        watchAll(use);
        slot.end(use, true);
        return use.id();
    }

    private static void watchAll(SessionSlot.Use use) {
        for (SessionPartition partition : use.session().active()) {
            use.session().watch(partition, TestWatches.id(partition.key().index()));
        }
    }

    private static void assertRejected(SessionSlot slot, FetchRequestData request, Errors error) {
        assertThatThrownBy(() -> slot.begin(request, false))
                .isInstanceOfSatisfying(
                        Refused.class, e -> assertThat(e.error()).isEqualTo(error));
    }

    private void assertReleased() {
        assertThat(watches.open()).isZero();
        assertThat(memory.heldBytes()).isZero();
        assertThat(memory.sessions()).isZero();
    }
}
