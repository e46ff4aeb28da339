package io.thalweg.broker.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.config.ListenersSettings;
import io.thalweg.broker.net.OpenFiles;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HostRulesTest {

    @ParameterizedTest
    @CsvSource({"512, 2048, OK", "512, 1024, WARNING", "512, 600, PROBLEM", "6000, 8192, WARNING", "64, 8192, WARNING"})
    void shouldJudgeTheHeapAgainstTheMemory(long heapMiB, long totalMiB, Finding.Level level) {
        assertThat(HostRules.memory(heapMiB << 20, 544L << 20, totalMiB << 20).level())
                .isEqualTo(level);
    }

    @ParameterizedTest
    @CsvSource({"255, 1000, PROBLEM", "256, 1000, WARNING", "600, 1000, OK", "9000, 100000, WARNING"})
    void shouldJudgeFreeSpace(long freeMiB, long totalMiB, Finding.Level level) {
        assertThat(HostRules.space(freeMiB << 20, totalMiB << 20, 256L << 20).level())
                .isEqualTo(level);
    }

    @ParameterizedTest
    @CsvSource({"ext4, 1, OK", "xfs, 80, WARNING", "tmpfs, 0, WARNING", "nfs4, 1, WARNING"})
    void shouldJudgeTheDisk(String fileSystem, long syncMillis, Finding.Level level) {
        assertThat(HostRules.disk(fileSystem, Duration.ofMillis(syncMillis)).level())
                .isEqualTo(level);
    }

    @ParameterizedTest
    @CsvSource({"0, true, OK", "0, false, WARNING", "0, , UNKNOWN", "-1, true, WARNING", "30, , WARNING", "30, true, OK"
    })
    void shouldJudgeTheClock(int daysSinceWrite, @Nullable Boolean synchronised, Finding.Level level) {
        Instant now = Instant.EPOCH.plus(Duration.ofDays(daysSinceWrite));

        assertThat(HostRules.clock(now, Instant.EPOCH, synchronised).level()).isEqualTo(level);
    }

    @ParameterizedTest
    @CsvSource({"1024, WARNING", "100000, OK"})
    void shouldJudgeOpenFilesAgainstConnections(long limit, Finding.Level level) {
        assertThat(HostRules.openFiles(new OpenFiles(limit), new ListenersSettings.MostConnections(5_000, 1_000))
                        .level())
                .isEqualTo(level);
    }
}
