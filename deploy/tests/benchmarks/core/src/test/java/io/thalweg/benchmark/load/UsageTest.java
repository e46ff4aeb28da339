package io.thalweg.benchmark.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class UsageTest {
    @Test
    void shouldCountOnlyTheMeasuredProcessesAndReportTheOthersSeparately() {
        Usage begin = new Usage(1_000_000_000L, 10, 10, 10, 10, 1_000);
        Usage pass = new Usage(2_000_000_000L, 110, 60, 30, 20, 1_190).minus(begin);

        Usage used = pass.plus(pass);

        assertThat(used.seconds()).isEqualTo(2);
        assertThat(used.cpuSeconds()).isEqualTo(3);
        assertThat(used.conditions())
                .containsEntry(Metric.COMPILER_CORES, 0.2)
                .containsEntry(Metric.STANDBY_CORES, 0.1)
                .containsEntry(Metric.FOREIGN_CORES, 0.3);
    }
}
