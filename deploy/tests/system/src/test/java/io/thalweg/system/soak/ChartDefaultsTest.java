package io.thalweg.system.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class ChartDefaultsTest {
    @Test
    void shouldReadTheOptionsAndTheLimitOfABroker() throws IOException {
        ChartDefaults chart = ChartDefaults.read(Path.of("../../.."));

        assertThat(chart.javaOptions()).startsWith("-Xmx");
        assertThat(chart.memoryLimitBytes()).isEqualTo(1536L << 20);
    }
}
