package io.thalweg.broker.runtime.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.runtime.link.DiskSpace;
import org.junit.jupiter.api.Test;

class PassScheduleTest {
    private static final long MEBIBYTE = 1 << 20;

    private long freeBytes = DiskSpace.APPEND_RESERVE_BYTES + 1_000 * MEBIBYTE;

    private final PassSchedule schedule = new PassSchedule(new DiskSpace() {
        @Override
        public boolean nearlyFull() {
            return freeBytes < APPEND_RESERVE_BYTES;
        }

        @Override
        public boolean tooFullToFollow() {
            return false;
        }

        @Override
        public long freeBytes() {
            return freeBytes;
        }
    });

    private int checksUntilDue(long writtenPerCheck) {
        int checks = 1;
        for (; !schedule.isDue() && checks < 100; checks++) {
            freeBytes -= writtenPerCheck;
        }
        return checks;
    }

    @Test
    void shouldRunOncePerIntervalWhileThereIsRoom() {
        assertThat(checksUntilDue(MEBIBYTE)).isEqualTo(PassSchedule.CHECKS_PER_INTERVAL);
        assertThat(checksUntilDue(0)).isEqualTo(PassSchedule.CHECKS_PER_INTERVAL);
    }

    @Test
    void shouldRunBeforeFastWritesFillTheDisk() {
        assertThat(checksUntilDue(100 * MEBIBYTE)).isEqualTo(4);
    }

    @Test
    void shouldRunOftenOnAFullDisk() {
        freeBytes = MEBIBYTE;
        assertThat(checksUntilDue(0)).isEqualTo(5);
    }
}
