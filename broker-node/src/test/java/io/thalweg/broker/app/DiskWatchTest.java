package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DiskWatchTest {
    private long freeMebibytes = 1_000;
    private final DiskWatch watch = new DiskWatch(() -> freeMebibytes << 20, () -> 0, () -> 1L << 40);

    @Test
    void shouldStopAppendsFirstAndFollowingNextAndNotFlutter() {
        assertStops(1_000, false, false);
        assertStops(257, false, false);
        assertStops(255, true, false);
        assertStops(300, true, false);
        assertStops(127, true, true);
        assertStops(150, true, true);
        assertStops(161, true, false);
        assertStops(321, false, false);
    }

    @Test
    void shouldReportPressureFromSeventyPercentOfTheSpaceAboveTheReserve() {
        DiskWatch small =
                new DiskWatch(() -> freeMebibytes << 20, () -> (1_256 - freeMebibytes) << 20, () -> 1_256L << 20);

        List<Boolean> pressure = new ArrayList<>();
        for (long free : new long[] {557, 555, 630, 632}) {
            freeMebibytes = free;
            small.look();
            pressure.add(small.underPressure());
        }

        assertThat(pressure).containsExactly(false, true, true, false);
    }

    @Test
    void shouldNotCountReservedBlocksAsUsed() {
        DiskWatch reserved = new DiskWatch(() -> 70L << 30, () -> 30L << 30, () -> 250L << 30);

        assertThat(reserved.underPressure()).isFalse();
    }

    @Test
    void shouldNotReportPressureThatOnlyTheCacheCauses() {
        DiskWatch cached = new DiskWatch(() -> freeMebibytes << 20, () -> (100_000 - freeMebibytes) << 20, () -> 0);
        freeMebibytes = 50_000;
        cached.look();
        cached.exemptFromPressure(() -> 3_000L << 20);
        freeMebibytes = 28_000;
        cached.look();

        assertThat(cached.underPressure()).isFalse();
    }

    private void assertStops(long mebibytes, boolean appends, boolean following) {
        freeMebibytes = mebibytes;
        watch.look();
        assertThat(watch.nearlyFull()).as("appends with %d MiB", mebibytes).isEqualTo(appends);
        assertThat(watch.tooFullToFollow())
                .as("following with %d MiB", mebibytes)
                .isEqualTo(following);
        assertThat(watch.freeBytes()).isEqualTo(mebibytes << 20);
    }
}
