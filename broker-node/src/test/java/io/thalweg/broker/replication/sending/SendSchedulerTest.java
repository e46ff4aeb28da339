package io.thalweg.broker.replication.sending;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SendSchedulerTest {
    private final SendScheduler scheduler = new SendScheduler(400, 80);

    @Test
    void shouldKeepCreditForNewRecordsHoweverManyPartitionsAreBehind() {
        SendScheduler lane = new SendScheduler(1_600, 100);
        lane.granted(1_600);
        IntStream.range(1, 100).forEach(lane::requestBehind);
        assertThat(sendAll(lane)).containsExactly(1, 2, 3, 4, 5, 6, 7, 8);

        IntStream.range(200, 203).forEach(lane::request);

        assertThat(sendAll(lane)).containsExactly(200, 201, 9, 202, 10);
    }

    private static List<Integer> sendAll(SendScheduler lane) {
        List<Integer> slots = new ArrayList<>();
        for (SlotGrant grant = lane.next(); grant != null; grant = lane.next()) {
            slots.add(grant.slot());
            lane.sent(grant.slot(), grant.maxBytes(), 1);
            lane.ended(grant.slot());
        }
        return slots;
    }

    @Test
    void shouldSendNothingWithoutCredit() {
        scheduler.request(1);

        assertThat(scheduler.next()).isNull();
    }

    @Test
    void shouldGiveTurnsInTheOrderOfTheRequests() {
        scheduler.granted(400);
        scheduler.request(2);
        scheduler.request(1);

        assertThat(scheduler.next()).isEqualTo(new SlotGrant(2, 80));
        assertThat(scheduler.next()).isEqualTo(new SlotGrant(1, 80));
        assertThat(scheduler.next()).isNull();
    }

    @Test
    void shouldKeepOnePartitionToAQuarterOfTheLaneUntilItIsAcknowledged() {
        scheduler.granted(400);
        turn(1, 80, 10);

        scheduler.request(1);
        assertThat(scheduler.next()).isEqualTo(new SlotGrant(1, 20));
        scheduler.sent(1, 20, 12);
        scheduler.ended(1);
        scheduler.request(1);
        assertThat(scheduler.next()).isNull();

        scheduler.acked(1, 10);
        assertThat(scheduler.next()).isEqualTo(new SlotGrant(1, 80));
    }

    @Test
    void shouldSetAsideTheCreditOfATurnUntilItEnds() {
        scheduler.granted(50);
        scheduler.request(1);
        scheduler.request(2);

        assertThat(scheduler.next()).isEqualTo(new SlotGrant(1, 50));
        assertThat(scheduler.next()).isNull();
        scheduler.ended(1);

        assertThat(scheduler.next()).isEqualTo(new SlotGrant(2, 50));
    }

    @Test
    void shouldBeginAnewWithAForgottenPartition() {
        scheduler.granted(400);
        turn(1, 100, 10);

        scheduler.forget(1);
        scheduler.request(1);

        assertThat(scheduler.next()).isEqualTo(new SlotGrant(1, 80));
    }

    @Test
    void shouldGrantInPiecesWhatWasStored() {
        CreditWindow window = new CreditWindow(800);

        assertThat(window.open()).isEqualTo(800);
        window.received(150);

        assertThat(window.released(90)).isZero();
        assertThat(window.released(60)).isEqualTo(150);
        assertThat(window.held()).isZero();
    }

    private void turn(int slot, long bytes, long end) {
        scheduler.request(slot);
        scheduler.next();
        scheduler.sent(slot, bytes, end);
        scheduler.ended(slot);
    }
}
