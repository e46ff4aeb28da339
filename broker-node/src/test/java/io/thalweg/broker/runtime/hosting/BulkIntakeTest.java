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
        BulkIntake intake = new BulkIntake(() -> 0);
        List<BulkIntake.Done> written = new ArrayList<>();
        IntStream.range(0, 5_000).forEach(message -> intake.offer(MESSAGE_BYTES, written::add));
        LongSummaryStatistics syncMillis = new LongSummaryStatistics();

        for (int sync = 0; sync < 100; sync++) {
            List<BulkIntake.Done> covered = List.copyOf(written);
            written.clear();
            intake.onHot(hotBytes);
            long beganMillis = syncMillis.getSum();
            syncMillis.accept(covered.size() * MESSAGE_BYTES / VOLUME_BYTES_PER_MILLI);
            covered.forEach(done -> done.at(syncMillis.getCount(), beganMillis, syncMillis.getSum()));
        }

        assertThat(syncMillis.getAverage()).isGreaterThan(minMillis - 1);
        assertThat(syncMillis.getMax()).isLessThanOrEqualTo(maxMillis);
    }

    @ParameterizedTest(name = "a sync has a fixed delay of {0} ms")
    @CsvSource({"1, 120", "6, 103", "15, 72", "25, 49"})
    void shouldKeepAQuietDiskBusyWithoutMakingItLookSlow(int delayMillis, int minMegabytesPerSecond) {
        Volume volume = new Volume(delayMillis);

        volume.run(200);

        assertThat(volume.run(200).megabytesPerSecond()).isGreaterThanOrEqualTo(minMegabytesPerSecond);
        assertThat(volume.run(200).maxWaitMillis()).isLessThan(100);
    }

    @ParameterizedTest(name = "hot lanes: {0}")
    @CsvSource({"true, 32", "false, 66"})
    void shouldReturnToOneWindowBesideLiveRecords(boolean hot, long maxWaitMillis) {
        Volume volume = new Volume(6);
        volume.run(200);

        volume.onSync = hot ? () -> volume.intake.onHot(1_000) : () -> volume.lastAppendMillis = volume.nowMillis;
        volume.run(10);

        assertThat(volume.run(200).maxWaitMillis()).isLessThanOrEqualTo(maxWaitMillis);
    }

    /** @param maxWaitMillis the longest two successive syncs, which a live record may wait for */
    private record Result(long megabytesPerSecond, long maxWaitMillis) {}

    /** Syncs without a pause. A sync covers the writes before its start, and the first write starts an idle disk. */
    private static final class Volume {
        private final int delayMillis;
        private final List<Written> written = new ArrayList<>();
        private long lastAppendMillis = Long.MIN_VALUE;
        private final BulkIntake intake = new BulkIntake(() -> lastAppendMillis);
        private Runnable onSync = () -> {};
        private List<Written> syncing = List.of();
        private long nowMillis;
        private long sequence;

        private record Written(BulkIntake.Done done, long millis) {}

        Volume(int delayMillis) {
            this.delayMillis = delayMillis;
            for (int message = 0; message < 20_000; message++) {
                intake.offer(MESSAGE_BYTES, done -> written.add(new Written(done, nowMillis)));
            }
        }

        Result run(int syncs) {
            long beganMillis = nowMillis;
            long bytes = 0;
            long previousMillis = 0;
            long maxWaitMillis = 0;
            for (int sync = 0; sync < syncs; sync++) {
                List<Written> covered = syncing.isEmpty() ? List.of(written.remove(0)) : syncing;
                long tookMillis = delayMillis + (long) covered.size() * MESSAGE_BYTES / VOLUME_BYTES_PER_MILLI;
                nowMillis += tookMillis;
                bytes += (long) covered.size() * MESSAGE_BYTES;
                maxWaitMillis = Math.max(maxWaitMillis, previousMillis + tookMillis);
                previousMillis = tookMillis;
                onSync.run();
                syncing = List.copyOf(written);
                written.clear();
                sequence++;
                covered.forEach(each -> each.done().at(sequence, each.millis(), nowMillis));
            }
            return new Result(bytes / (nowMillis - beganMillis) / 1_000, maxWaitMillis);
        }
    }
}
