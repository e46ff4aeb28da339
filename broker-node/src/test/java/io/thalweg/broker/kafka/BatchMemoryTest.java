package io.thalweg.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.kafka.BatchMemory.Reservation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BatchMemoryTest {

    private static final int MIB = 1 << 20;

    private long nanos;
    private final BatchMemory memory = new BatchMemory(4 * MIB, () -> nanos);
    private final List<String> events = new ArrayList<>();

    @Test
    void shouldGrantInOrderOfArrival() {
        Reservation first = reserve("first", 3);
        Reservation large = reserve("large", 9);
        Reservation small = reserve("small", 1);
        assertThat(small.isGranted()).isFalse();

        first.release();
        first.release();
        assertThat(memory.heldBytes()).isEqualTo(9 * MIB);
        large.release();
        small.release();

        assertThat(events).containsExactly("large granted", "small granted");
        assertThat(memory.heldBytes()).isZero();
    }

    @Test
    void shouldMoveOnWhenAWaitingOwnerGivesUp() {
        reserve("first", 3);
        Reservation large = reserve("large", 2);
        reserve("small", 1);

        large.release();

        assertThat(events).containsExactly("small granted");
        assertThat(memory.heldBytes()).isEqualTo(4 * MIB);
    }

    @Test
    void shouldEvictOnlyStalledSendersAndOnlyForAWaitingBatch() {
        Reservation slow = reserve("slow", 1);
        Reservation trickling = reserve("trickling", 1);
        reserve("silent", 1);
        reserve("complete", 1).onComplete();
        nanos += BatchMemory.STALL_NANOS;
        slow.onReceived(BatchMemory.PROGRESS_BYTES);
        trickling.onReceived(BatchMemory.PROGRESS_BYTES - 1);

        memory.evictStalled();
        assertThat(events).isEmpty();
        reserve("waiting", 1);
        memory.evictStalled();
        memory.evictStalled();

        assertThat(events).containsExactly("trickling stalled", "silent stalled");
    }

    @Test
    void shouldNotCountWaitingAsStalling() {
        Reservation first = reserve("first", 4);
        reserve("second", 4);
        reserve("third", 4);
        nanos += BatchMemory.STALL_NANOS;

        first.release();
        memory.evictStalled();

        assertThat(events).containsExactly("second granted");
    }

    private Reservation reserve(String name, int mebibytes) {
        return memory.reserve(mebibytes * MIB, new BatchMemory.Owner() {
            @Override
            public void onGranted() {
                events.add(name + " granted");
            }

            @Override
            public void onStalled() {
                events.add(name + " stalled");
            }
        });
    }
}
