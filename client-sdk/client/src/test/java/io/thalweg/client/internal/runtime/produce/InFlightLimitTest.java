package io.thalweg.client.internal.runtime.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

final class InFlightLimitTest {
    private static final long MILLI = 1_000_000;
    private static final long MIB = 1 << 20;

    private final InFlightLimit inFlightLimit = new InFlightLimit(0);
    private long now = -5_000 * MILLI;

    /** Batches of a mebibyte, one every so many milliseconds. */
    private void load(int batches, long everyMillis, long delayMillis) {
        for (int i = 0; i < batches; i++) {
            now += everyMillis * MILLI;
            inFlightLimit.acknowledged(MIB, delayMillis * MILLI, now);
        }
    }

    /** When nothing is being drained. */
    private long limit() {
        return limit(inFlightLimit);
    }

    private long limit(InFlightLimit of) {
        return Math.max(of.limit(now), of.limit(now + 400 * MILLI));
    }

    @Test
    void shouldBeginWithTheLeast() {
        assertThat(limit()).isEqualTo(InFlightLimit.MIN_BYTES);
        load(10, 200, 3);
        assertThat(limit()).as("5 MiB/s").isEqualTo(InFlightLimit.MIN_BYTES);
    }

    @Test
    void shouldAllowWhatIsTakenInAHundredMilliseconds() {
        load(2_000, 1, 3);
        assertThat(limit()).as("1 000 MiB/s").isCloseTo(100 * MIB, Percentage.withPercentage(5));
    }

    /** Far brokers: twice what is on its way then, so that a rate that this very bound keeps down can grow. */
    @Test
    void shouldAllowTwiceTheLeastDelay() {
        load(1, 10, 100);
        load(1_500, 10, 700);
        assertThat(limit()).as("100 MiB/s, 100 ms").isCloseTo(20 * MIB, within(2 * MIB));
    }

    /**
     * A client that begins slowly would else fill its memory, and what fills it would be taken for what brokers need.
     */
    @Test
    void shouldAllowNoMoreThanIsTakenInASecond() {
        load(1_500, 10, 700);
        assertThat(limit()).as("100 MiB/s, 700 ms").isCloseTo(100 * MIB, within(2 * MIB));
    }

    @Test
    void shouldNotTakeABriefStandstillForAChange() {
        load(2_000, 1, 3);
        now += 1_000 * MILLI;
        assertThat(limit()).isGreaterThan(88 * MIB);
        load(1, 1, 1_000);
        assertThat(limit()).isGreaterThan(88 * MIB);
    }

    @Test
    void shouldForgetTheRateAfterSecondsAndTheDelayAfterAMinute() {
        load(2_000, 1, 3);
        now += 2_100 * MILLI;
        assertThat(limit()).isEqualTo(InFlightLimit.MIN_BYTES);
        load(2_000, 1, 100);
        assertThat(limit()).isCloseTo(100 * MIB, Percentage.withPercentage(5));
        load(61_000, 1, 100);
        assertThat(limit()).isCloseTo(200 * MIB, Percentage.withPercentage(5));
        now += 600_000 * MILLI;
        assertThat(limit()).isEqualTo(InFlightLimit.MIN_BYTES);
    }

    /**
     * Else what waits because of the bound would be taken for what brokers need, and the bound would double every
     * minute.
     */
    @Test
    void shouldDrainForAMomentEverySixSeconds() {
        load(30_000, 1, 100);
        int drained = 0;
        for (int millis = 0; millis < 6_000; millis += 10) {
            load(10, 1, 100);
            drained += inFlightLimit.limit(now) == InFlightLimit.MIN_BYTES ? 10 : 0;
        }
        assertThat(drained).isBetween(280, 320);
    }

    @Test
    void shouldTellTheMeanDelayOfTheLastSeconds() {
        assertThat(inFlightLimit.meanDelayNanos(now)).isZero();
        load(5_000, 1, 500);
        load(1_500, 1, 20);
        load(1_500, 1, 40);
        assertThat(inFlightLimit.meanDelayNanos(now)).isCloseTo(35 * MILLI, within(2 * MILLI));
        now += 3_000 * MILLI;
        assertThat(inFlightLimit.meanDelayNanos(now)).isZero();
    }

    @Test
    void shouldAllowMoreForWhatLingers() {
        InFlightLimit lingering = new InFlightLimit(1_000 * MILLI);
        for (int i = 0; i < 2_000; i++) {
            now += MILLI;
            lingering.acknowledged(MIB / 10, 1_002 * MILLI, now);
        }
        assertThat(limit(lingering)).as("100 MiB/s, 1 100 ms").isCloseTo(110 * MIB, Percentage.withPercentage(1));
    }

    /** Each round trip acknowledges, evenly spread, what the limit allowed at its start. */
    @Test
    void shouldGrowOnALongLinkAndDrainForLongerThanItsQueues() {
        long window = 0;
        for (int trip = 0; trip < 10; trip++) {
            window = inFlightLimit.limit(now);
            for (int part = 0; part < 48; part++) {
                now += 10 * MILLI;
                inFlightLimit.acknowledged(window / 48, 480 * MILLI, now);
            }
        }

        assertThat(window).isGreaterThan(32 * MIB);
        assertThat(inFlightLimit.isProbingRtt(now + 2_200 * MILLI)).isTrue();
    }
}
