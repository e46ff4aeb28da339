package io.thalweg.broker.runtime.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BulkIntakeTest {
    private static final int MESSAGE_BYTES = 256 << 10;
    private static final int VOLUME_BYTES_PER_MILLI = 125_000;

    @ParameterizedTest(name = "{0} bytes on the hot lanes during each sync")
    @CsvSource({"0, 45, 75", "1000, 16, 32", "4000000, 96, 100"})
    void shouldFitTheBytesOfASyncToTheOtherTraffic(long hotBytes, int minMillis, long maxMillis) {
        BulkIntake intake = new BulkIntake();
        List<BulkIntake.Done> written = new ArrayList<>();
        IntStream.range(0, 5_000).forEach(message -> intake.offer(MESSAGE_BYTES, written::add));
        LongSummaryStatistics syncMillis = new LongSummaryStatistics();

        for (int sync = 0; sync < 100; sync++) {
            List<BulkIntake.Done> covered = List.copyOf(written);
            written.clear();
            intake.onHot(hotBytes);
            long beganMillis = syncMillis.getSum();
            syncMillis.accept(covered.size() * MESSAGE_BYTES / VOLUME_BYTES_PER_MILLI);
            covered.forEach(done -> done.at(beganMillis, syncMillis.getSum()));
        }

        assertThat(syncMillis.getAverage()).isGreaterThan(minMillis - 1);
        assertThat(syncMillis.getMax()).isLessThanOrEqualTo(maxMillis);
    }
}
