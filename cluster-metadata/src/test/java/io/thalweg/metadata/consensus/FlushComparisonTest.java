package io.thalweg.metadata.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates the disks of a leader and of a majority, with an entry every 400 ms and faults at every phase. */
final class FlushComparisonTest {
    private static final long NEVER = 1_000_000;

    @ParameterizedTest
    @ValueSource(longs = {300, 2_000, NEVER})
    void shouldResignSoonIfOnlyTheLeaderIsSlow(long syncMillis) {
        for (long onset = 1_000; onset < 1_400; onset += 13) {
            assertThat(resignation(slowFrom(onset, syncMillis), now -> 5) - onset)
                    .isBetween(650L, 1_250L);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {300, 2_000, NEVER})
    void shouldStayIfAllDisksAreSlowEvenIfTheLeaderIsFirst(long syncMillis) {
        for (long onset = 1_000; onset < 1_400; onset += 13) {
            assertThat(resignation(slowFrom(onset, syncMillis), slowFrom(onset + 200, syncMillis)))
                    .isEqualTo(NEVER);
        }
    }

    @Test
    void shouldResignIfItHangsWhileTheOthersAreSlow() {
        assertThat(resignation(slowFrom(1_000, NEVER), now -> 300)).isLessThan(12_000);
    }

    @Test
    void shouldStayThroughShortStallsAndOnAModeratelySlowerDisk() {
        assertThat(resignation(now -> now % 2_000 == 0 ? 500 : 5, now -> 5)).isEqualTo(NEVER);
        assertThat(resignation(now -> 80, now -> 1)).isEqualTo(NEVER);
    }

    @Test
    void shouldStayIfAllDisksAreErratic() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            LongUnaryOperator erratic = now -> 1 + random.nextInt(600);
            assertThat(resignation(erratic, erratic)).as("seed %s", seed).isEqualTo(NEVER);
        }
    }

    @Test
    void shouldNotCountAPauseOfTheProcess() {
        FlushComparison flushes = new FlushComparison(600);
        flushes.observe(0, 0, 0, 0);
        flushes.observe(1, 0, 1, 25);

        assertThat(flushes.observe(1, 0, 1, 5_000)).isEqualTo(FlushComparison.Verdict.WAIT);
    }

    private static LongUnaryOperator slowFrom(long onset, long syncMillis) {
        return now -> now < onset ? 5 : syncMillis;
    }

    /** The time of the resignation within one minute. The arguments give the duration of a sync by its start. */
    private static long resignation(LongUnaryOperator own, LongUnaryOperator others) {
        FlushComparison flushes = new FlushComparison(600);
        Disk leader = new Disk();
        Disk majority = new Disk();
        long appended = 0;
        for (long now = 0; now < 60_000; now++) {
            appended += now % 400 == 0 ? 1 : 0;
            leader.run(appended, now, own);
            majority.run(appended, now, others);
            if (now % FlushComparison.PERIOD_MILLIS == 10) {
                FlushComparison.Verdict verdict = flushes.observe(appended, leader.flushed, majority.flushed, now);
                if (verdict == FlushComparison.Verdict.RESIGN) {
                    return now;
                }
                appended += verdict == FlushComparison.Verdict.PROBE ? 1 : 0;
            }
        }
        return NEVER;
    }

    private static final class Disk {
        private long flushed;
        private long flushing;
        private long doneMillis;

        void run(long appended, long now, LongUnaryOperator syncMillis) {
            if (now >= doneMillis) {
                flushed = flushing;
                if (appended > flushed) {
                    flushing = appended;
                    doneMillis = now + syncMillis.applyAsLong(now);
                }
            }
        }
    }
}
