package io.thalweg.broker.runtime.share;

import static io.thalweg.broker.runtime.share.LeaderRig.GROUP;
import static io.thalweg.broker.runtime.share.LeaderRig.HOUR;
import static io.thalweg.broker.runtime.share.LeaderRig.KEY;
import static io.thalweg.broker.runtime.share.LeaderRig.offsets;
import static io.thalweg.broker.runtime.share.LeaderRig.singles;
import static io.thalweg.broker.share.ShareOutcome.ACCEPT;
import static io.thalweg.broker.share.ShareSettingCatalogue.LOCK_DURATION_MS;
import static io.thalweg.broker.share.ShareSettingCatalogue.MAX_LOCKS;
import static io.thalweg.broker.share.ShareSettingCatalogue.ORDER;
import static io.thalweg.broker.share.ShareSettingCatalogue.SCHEDULE;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Who is woken, and when. */
final class ShareWaitersTest {
    private final List<Integer> woken = new ArrayList<>();

    private List<Subscription> line(LeaderRig rig, int waiters, int maxRecords) {
        List<Subscription> subscriptions = IntStream.range(0, waiters)
                .mapToObj(number -> rig.leaders.awaitAvailable(KEY, maxRecords, () -> woken.add(number)))
                .toList();
        rig.run();
        return subscriptions;
    }

    @Test
    void shouldWakeOneWaiterForEachRecordInOrderOfArrival() {
        LeaderRig rig = new LeaderRig();
        line(rig, 300, 1).get(1).close();
        assertThat(woken).isEmpty();

        rig.produce("a", "b");
        rig.produce("c");
        rig.run();
        assertThat(woken).containsExactly(0, 2, 3);

        for (int i = 0; i < 3; i++) {
            assertThat(rig.receive(1).parts()).hasSize(1);
        }
        rig.advance(1_000);
        assertThat(woken).hasSize(3);
    }

    @Test
    void shouldWakeFewerWaitersThatTakeMore() {
        LeaderRig rig = new LeaderRig();
        line(rig, 10, 100);

        rig.produce(25, 10, 1);
        rig.run();

        assertThat(woken).containsExactly(0, 1, 2);
    }

    @Test
    void shouldPassALongLineOfAbsentWaitersQuickly() {
        LeaderRig rig = new LeaderRig();
        line(rig, 300, 1);
        rig.produce("a");

        rig.advance(Waiters.RESERVATION_MILLIS - 1);
        assertThat(woken).hasSize(1);
        rig.advance(10 * Waiters.RESERVATION_MILLIS);
        assertThat(woken).hasSize(300);
    }

    @Test
    void shouldWakeExactlyWhenAScheduledRecordIsDue() {
        LeaderRig rig = new LeaderRig(SCHEDULE, "timestamp");
        rig.produceAt(rig.wallMillis + 12_345);
        line(rig, 1, 1);

        rig.advance(12_344);
        assertThat(woken).isEmpty();
        rig.advance(1);
        assertThat(offsets(rig.receive(1))).containsExactly(0L);
        assertThat(woken).hasSize(1);
    }

    @Test
    void shouldNoticeWithinASecondThatTheWallClockWasSet() {
        LeaderRig rig = new LeaderRig(SCHEDULE, "timestamp");
        rig.produceAt(rig.wallMillis + HOUR / 2);
        line(rig, 1, 1);

        rig.wallMillis += HOUR / 2;
        rig.advance(StateWriter.CHECK_MILLIS);

        assertThat(woken).hasSize(1);
    }

    @Test
    void shouldWakeWhenALockAndItsBackOffHaveEnded() {
        LeaderRig rig = new LeaderRig(LOCK_DURATION_MS, "2345");
        rig.produce("a");
        rig.receive(1);
        line(rig, 1, 1);

        rig.advance(2_345 + 99);
        assertThat(woken).isEmpty();
        rig.advance(1);
        assertThat(woken).hasSize(1);
        assertThat(singles(rig.receive(1))).singleElement().returns(2, Acquired.Single::attempt);
    }

    @Test
    void shouldWakeWhenAKeyOrALockBecomesFree() {
        for (LeaderRig rig : List.of(new LeaderRig(ORDER, "key"), new LeaderRig(MAX_LOCKS, "1"))) {
            woken.clear();
            rig.produce("a", "a");
            Acquired first = rig.receive(1);
            line(rig, 2, 1);
            assertThat(woken).isEmpty();

            rig.ack(first, ACCEPT);

            assertThat(woken).containsExactly(0);
        }
    }

    @Test
    void shouldLearnTheCurrentSettingsBeforeReadingForAWaiter() {
        LeaderRig rig = new LeaderRig();
        rig.receive(1);
        rig.advance(2 * ShareSlot.IN_USE_MILLIS);
        rig.alter(SCHEDULE, "timestamp");
        rig.produceAt(rig.wallMillis + HOUR);
        rig.coordinator.holding = true;

        line(rig, 1, 1);
        rig.coordinator.holding = false;
        rig.coordinator.release();

        assertThat(rig.receive(1).parts()).isEmpty();
        assertThat(woken).isEmpty();
    }

    @Test
    void shouldKeepWaitersThroughAReset() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a");
        rig.ack(rig.receive(1), ACCEPT);
        line(rig, 2, 1);

        rig.coordinator.shard.reset(GROUP, Map.of(KEY.partition(), 0L), 0);
        for (int i = 0; i < StateWriter.CHECK_MILLIS && woken.isEmpty(); i++) {
            rig.advance(1);
        }

        assertThat(woken).containsExactly(0);
    }

    @Test
    void shouldWakeEveryoneWhenRequestsWouldFail() {
        List<Consumer<LeaderRig>> faults = List.of(
                rig -> rig.log.leading = false,
                rig -> rig.log.leased = false,
                rig -> rig.coordinator.failure = ShareError.DISK_FULL,
                rig -> rig.coordinator.shard.delete(GROUP),
                rig -> rig.leaders.close());
        for (var fault : faults) {
            woken.clear();
            LeaderRig rig = new LeaderRig();
            line(rig, 3, 1);

            fault.accept(rig);
            rig.advance(StateWriter.CHECK_MILLIS);

            assertThat(woken).containsExactly(0, 1, 2);
        }
    }

    @Test
    void shouldNotWakeAnyoneForRecordsThatCannotBeReadYet() {

        LeaderRig rig = new LeaderRig();
        rig.produce(3, 1, 1);
        Acquired acquired = rig.receive(3);
        rig.ack(acquired, ACCEPT, 0, 1);
        rig.ack(acquired, ShareOutcome.UNLOCK, 2);
        rig.failOver();
        rig.log.uncommitted = 2;
        assertThat(rig.receive(1).parts()).isEmpty();

        line(rig, 1, 1);
        assertThat(woken).isEmpty();

        rig.log.uncommitted = 0;
        rig.advance(RecordSource.RETRY_MILLIS);
        assertThat(woken).hasSize(1);
        assertThat(offsets(rig.receive(1))).containsExactly(2L);
    }

    @Test
    void shouldWakeTheOthersIfAWaiterThrows() {
        LeaderRig rig = new LeaderRig();
        rig.leaders.awaitAvailable(KEY, 1, () -> {
            throw new IllegalStateException("expected by the test");
        });
        line(rig, 1, 1);

        rig.produce("a", "b");
        rig.run();

        assertThat(woken).hasSize(1);
    }
}
